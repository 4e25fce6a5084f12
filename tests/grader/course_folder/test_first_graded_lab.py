"""The first screen of the instructor's guide leads from an empty folder to a grade file with the installed packages."""

import csv
import os
import re
import subprocess
import sys
from zipfile import ZipFile

import nbformat
import pytest
from course_folders import ds101, write
from grading_course import LAB, mutated, released, solved
from installed import create_environment
from paths import ROOT

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.release import leaks
from autograder.mutants import mutant_named
from ds101 import __version__
from ds101.labs.specification import find_lab

SCREEN_LINES = 30
MAX_WORDS = 1500
NOTEBOOK = f"{LAB}.ipynb"
GRADEBOOK = """Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (7)
    Points Possible,,,,,36.00
"Lee, Ada",1,,ada,A,
"Kim, Bob",2,,bob,A,
"""
INSTRUCTORS_FILES = {
    ".gitignore",
    "ds101-course.json",
    "my-labs/README.md",
    "my_course.py",
    "nbgrader_config.py",
}
# Without an index, pip fails if a command makes it look up a name. pip reads the second variable as "build isolation".
OFFLINE = {"PIP_NO_INDEX": "1", "PIP_NO_BUILD_ISOLATION": "0", "PIP_NO_CACHE_DIR": "1", "PIP_COMPILE": "0"}
FAST_PIP = {"_PIP_USE_IMPORTLIB_METADATA": "0"}  # With the default, older pips resolve several times slower.
SPY = "import os\nprint(list(filter(os.path.exists, {})), os.listdir(), os.environ.get('DS101_GRADING'))"


def section(page, heading):
    return (ROOT / page).read_text(encoding="utf-8").split(f"# {heading}\n")[1].split("\n## ")[0]


def scripts(text):
    return re.findall(r"^```sh\n(.*?)^```", text, re.S | re.M)


def first_screen():
    return section("autograder/README.md", "Instructor's guide")


def run(environment, script, folder):
    return environment.run("sh", "-exc", script, cwd=folder, env=OFFLINE | FAST_PIP).stdout


def publish(environment, url, folder):
    """Create a repository without tags whose newest commit cannot be installed, and return the release's address."""
    environment.run("git", "clone", "--no-tags", url, folder)
    release = environment.run("git", "rev-parse", "HEAD", cwd=folder).stdout.strip()
    author = "-c user.name=Test -c user.email=test@example.com"
    run(environment, f"git rm pyproject.toml && git {author} commit --message Later", folder)
    return f"file://localhost{folder}@{release}"


def install(environment, source, url, folder):
    """Install both packages with the documented commands."""
    if source == "git":
        (command,) = re.findall(r"^pip install .*", first_screen(), re.M)
        run(environment, command.replace("URL@COMMIT", publish(environment, url, folder.with_name("public"))), folder)
    else:
        environment.run("git", "clone", url, folder / "clone")
        commands = scripts(section("docs/instructors/installing.md", "Install from wheels"))
        run(environment, "".join(commands), folder / "clone")
        environment.run("rm", "-rf", folder / "clone")
    environment.copy_bytecode()


def check_installed_files(environment, wheel):
    with ZipFile(wheel) as archive:
        for name in (name for name in archive.namelist() if ".dist-info/" not in name):
            # A wheel's shared data, such as the JupyterLab extension, goes to the root of the environment.
            shared = name.partition(".data/data/")[2]
            path = environment.prefix / shared if shared else environment.site_packages / name
            assert path.read_bytes() == archive.read(name), name


def snapshot(folder):
    """Return the size and modification time of every file, except for the bytecode that Python itself caches."""
    files = [parent / name for parent, _, names in folder.walk() if parent.name != "__pycache__" for name in names]
    return {path: (stat.st_size, stat.st_mtime_ns) for path, stat in zip(files, map(os.stat, files), strict=True)}


def read_bundle(course):
    (path,) = course.glob("dist/*.zip")
    with ZipFile(path) as archive:
        return {name.partition("/")[2]: archive.read(name) for name in archive.namelist()}


def write_submissions(path, released, mutant):
    """Write an archive in which Ada has solved the released notebook, and Bob has solved half of it with a bug."""
    reference = nbformat.read(ROOT / "solutions" / LAB / NOTEBOOK, as_version=4)
    half = solved(nbformat.reads(released.decode(), 4), reference, {"encode", "decoder"})
    correct = solved(half, reference, {"exchange", "serve"})
    with ZipFile(path, "w") as archive:
        archive.writestr(f"leeada_1_11_{NOTEBOOK}", nbformat.writes(correct))
        archive.writestr(f"kimbob_2_12_{NOTEBOOK}", nbformat.writes(mutated(half, mutant)))


def test_the_first_graded_lab_fits_on_one_screen():
    assert len(first_screen().splitlines()) < SCREEN_LINES
    commands = re.findall(r"^ds101 ([\w-]+)", "".join(scripts(first_screen())), re.M)
    assert commands == ["init", "doctor", "release", "collect", "grade", "import-grades", "feedback", "export"]
    assert len((ROOT / "autograder/README.md").read_text(encoding="utf-8").split()) <= MAX_WORDS


