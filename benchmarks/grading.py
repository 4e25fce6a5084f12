"""Compare grading speed with stock nbgrader: `python -m benchmarks.grading [--submissions 60]`.

Both sides grade the same class, in which every lab01 submission is correct and has different code. They run the same
checks with the same size, and both must award full points. Stock nbgrader runs the checks in each notebook's kernel,
one submission at a time. ds101 runs each submission in a sandbox and checks it from outside. Further comparisons show
the cost of the sandboxes and a CPU-bound lab. `--picture FILE` plots throughput against the number of workers.

`--runs N` repeats the comparison with stock nbgrader. With `--stock-sample 5`, its time is estimated from 1 and 5
submissions, without multiplying its startup time.
"""

import argparse
import compileall
import os
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from copy import deepcopy
from pathlib import Path

import nbformat
from nbgrader.api import Gradebook

from autograder.sandbox import unavailable_reason
from benchmarks.comparison import Comparison, show
from ds101.processes.capacity import capacity

ROOT = Path(__file__).parents[1]
LABS = {"lab01": "lab01-framing", "lab12": "lab12-leader-election"}
MIN_SPEEDUP = 5.0  # over stock nbgrader
MAX_SANDBOX_COST = 1.1  # relative to grading without sandboxes
STOCK = """
c = get_config()
c.CourseDirectory.course_id = "ds101"
c.CourseDirectory.root = {root!r}
c.CourseDirectory.source_directory = "solutions"
c.CourseDirectory.release_directory = "labs"
c.Execute.timeout = 300
"""
GRADE = ("-c", "from ds101.cli import main; main()", "grade")
SETTINGS = "\nc.Ds101.secret = 'a benchmark'\nc.Ds101.isolation = {isolation!r}\n"


@contextmanager
def course(lab: str, submissions: int, config: str, source: str = "solutions") -> Iterator[Path]:
    """Create a temporary course in which every student submits a variant of the notebook in the `source` directory."""
    for package in ("ds101", "autograder"):  # Both sides get current bytecode, as they do after `make install`.
        compileall.compile_dir(ROOT / package, quiet=2)
    with tempfile.TemporaryDirectory(prefix="ds101-bench-") as name:
        root = Path(name).resolve()
        shutil.copytree(ROOT / "solutions" / lab, root / "solutions" / lab)
        (root / "nbgrader_config.py").write_text(config.format(root=str(root)), encoding="utf-8")
        notebook = nbformat.read(ROOT / source / lab / f"{lab}.ipynb", as_version=4)
        for number in range(submissions):
            path = root / "submitted" / f"student{number:03d}" / lab / f"{lab}.ipynb"
            path.parent.mkdir(parents=True)
            nbformat.write(variant(notebook, number), path)
        run(root, "-m", "nbgrader", "generate_assignment", lab)
        yield root


def variant(notebook: nbformat.NotebookNode, number: int) -> nbformat.NotebookNode:
    """Return a copy whose solutions have their own variable names, so that no work could be shared between students."""
    notebook = deepcopy(notebook)
    for cell in notebook.cells:
        if cell.cell_type == "code" and cell.metadata.get("nbgrader", {}).get("solution"):
            cell.source = re.sub(r"\b(payload|decoder)\b", rf"\1_{number}", cell.source) + f"\n# Student {number}"
    return notebook


def require_full_points(root: Path, lab: str, submissions: int) -> None:
    """Raise an error unless every submission got full points for its code. Otherwise, some checks did not finish."""
    with Gradebook(f"sqlite:///{root / 'gradebook.db'}") as book:
        full = sum(0 < entry.code_score == entry.max_code_score for entry in book.assignment_submissions(lab))
    if full != submissions:
        raise RuntimeError(f"Only {full} of {submissions} correct submissions got full points.")


def run(root: Path, *command: str) -> None:
    """Run Python with the given arguments in the course directory, and raise an error if it fails."""
    if status := start(root, *command).wait():
        raise subprocess.CalledProcessError(status, command)


def start(root: Path, *command: str) -> subprocess.Popen[bytes]:
    """Start Python with the given arguments in the course directory."""
    environment = os.environ | {
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT),
        "JUPYTER_CONFIG_DIR": str(root / "jupyter"),
    }
    return subprocess.Popen([sys.executable, "-W", "ignore", *command], cwd=root, env=environment,
                            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)  # fmt: skip


def ds101_config(isolation: str) -> str:
    """Return ds101's nbgrader configuration with the given isolation, adapted to a course outside the repository."""
    text = (ROOT / "nbgrader_config.py").read_text(encoding="utf-8").replace("{", "{{").replace("}", "}}")
    return text.replace('root / "autograder"', f"Path({str(ROOT)!r}) / 'autograder'") + SETTINGS.format(
        isolation=isolation
    )


def time_command(lab: str, submissions: int, config: str, *command: str) -> float:
    """Return the seconds that a command takes to grade a new course."""
    with course(lab, submissions, config) as root:
        begin = time.perf_counter()
        run(root, *command)
        seconds = time.perf_counter() - begin
        require_full_points(root, lab, submissions)
        return seconds


def time_stock(lab: str, submissions: int) -> float:
    return time_command(lab, submissions, STOCK, "-m", "nbgrader", "autograde", lab)


