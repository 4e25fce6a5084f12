"""Without a file name, `ds101 check` chooses the lab's own notebook and not a copy of it."""

from pathlib import Path

import pytest

from ds101.cli import _find_notebook

LAB = "lab05-logical-clocks"


@pytest.mark.parametrize("directory", [".", f"labs/{LAB}"])
@pytest.mark.parametrize("copy", [f"{LAB}-Copy1", f"{LAB} (1)", f"{LAB}.backup", "lab05-attempt", f"../backup/{LAB}"])
def test_a_copy_is_checked_only_if_the_original_is_missing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, directory: str, copy: str
) -> None:
    original, duplicate = ((tmp_path / "labs" / LAB / f"{name}.ipynb").resolve() for name in (LAB, copy))
    for path in (original, duplicate):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    monkeypatch.chdir(tmp_path / directory)
    assert _find_notebook("lab05") == original
    original.unlink()
    assert _find_notebook("lab05") == duplicate


def test_the_choice_is_reported_if_there_are_several_notebooks(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    original = Path.cwd() / f"{LAB}.ipynb"
    original.touch()
    assert _find_notebook("lab05") == original
    assert capsys.readouterr().err == ""
    Path(f"{LAB}-Copy1.ipynb").touch()
    assert _find_notebook("lab05") == original
    assert f"Checking {original}." in capsys.readouterr().err
