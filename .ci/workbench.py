"""Check that the committed JupyterLab extension matches its sources in workbench/, or rebuild it with --build.

The check compares a hash, because building needs several hundred megabytes of npm packages.
"""

import hashlib
import json
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
SOURCE = ROOT / "workbench"
SCRATCH = SOURCE / "build"
EXTENSION = ROOT / "ds101/jupyter/labextensions/ds101-workbench"
STAMP = SOURCE / "build.sha256"
INPUTS = ("*.json", "schema/*.json", "src/**/*.ts", "style/*.css")
# With this module in place of a style sheet, the builder does not bundle the code of its CSS loaders.
STYLE_MODULE = 'document.head.appendChild(document.createElement("style")).textContent = {};\n'


def digest(paths: Iterable[Path]) -> str:
    """Return a hash of the files' names and text. Line endings and hidden files, such as an editor's, do not count."""
    files = {path.relative_to(ROOT).as_posix(): path for path in paths if path.is_file()}
    contents = {name: path.read_text(encoding="utf-8") for name, path in files.items() if "/." not in name}
    return hashlib.sha256(json.dumps(contents, sort_keys=True).encode()).hexdigest()


def sources_line() -> str:
    sources = [path for pattern in INPUTS for path in SOURCE.glob(pattern)]
    return f"sources {digest([Path(__file__).resolve(), *sources])}\n"


def extension_line() -> str:
    return f"extension {digest(EXTENSION.rglob('*'))}\n"


def has_text(path: Path, text: str) -> bool:
    return path.is_file() and path.read_text(encoding="utf-8") == text


def run(name: str, *arguments: str | Path) -> None:
    program = shutil.which(name)
    if not program:
        sys.exit(f"Cannot find {name}. Install Node.js 26 (https://nodejs.org), and run: make install workbench")
    if subprocess.run([program, *arguments], cwd=SOURCE, check=False).returncode:
        sys.exit("The extension was not rebuilt.")


def install_packages() -> None:
    """Install the locked npm packages, unless they are already installed."""
    stamp = SOURCE / "node_modules/.ds101-installed"
    wanted = digest([SOURCE / "package-lock.json"])
    if not has_text(stamp, wanted):
        run("npm", "ci", "--include=dev")
        stamp.write_text(wanted, encoding="utf-8")


def bundle() -> None:
    """Bundle the compiled modules and the styles in the scratch folder."""
    styles = "".join(path.read_text(encoding="utf-8") for path in sorted(SOURCE.glob("style/[!.]*.css")))
    (SCRATCH / "style.js").write_text(STYLE_MODULE.format(json.dumps(styles)), encoding="utf-8")
    # JupyterLab provides every dependency. By default, the builder would require the newest version of each one.
    dependencies = json.loads((SOURCE / "package.json").read_bytes())["dependencies"]
    host = {"dependencies": dependencies, "jupyterlab": {"singletonPackages": list(dependencies)}}
    (SCRATCH / "host.json").write_text(json.dumps(host), encoding="utf-8")
    run("jupyter-builder", "build", "--core-package-file", SCRATCH / "host.json", ".")
    licenses = json.loads((SCRATCH / "extension/static/third-party-licenses.json").read_bytes())
    if names := [package["name"] for package in licenses["packages"]]:
        sys.exit(f"The extension would bundle {', '.join(names)}. Import only the dependencies in package.json.")


def build() -> None:
    """Check the types and replace the extension. After an error, the previous build remains."""
    install_packages()
    sources = sources_line()  # A file that is edited during the build must leave the stamp out of date.
    run("node", "node_modules/typescript/bin/tsc")
    bundle()
    shutil.rmtree(EXTENSION, ignore_errors=True)
    # JupyterLab needs neither of the ignored files, and many tools would discard the second one as a backup.
    shutil.copytree(SCRATCH / "extension", EXTENSION, ignore=shutil.ignore_patterns("style.js", "package.json.orig"))
    shutil.copy(SOURCE / "install.json", EXTENSION)
    STAMP.write_text(sources + extension_line(), encoding="utf-8")


if __name__ == "__main__":
    if "--build" in sys.argv:
        build()
    elif not has_text(STAMP, sources_line() + extension_line()):
        sys.exit(f"{EXTENSION.relative_to(ROOT).as_posix()} is out of date. Run: make workbench")