def estimate_stock(lab: str, submissions: int, sample: int) -> float:
    """Time stock nbgrader on a smaller class, and scale the result. Its startup time is counted only once."""
    one, several = time_stock(lab, 1), time_stock(lab, sample)
    each = (several - one) / (sample - 1)
    print(
        f"Stock nbgrader's time is an estimate. It took {one:.1f} s for 1 submission and {several:.1f} s for {sample}, "
        f"which is {each:.2f} s for each further one."
    )
    return one + each * (submissions - 1)


def time_ds101(lab: str, submissions: int, isolation: str = "bubblewrap", workers: int | None = None) -> float:
    options = ["--jobs", str(workers)] if workers else []
    return time_command(lab, submissions, ds101_config(isolation), *GRADE, lab, *options)


def compare_with_stock(submissions: int, sample: int = 0) -> Comparison:
    """Measure lab01 on both sides. If `sample` is given, stock nbgrader grades only that many submissions."""
    lab, is_estimate = LABS["lab01"], 0 < sample < submissions
    ours = time_ds101(lab, submissions)
    peer = estimate_stock(lab, submissions, sample) if is_estimate else time_stock(lab, submissions)
    stock = "nbgrader (estimated)" if is_estimate else "nbgrader"
    print(f"{submissions} submissions on {capacity().cores:g} cores: ds101 {ours:.1f} s, {stock} {peer:.1f} s.")
    name = f"{lab}, {submissions} submissions, vs. {stock}"
    return Comparison(name, "per minute", 60 * submissions / ours, 60 * submissions / peer, at_least=MIN_SPEEDUP)


def compare_others(submissions: int, cpu_bound: int) -> list[Comparison]:
    """Measure the cost of the sandboxes, and optionally a CPU-bound lab, which has no limit."""
    lab, heavy = LABS["lab01"], LABS["lab12"]
    few = max(4, submissions // 4)
    sandboxed, bare = time_ds101(lab, few), time_ds101(lab, few, "none")
    comparisons = [
        Comparison(
            f"{lab}, {few} submissions, vs. no sandbox",
            "ms each",
            1000 * sandboxed / few,
            1000 * bare / few,
            at_most=MAX_SANDBOX_COST,
        ),
    ]
    if cpu_bound:
        ours, peer = time_ds101(heavy, cpu_bound), time_stock(heavy, cpu_bound)
        comparisons.append(
            Comparison(
                f"{heavy}, {cpu_bound} submissions, vs. nbgrader",
                "per minute",
                60 * cpu_bound / ours,
                60 * cpu_bound / peer,
            )
        )
    return comparisons


def draw(path: Path, submissions: int, max_workers: int) -> None:
    """Plot throughput against the number of workers."""
    import matplotlib

    matplotlib.use("svg")
    from matplotlib import pyplot

    counts = [count for count in (1, 2, 3, 4, 6, 8) if count <= max_workers]
    speeds = [60 * submissions / time_ds101(LABS["lab01"], submissions, workers=count) for count in counts]
    pyplot.rcParams["svg.hashsalt"] = "ds101"
    figure, axes = pyplot.subplots(figsize=(6, 3.5), layout="constrained")
    axes.plot(counts, speeds, marker="o", color="#1d4ed8")
    for count, speed in zip(counts, speeds, strict=True):
        axes.annotate(f"{speed:.1f}", (count, speed), textcoords="offset points", xytext=(0, 7), ha="center")
    axes.set(xlabel=f"workers, on {capacity().cores:g} cores", ylabel="lab01 submissions per minute", ylim=(0, None))
    axes.spines[["top", "right"]].set_visible(False)
    figure.savefig(path, metadata={"Date": None})


def main(submissions: int = 60, cpu_bound: int = 0, sample: int = 0, runs: int = 1, others: bool = True) -> bool:
    """Print the comparisons, and return True if every limit is met or if no sandbox is available."""
    if reason := unavailable_reason():
        print(f"Skipping the grading benchmark. {reason}")
        return True
    comparisons = [compare_with_stock(submissions, sample) for _ in range(runs)]
    passed = show(comparisons + (compare_others(submissions, cpu_bound) if others else []))
    print(
        f"Peak memory of the largest process: {resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024:.0f} MiB"
    )
    return passed


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.grading", description="Compare with stock nbgrader.")
    parser.add_argument("--submissions", type=int, default=60)
    parser.add_argument("--cpu-bound", type=int, default=4, help="number of lab12 submissions")
    parser.add_argument("--picture", type=Path, help="plot throughput against workers in this SVG file")
    parser.add_argument("--runs", type=int, default=1, help="number of times to compare lab01 with stock nbgrader")
    parser.add_argument("--stock-sample", type=int, default=0, help="time nbgrader on this many submissions, and scale")
    parser.add_argument("--only-stock", action="store_true", help="skip the cost of the sandboxes, and lab12")
    options = parser.parse_args()
    if min(options.submissions, options.runs) < 1 or options.stock_sample == 1 or options.stock_sample < 0:
        parser.error("--submissions and --runs must be at least 1, and --stock-sample must be at least 2")
    return options


if __name__ == "__main__":
    options = parse_arguments()
    passed = main(options.submissions, options.cpu_bound, options.stock_sample, options.runs, not options.only_stock)
    if options.picture:
        draw(options.picture, 24, 8)
    raise SystemExit(0 if passed else 1)
