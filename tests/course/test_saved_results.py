"""Every result that is saved in a committed notebook supports its text, as `saved_results.toml` specifies.

Nothing is measured here. If a timing fails, record it again on an idle machine with `ds101 notebooks --force NN`.
"""

import json
import re
import tomllib
from functools import cache
from typing import NamedTuple

import pytest
from paths import ROOT

NOTEBOOKS = {
    path.name.partition("-")[0]: path
    for pattern in ("course/[0-9]*.ipynb", "solutions/lab*/lab*.ipynb")
    for path in sorted(ROOT.glob(pattern))
}
# The results of these cells depend on what the reader does. test_exercises.py covers the checks of exercises.
INTERACTIVE = re.compile(r"\b(predict|quiz|practice|check_exercise|live|operate|play_level|puzzle|two_stores)\(")
REAL_TIME = re.compile(r"\b(Cluster|Proxy|perf_counter|monotonic)\(")
ONLY_A_DIAGRAM = re.compile(r"Trace\([^)]*\)")
RANGE = re.compile(r"\{(-?[\d.]*?)\.\.(-?[\d.]*)\}")
NUMBER = r"(?<![\w.+-])([+-]?\d++(?:,\d{3}\b)*+(?:\.\d+)?+)"

notebooks = pytest.mark.parametrize("name", NOTEBOOKS)


class Result(NamedTuple):
    code: str
    output: str


@cache
def claims() -> dict[str, dict[str, dict[str, str]]]:
    return tomllib.loads((ROOT / "tests/course/saved_results.toml").read_text(encoding="utf-8"))


def one_line(text: str) -> str:
    return " ".join(text.split())


@cache
def read(name: str) -> tuple[str, list[Result]]:
    """Return a notebook's text and its saved results."""
    cells = json.loads(NOTEBOOKS[name].read_bytes())["cells"]
    text = " ".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown")
    results = []
    for cell in cells:
        parts = [
            output.get("text") or output.get("data", {}).get("text/plain", "") for output in cell.get("outputs", ())
        ]
        if parts:
            results.append(Result("".join(cell["source"]), one_line(" ".join(map("".join, parts)))))
    return one_line(text), results


def output_of(name: str, code: str) -> str:
    outputs = [result.output for result in read(name)[1] if code in result.code]
    assert len(outputs) == 1, f"{code!r} must identify one cell with a saved output in {name}."
    return outputs[0]


def needs_a_claim(name: str, result: Result) -> bool:
    """Return whether a cell reports a result. In a lab, only the experiments in real time count."""
    if ONLY_A_DIAGRAM.fullmatch(result.output):
        return False
    if REAL_TIME.search(result.code) or ".compare(" in result.code:
        return "Not solved" not in result.output
    return not name.startswith("lab") and not INTERACTIVE.search(result.code)


def shows(output: str, expected: str) -> bool:
    position = 0
    for part in expected.split(" ... "):
        ranges = [(float(low or "-inf"), float(high or "inf")) for low, high in RANGE.findall(part)]
        pattern = re.compile(NUMBER.join(map(re.escape, RANGE.split(part)[::3])))
        for match in pattern.finditer(output, position):
            numbers = [float(number.replace(",", "")) for number in match.groups()]
            if all(low <= number <= high for number, (low, high) in zip(numbers, ranges, strict=True)):
                position = match.end()
                break
        else:
            return False
    return True


@notebooks
def test_every_saved_result_supports_its_text(name):
    text, _ = read(name)
    problems = []
    for code, claim in claims().get(name, {}).items():
        if claim["says"] not in text:
            problems.append(f"The text no longer says {claim['says']!r}.")
        if not shows(output := output_of(name, code), claim["shows"]):
            problems.append(f"The cell with {code!r} must show {claim['shows']!r}, but shows {output[:1000]!r}.")
    assert not problems, "\n".join(problems)


@notebooks
def test_every_saved_result_has_a_claim(name):
    cells = [result.code for result in read(name)[1] if needs_a_claim(name, result)]
    missing = [cell for cell in cells if not any(code in cell for code in claims().get(name, ()))]
    assert not missing, "Add these cells to saved_results.toml:\n" + "\n\n".join(missing)


def test_every_claim_belongs_to_a_notebook():
    assert claims().keys() <= NOTEBOOKS.keys()


def test_each_layer_makes_the_saved_lookup_slower():
    dictionary, bare_server, node = map(float, re.findall(rf"{NUMBER} µs", output_of("01", "lookup_times()")))
    assert 30 * dictionary < bare_server < node


def test_the_saved_speedup_stays_within_the_limit_of_the_cores():
    laws, _, measured = output_of("02", "measured_speedup(").partition("measured")
    for limit, speedup in zip(laws.split()[-4:], measured.split(), strict=True):
        assert float(speedup) <= float(limit)


@pytest.mark.parametrize("output", ["measured 1.01 done", "measured 11.5 done", "measured -1.5 done", "done 1.5", ""])
def test_a_number_out_of_range_or_out_of_order_does_not_support_a_claim(output):
    assert shows("measured 1.62 and done", "{1.3..1.8} ... done")
    assert not shows(output, "{1.3..1.8} ... done")
