"""`ds101 check` sees the definitions that a notebook would, and reports everything that it does not run."""

import ast
import json

import pytest
from hypothesis import given
from hypothesis import strategies as st
from solution_files import parts_in

from ds101 import __version__
from ds101.checking.check_command import check_file
from ds101.checking.loading import statement_timeout
from ds101.checking.loading.source_cells import Cell, parse
from ds101.checking.loading.submission import loading
from ds101.errors import Mistake
from ds101.labs.specification import Effort

ENCODE = "def encode(message):\n    return VALUE"
CORRECT_ENCODE = """
from ds101.labs import check
from ds101.labs.lab01 import LIMIT, FrameTooLarge

def header(size):
    return size.to_bytes(4, "big")

def encode(message):
    body = message.encode()
    if len(body) > LIMIT:
        raise FrameTooLarge(len(body))
    return header(len(body)) + body
"""


def notebook_with(folder, *cells, graded=()):
    path = folder / "mine.ipynb"
    entries = [
        {"cell_type": "code", "source": cell, "metadata": {"nbgrader": {"grade": number in graded}}}
        for number, cell in enumerate(cells, start=1)
    ]
    path.write_text(json.dumps({"cells": entries}), encoding="utf-8")
    return path


def script_with(folder, source, encoding="utf-8"):
    path = folder / "mine.py"
    path.write_bytes(source.encode(encoding))
    return path


def load(path):
    """Return the result of the file's `encode`, with the loader's errors and skipped code."""
    with loading(path, "lab01") as loader:
        (encode,) = loader.parts()
        return encode(""), loader.errors, loader.skipped


@pytest.mark.parametrize(
    "code",
    [
        "try:\n    from math import floor\nexcept ImportError:\n    raise SystemExit\nVALUE = floor(3.5)",
        "VALUE = 0\nfor number in (1, 2):\n    VALUE += number",
        "VALUE = 0\nwhile VALUE < 3:\n    VALUE += 1",
        "if True:\n    VALUE = 3",
        "numbers = []\nnumbers.append(3)\n(VALUE,) = numbers",
        "def set_up():\n    global VALUE\n    VALUE = 3\nset_up()",
        "with open('value.txt') as file:\n    VALUE = int(file.read())",
        "match 3:\n    case int(VALUE):\n        pass",
        "if __name__ == '__main__':\n    VALUE = 3",
        "VALUE = (7\n% 4)",
        "VALUE = len('''\n!\n''')",
        "import pickle\nclass Box:\n    size = 3\nVALUE = pickle.loads(pickle.dumps(Box())).size",
        "def typed(size: int): pass\nVALUE = typed.__annotations__['size']('3')",
        "from __future__ import annotations\ndef typed(size: Later): pass\nVALUE = 3",
        "from helper_of_mine import VALUE",
    ],
)
@pytest.mark.parametrize("in_notebook", [False, True])
def test_every_kind_of_statement_runs(code, in_notebook, tmp_path):
    (tmp_path / "value.txt").write_text("3", encoding="utf-8")
    (tmp_path / "helper_of_mine.py").write_text("VALUE = 3\n", encoding="utf-8")
    path = notebook_with(tmp_path, code, ENCODE) if in_notebook else script_with(tmp_path, f"{code}\n{ENCODE}")
    assert load(path) == (3, [], [])


@pytest.mark.parametrize(
    "cell", ["%%time\nVALUE = 3", "%%capture out\nVALUE = 3", "%time VALUE = 3", "%run values.py", "  VALUE = 3"]
)
def test_ipython_syntax_that_runs_code_is_followed(cell, tmp_path):
    (tmp_path / "values.py").write_text("VALUE = 3\n", encoding="utf-8")
    assert load(notebook_with(tmp_path, cell, ENCODE)) == (3, [], [])


def test_code_that_is_not_run_is_listed(tmp_path):
    path = notebook_with(
        tmp_path,
        "%matplotlib inline\nfiles = !ls\nlen?\nVALUE = 3",
        "%%bash\nexit 1",
        "from ds101.labs import check\nfrom ds101.labs.lab01 import two_readers\ntwo_readers()",
        ENCODE,
    )
    commands = [f"the IPython command in cell {cell}, line {line}" for cell, line in ((1, 1), (1, 2), (1, 3), (2, 1))]
    assert load(path) == (3, [], [*commands, "the call of two_readers in cell 3, line 3"])


def test_the_main_block_of_a_script_is_not_run(tmp_path):
    path = script_with(tmp_path, f"VALUE = 3\n{ENCODE}\nif __name__ == '__main__':\n    raise RuntimeError")
    assert load(path) == (3, [], ["the main block in line 4"])