@pytest.mark.in_ci("git")
@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap", "git")
@pytest.mark.parametrize("source", ["wheels", "git"])
def test_the_guide_leads_from_an_empty_folder_to_a_grade_file(source, git_url, wheels, tmp_path):
    environment, folder = create_environment("venv", tmp_path / "python"), tmp_path / "empty"
    folder.mkdir()
    install(environment, source, git_url, folder)
    for wheel in wheels:  # The other tests install these.
        check_installed_files(environment, wheel)
    assert environment.run("ds101", "--version").stdout == f"ds101 {__version__}\n"
    installed_files = snapshot(environment.site_packages)
    assert environment.site_packages / "autograder/material/solutions" / LAB / NOTEBOOK in installed_files
    preparation, grading = scripts(first_screen())

    run(environment, preparation[preparation.index("ds101 init") :], folder)
    (course,) = folder.iterdir()
    bundle = read_bundle(course)
    notebooks = {path.relative_to(ROOT).as_posix() for path in ROOT.glob("labs/*/*.ipynb")}
    notebooks |= {path.relative_to(ROOT).as_posix() for path in ROOT.glob("course/*.ipynb")}
    assert {name for name in bundle if name.endswith(".ipynb")} == notebooks
    assert {"start.py", "ds101/__init__.py"} <= set(bundle)
    assert not [name for name in bundle if {"autograder", "solutions"} & set(name.split("/"))]
    assert list(leaks(ROOT, bundle)) == []

    mutant = mutant_named("lab01", "one message per call")
    write_submissions(course / "submissions.zip", bundle[f"labs/{LAB}/{NOTEBOOK}"], mutant)
    write(course / "gradebook.csv", GRADEBOOK)
    # The written answers are blank, so there is no grading page whose file could be imported.
    output = run(environment, re.sub(r"ds101 import-grades .*\n", "", grading), course)
    assert "2 submissions, 2 graded now." in output
    assert (course / "feedback-lab01-canvas.zip").is_file()
    assert "without the sandbox" not in output

    properties = find_lab("lab01").properties
    total = sum(checked.points for checked in properties)
    unsolved = {checked.title for checked in properties if checked.needs[0] in ("exchange", "serve")}
    lost = sum(checked.points for checked in properties if checked.title in {*mutant.breaks, *unsolved})
    assert 0 < lost < total
    with (course / "grades.csv").open(encoding="utf-8-sig") as file:
        grades = {row["SIS Login ID"]: float(row["Lab 1 (7)"]) for row in csv.DictReader(file)}
    assert grades == {"ada": total, "bob": total - lost}
    for student, grade in grades.items():
        page = (course / "feedback" / student / LAB / f"{LAB}.html").read_text(encoding="utf-8")
        assert f"Your grade: {grade:g} of " in page

    run(environment, "git init && git add -A", course)
    assert set(environment.run("git", "ls-files", cwd=course).stdout.splitlines()) == INSTRUCTORS_FILES
    # Comparing the two dictionaries would bury a difference in a listing of thousands of files.
    assert sorted(snapshot(environment.site_packages).items() ^ installed_files.items()) == []


@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_the_guides_nbgrader_commands_use_the_sandbox_and_accept_a_pasted_cell_and_a_typed_time(tmp_path):
    course = tmp_path / "course"
    ds101(tmp_path, "init", course)
    write(course / "deadlines.csv", "lab,due,timezone,percent_per_day\nlab01,2026-10-12 23:59,Europe/Berlin,25\n")
    notebook = solved(released(), nbformat.read(ROOT / "solutions" / LAB / NOTEBOOK, as_version=4), {"encode"})
    position = [name_of(cell) for cell in notebook.cells].index("encode")
    pasted = released().cells[position]  # Unless this untouched copy is removed, it replaces the solution.
    pasted.id = "pasted"
    notebook.cells.insert(position + 1, pasted)
    private = [course / name for name in ("gradebook.db", "solutions", "submitted", "nbgrader_config.py")]
    notebook.cells.insert(0, nbformat.v4.new_code_cell(SPY.format(list(map(str, [*private, ROOT / "tests"])))))
    path = write(course / "submitted/ada" / LAB / NOTEBOOK, nbformat.writes(notebook))
    path.with_name("timestamp.txt").write_text("Oct 13, 2026 9:00am Europe/Berlin\r\n", encoding="utf-16")
    (commands,) = scripts(section("docs/instructors/grading.md", "Grade with nbgrader"))
    environment = os.environ | {"PATH": f"{sys.prefix}/bin{os.pathsep}{os.environ['PATH']}"}

    subprocess.run(["sh", "-ec", f"{commands}nbgrader export"], cwd=course, env=environment, check=True)

    with (course / "grades.csv").open(encoding="utf-8") as file:
        (row,) = csv.DictReader(file)
    assert (row["timestamp"], row["raw_score"], row["late_submission_penalty"]) == ("2026-10-13 07:00:00", "4.0", "1.0")
    assert (course / "feedback/ada" / LAB / f"{LAB}.html").is_file()
    graded = nbformat.read(course / "autograded/ada" / LAB / NOTEBOOK, as_version=4)
    assert [output.text for output in graded.cells[0].outputs] == ["[] ['timestamp.txt'] 1\n"]
    assert graded.metadata.kernelspec.name == "python3"
