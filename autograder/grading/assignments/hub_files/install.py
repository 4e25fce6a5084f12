"""Install or upgrade the course on a JupyterHub machine. Run this file as root, with a Python that all users can run.

It never changes a home directory or a submission, whose change time is the evidence of when it was submitted.
"""

import json
import os
import shutil
import stat
import subprocess
import sys
from pathlib import Path

BUNDLE = Path(__file__).resolve().parents[1]
INSTALLATION = Path("/srv/ds101")
HUB_STATE = Path("/srv/hub")
REPLACED_FOLDERS = ("course", "ds101", "hub", "labs")
LOAD_CONFIGURATION = f'load_subconfig("{INSTALLATION}/hub/jupyterhub_config.py")'
OWN_CONFIGURATION = f"""c = get_config()
{LOAD_CONFIGURATION}

# Add your own settings below. An upgrade of the course never changes this file.
"""


def main() -> None:
    """Install the bundle, and create the exchange and the hub's folder if they are missing."""
    settings = json.loads((BUNDLE / "hub/settings.json").read_bytes())
    if problems := find_problems(settings):
        sys.exit("\n- ".join(["Nothing was installed. Fix these problems first:", *problems]))
    os.umask(0o022)
    try:
        copy_bundle()
        os.chdir(INSTALLATION)  # `python -m` imports from the current folder, which could otherwise be a student's.
        subprocess.run([sys.executable, INSTALLATION / "start.py", "--install"], check=True)
        # Students cannot write here, so their kernels would otherwise compile the library at every start.
        # -I ignores root's variables, such as PYTHONHOME.
        subprocess.run([".venv/bin/python", "-I", "-m", "compileall", "-q", INSTALLATION / "ds101"], check=True)
        create_exchange(settings)
        configure_hub()
    except KeyboardInterrupt:
        sys.exit("\nThe installation is incomplete. Run this command again to resume it.")
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"The installation is incomplete: {error}\nFix the problem, and run this command again.")
    print(f"Installed the course. To start the hub, run: cd {HUB_STATE} && {INSTALLATION}/.venv/bin/jupyterhub")


def find_problems(settings: dict[str, str]) -> list[str]:
    """Return the reasons why the hub would not work, or would reveal the solutions."""
    if os.geteuid() != 0:
        return ["Run this command as root."]
    problems = []
    if sys.version_info[:2] != (3, 15):  # start.py would refuse too, but only after the course has been replaced.
        problems.append(f"This is Python {sys.version.split()[0]}. Install Python 3.15, and run this file with it.")
    if not shutil.which("configurable-http-proxy"):
        problems.append("The hub's proxy is missing. Run `npm install -g configurable-http-proxy`.")
    if not is_public(Path(sys.base_prefix)):
        problems.append(f"Students cannot run the Python in {sys.base_prefix}. Use one under /usr or /opt.")
    problems += find_exchange_problems(settings)
    for folder in (Path(settings["course_folder"]), Path(settings["instructor_package"])):
        if not is_private(folder):
            problems.append(f"Students could read the solutions in {folder}. Run `chmod 700` on that folder.")
    if any(INSTALLATION.glob("[!.]*")) and not (INSTALLATION / "start.py").is_file():
        problems.append(f"{INSTALLATION} contains something other than the course. Move it elsewhere.")
    if any((INSTALLATION / name).exists() for name in ("solutions", "autograder")):
        problems.append(f"{INSTALLATION} contains an instructor's files. Move it elsewhere.")
    return problems


def find_exchange_problems(settings: dict[str, str]) -> list[str]:
    """Return the reasons why the configured folder cannot be the exchange, to which everyone can write."""
    exchange, instructor = Path(settings["exchange"]), settings["instructor"]
    course = exchange / settings["course_id"]
    problems = []
    if not is_public(exchange.parent):
        problems.append(f"Students cannot reach {exchange}. Choose another c.Exchange.root.")
    has_other_files = any(path != course for path in exchange.glob("*"))
    if has_other_files and not exchange.stat().st_mode & stat.S_IWOTH:
        problems.append(f"{exchange} has other files, which would be exposed. Choose another c.Exchange.root.")
    if course.exists() and course.owner() != instructor:
        problems.append(f"{course} does not belong to {instructor}, so its owner could change labs. Move it elsewhere.")
    return problems


def is_public(folder: Path) -> bool:
    """Return whether every user can enter a folder by this path, which may pass through a link in a private folder."""
    return all(mode & stat.S_IXOTH for part in (folder, *folder.parents) for mode in modes_along(part))


def is_private(folder: Path) -> bool:
    """Return whether a folder is, or is inside, one that only its owner can enter."""
    return any(not mode & (stat.S_IXGRP | stat.S_IXOTH) for mode in modes_along(folder))


def modes_along(folder: Path) -> list[int]:
    """Return the permissions of a folder and of those that contain it, as far as they exist."""
    folder = folder.resolve()
    return [path.stat().st_mode for path in (folder, *folder.parents) if path.exists()]


def copy_bundle() -> None:
    """Replace the installed files, except for the environment. Root owns the copies, and everyone can read them."""
    if INSTALLATION.resolve() == BUNDLE:
        return
    for name in REPLACED_FOLDERS:
        if (INSTALLATION / name).exists():
            shutil.rmtree(INSTALLATION / name)
    # start.py comes first, so that the next run recognizes an interrupted installation.
    for path in (BUNDLE / "start.py", *BUNDLE.rglob("*")):
        if path.is_file() and not path.is_symlink():
            target = INSTALLATION / path.relative_to(BUNDLE)
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(path, target)


def create_exchange(settings: dict[str, str]) -> None:
    """Create the exchange with the course's folder in it, which a student could otherwise create first and own."""
    exchange = Path(settings["exchange"])
    course = exchange / settings["course_id"]
    if not course.exists():
        course.mkdir(parents=True)
        shutil.chown(course, settings["instructor"])
    exchange.chmod(0o1777)  # nbgrader requires that everyone can write here.


def configure_hub() -> None:
    """Create the hub's private folder, with a configuration that loads the course's."""
    HUB_STATE.mkdir(mode=0o700, exist_ok=True)
    configuration = HUB_STATE / "jupyterhub_config.py"
    if not configuration.exists():
        configuration.write_text(OWN_CONFIGURATION, encoding="utf-8")
    elif LOAD_CONFIGURATION not in configuration.read_text(encoding="utf-8"):
        print(f"Warning: {configuration} was kept. Replace its c.Spawner settings with: {LOAD_CONFIGURATION}")


if __name__ == "__main__":
    main()