@pytest.mark.parametrize(
    ("statement", "error"),
    [
        ("connection = open('/no/such/file')", "line 1: FileNotFoundError"),
        ("import nosuchmodule", "line 1: ModuleNotFoundError: No module named 'nosuchmodule'"),
        ("name = input()", "line 1: EOFError"),
        ("raise SystemExit", "line 1: SystemExit"),
        ("def broken(:", "line 1 is not valid Python"),
    ],
)
def test_an_error_ends_only_its_cell_and_is_reported(statement, error, tmp_path):
    value, (message,), _ = load(notebook_with(tmp_path, "VALUE = 3", f"{statement}\nVALUE = 4", ENCODE))
    assert value == 3
    assert error in message
    assert "mine.ipynb (cell 2)" in message


@pytest.mark.slow
@pytest.mark.parametrize("statement", ["while True: pass", "__import__('threading').Event().wait()"])
@pytest.mark.parametrize("has_signals", [True, False])
def test_a_statement_that_does_not_end_is_interrupted(statement, has_signals, tmp_path, monkeypatch):
    if not has_signals:
        monkeypatch.delattr("signal.pthread_kill", raising=False)
    monkeypatch.setattr(statement_timeout, "STATEMENT_TIMEOUT", 1.0)
    value, (message,), _ = load(notebook_with(tmp_path, "VALUE = 3", statement, ENCODE))
    assert value == 3
    assert "(cell 2), line 1: TimeoutError: this statement was still running after 1 s" in message


def test_a_file_without_parts_is_rejected_with_its_first_error(tmp_path):
    with pytest.raises(Mistake, match=r"defines none of encode, Decoder, exchange, serve\. Check that it is the right"):
        parts_in(notebook_with(tmp_path, "x = 1"), "lab01")
    with pytest.raises(Mistake, match=r"mine.ipynb \(cell 2\), line 1 is not valid Python"):
        parts_in(notebook_with(tmp_path, "x = 1", "def encode(:"), "lab01")


def test_a_script_with_a_failed_import_is_rejected(tmp_path):
    with pytest.raises(Mistake, match=r"mine.py, line 1: ModuleNotFoundError"):
        parts_in(script_with(tmp_path, f"import nosuchmodule\n{ENCODE}"), "lab01")


def test_a_script_may_have_a_byte_order_mark_and_windows_line_endings(tmp_path):
    source = f"VALUE = 'ö'\n{ENCODE}\n".replace("\n", "\r\n")
    assert load(script_with(tmp_path, source, "utf-8-sig")) == ("ö", [], [])
    with pytest.raises(Mistake, match="is not UTF-8 text"):
        load(script_with(tmp_path, source, "utf-16"))


@pytest.mark.cluster
def test_a_task_is_checked_with_the_definitions_at_its_check_cell(tmp_path, capsys):
    later = "def header(size):\n    return b''"
    path = notebook_with(tmp_path, CORRECT_ENCODE, "check('lab01', encode)", later, graded={2})
    assert check_file("lab01", path, "encode", Effort())
    output = capsys.readouterr()
    assert set(output.out.splitlines()) >= {
        "Task 1 · encode  ✓ ✓",
        f"lab01: 4 of 4 points for Task 1 · ds101 {__version__}",
    }
    assert output.err == (
        "This code was not run: everything after cell 2, line 1. "
        "You can ignore this unless your solution depends on it.\n"
    )


@pytest.mark.parametrize("graded", [(), {3}])
@pytest.mark.cluster
def test_a_check_of_an_earlier_attempt_does_not_count(graded, tmp_path):
    attempt = "from ds101.labs import check\ndef encode(message): return b''\nprint(check('lab01', encode))"
    path = notebook_with(tmp_path, attempt, CORRECT_ENCODE, "check('lab01', encode)", graded=graded)
    assert check_file("lab01", path, "", Effort())


@pytest.mark.cluster
def test_a_task_that_is_lost_to_an_error_fails_the_command(tmp_path, capsys):
    assert not check_file("lab01", notebook_with(tmp_path, CORRECT_ENCODE, "class Decoder(:"), "", Effort())
    assert "(cell 2), line 1 is not valid Python" in capsys.readouterr().err


def test_a_property_of_a_missing_part_names_that_part(tmp_path):
    with pytest.raises(Mistake, match="The file does not define Decoder"):
        check_file("lab01", notebook_with(tmp_path, CORRECT_ENCODE), "Decoder", Effort())


LINES = st.sampled_from(
    ["x = 1", "x = (1", "% 2)", "!= 2)", "!ls", "%time x", "%%time", "%run a.py", "x?", "if x:", "    !ls", "'''", ""]
)


@pytest.mark.slow
@given(st.lists(LINES | st.text(" %!?=x(#", max_size=6), max_size=6))
def test_parsing_a_cell_ends_and_never_alters_valid_python(lines):
    source = "\n".join(["pass", *lines])
    try:
        expected = ast.dump(ast.parse(source))
    except SyntaxError:
        expected = None
    try:
        statements, skipped = parse(Cell(source, "cell", in_notebook=True))
    except SyntaxError:
        assert expected is None
    else:
        assert expected is None or (ast.dump(ast.Module(statements, [])), skipped) == (expected, [])
