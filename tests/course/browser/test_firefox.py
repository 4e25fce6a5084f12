"""The main browser tests also pass in the system's Firefox, which Playwright drives through WebDriver BiDi."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = [pytest.mark.soak, pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make", "firefox")]

# Playwright 1.65 and 1.66 cannot open a page in Firefox 153, which lacks `emulation.setMediaFeaturesOverride`.
PLAYWRIGHT = "playwright==1.64.1"
SUBJECTS = ("first_session", "service_panel", "two_tabs", "widgets", "workbench")
SELECTION = "not to_a_panel and not first_seed"  # These two have only ever run in Chromium.


def test_the_main_browser_tests_pass_in_firefox(tmp_path):
    subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--target", tmp_path, PLAYWRIGHT], check=True)
    firefox = shutil.which("firefox-esr") or shutil.which("firefox")
    environment = os.environ | {"DS101_FIREFOX": firefox, "PYTHONPATH": str(tmp_path)}
    files = [Path(__file__).with_name(f"test_{subject}.py") for subject in SUBJECTS]
    subprocess.run([sys.executable, "-m", "pytest", "--tb=short", "-k", SELECTION, *files], env=environment, check=True)
