"""The lock files need no compiler on any platform that docs/installation.md names. `make lock` runs these tests too."""

import re
import subprocess
import sys

import pytest
from paths import ROOT

pytestmark = [pytest.mark.extended, pytest.mark.subprocess]

LOCKS = sorted(path.name for path in ROOT.glob("requirements*.lock"))
# These are uv's names for each system and processor in the manual's table.
TARGETS = {
    ("Linux", "x86-64"): "x86_64-unknown-linux-gnu",
    ("Linux", "Arm64"): "aarch64-unknown-linux-gnu",
    ("macOS", "Intel"): "x86_64-apple-darwin",
    ("macOS", "Apple silicon"): "aarch64-apple-darwin",
    ("Windows", "x86-64"): "x86_64-pc-windows-msvc",
    ("Windows", "Arm64"): "aarch64-pc-windows-msvc",
}


def documented_platforms():
    page = (ROOT / "docs/installation.md").read_text()
    section = page.partition("\n## Platforms\n")[2].partition("\n## ")[0]
    _header, *rows = re.findall(r"^\| (.+?) \| (.+?) \|", section, re.MULTILINE)
    return [(system, processor) for system, processors in rows for processor in processors.split(", ")]


def wheel_problem(lock, target, folder):
    """Return uv's error if a locked package has no wheel for the target, or an empty string. Nothing is installed."""
    command = [sys.executable, "-m", "uv", "pip", "install", "--dry-run", "--no-config", "--target", folder]
    platform = ["--python", sys.executable, "--python-platform", target]
    packages = ["--only-binary", ":all:", "--no-deps", "--require-hashes", "--requirement", lock]
    result = subprocess.run([*command, *platform, *packages], capture_output=True, text=True)
    return result.stderr if result.returncode else ""


def test_the_manual_names_the_platforms_that_are_checked():
    assert documented_platforms() == list(TARGETS)


@pytest.mark.parametrize("target", TARGETS.values())
@pytest.mark.parametrize("lock", LOCKS)
def test_every_locked_package_has_a_wheel(lock, target, tmp_path):
    problem = wheel_problem(ROOT / lock, target, tmp_path)
    assert not problem, problem


def test_a_package_without_a_wheel_is_detected(tmp_path):
    lock = tmp_path / "requirements.lock"
    lock.write_text(f"turbohtml==1.21.0 --hash=sha256:{'0' * 64}\n")
    assert not wheel_problem(lock, TARGETS["Linux", "x86-64"], tmp_path)
    assert "no usable wheels" in " ".join(wheel_problem(lock, TARGETS["macOS", "Intel"], tmp_path).split())
