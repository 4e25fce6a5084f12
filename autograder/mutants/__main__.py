"""Mutation testing of the labs' checks: `python -m autograder.mutants [--soak] [LAB ...]`.

By default, the command shows which properties catch each listed mutant. It fails if a mutant does not break its listed
properties or breaks one of an earlier task, or if a correct solution fails. With `--by-rule`, it generates mutants from
correct solutions and fails if too few are caught. With `--agreement`, it fails if grading deducts points before the
first task that fails in the notebook. With `--counterexamples`, it stores a counterexample for each rule.
With `--replay-lines`, it fails if a correct solution fails the replay line in a mutant's report. With `--aims`, it
fails if most trials of an aimed stage miss their situation with a correct solution, or with one of the given files.
"""

import argparse
import sys
from functools import partial
from pathlib import Path

from rich.console import Console
from rich.progress import track
from rich.table import Table

from autograder.installation import IS_INSTALLED
from autograder.mutants import Mutant, correct_solutions, designs, labs, mutants_of
from autograder.mutants.agreement import SEEDS, disagreements, is_simulated
from autograder.mutants.aims import aimed_stages, reaches
from autograder.mutants.counterexample_search import regenerate
from autograder.mutants.false_positives import SOAK, false_positives
from autograder.mutants.replay_lines import problems_with_report
from autograder.mutants.rules import rules_of
from autograder.mutants.runner import Outcome, Task, run_in_workers, worker_pool
from autograder.mutants.score import MIN_CAUGHT, UNSCORED_LABS, scores, seeded_sample
from ds101.errors import Ds101Error
from ds101.labs.own_labs import use_enclosing_course
from ds101.labs.specification import Effort, display_name_of

QUICK = (3, 1)  # the minimum numbers of simulated runs and of cluster runs without a false positive
COUNTING_RULES = "Inconclusive results count as caught. Equivalent changes, which introduce no bug, are excluded."


def main() -> int:
    """Run the command and return its exit status."""
    use_enclosing_course()
    parser = argparse.ArgumentParser(
        prog="python -m autograder.mutants",
        description="Test the labs' checks against mutants (buggy solutions) and correct solutions.",
    )
    parser.add_argument("labs", nargs="*", default=labs(own=True), metavar="LAB", help="labs to test (default: all)")
    parser.add_argument("--soak", action="store_true", help="look for false positives with many more seeds")
    parser.add_argument(
        "--by-rule",
        action="store_true",
        help=f"generate mutants from the correct solutions and report how many are caught. {COUNTING_RULES}",
    )
    parser.add_argument("--agreement", action="store_true", help="compare the notebook's checks with grading")
    parser.add_argument(
        "--sample",
        type=positive_integer,
        metavar="N",
        help="check only a seeded sample: N mutants of each solution with --by-rule, or of each lab with --agreement",
    )
    parser.add_argument(
        "--seeds", type=positive_integer, metavar="N", help=f"with --agreement, grade with N seeds (default: {SEEDS})"
    )
    parser.add_argument(
        "--counterexamples", action="store_true", help="find and store a counterexample for each rule that lacks one"
    )
    parser.add_argument(
        "--replay-lines", action="store_true", help="replay each mutant's counterexample with the correct solutions"
    )
    parser.add_argument("--force", action="store_true", help="with --counterexamples, also replace those that work")
    parser.add_argument(
        "--aims",
        action="store_true",
        help="count the trials of each aimed stage that reach their situation with the correct solutions, "
        "or with the .py files that follow a lab's name",
    )
    options = parser.parse_args()
    files = [Path(name) for name in options.labs if options.aims and name.endswith(".py")]
    options.labs = [name for name in options.labs if Path(name) not in files]
    if files and len(options.labs) != 1:
        parser.error("With files, --aims needs the name of exactly one lab.")
    for path in files:
        if not path.is_file():
            parser.error(f"{path} is not a file.")
    if options.force and not options.counterexamples:
        parser.error("--force needs --counterexamples.")
    if options.sample and not (options.by_rule or options.agreement):
        parser.error("--sample needs --by-rule or --agreement.")
    if options.seeds and not options.agreement:
        parser.error("--seeds needs --agreement.")
    options.labs = [name.partition("-")[0] for name in options.labs]
    for name in set(options.labs) - set(labs(own=True)):
        parser.error(f"{name} has no mutants. The labs with mutants are {', '.join(labs(own=True))}.")
    if options.counterexamples:
        if IS_INSTALLED and (built_in := sorted(set(options.labs) & set(labs()))):
            parser.error(
                f"The counterexamples of {', '.join(built_in)} are part of the installed package. "
                "With --counterexamples, name only your own labs."
            )
        return store_counterexamples(options.labs, keep=not options.force)
    if options.aims:
        return print_reaches(options.labs, files)
    if options.agreement:
        return print_disagreements(options.labs, options.sample or 0, options.seeds or SEEDS)
    if options.replay_lines:
        return print_replay_problems(options.labs)
    if options.by_rule:
        return print_scores(options.labs, options.sample or 0)
    console, failures = Console(), 0
    for lab in options.labs:
        table = Table("Mutant", "Caught by", "Caught after", "Seconds", title=lab, highlight=False)
        mutants = mutants_of(lab)
        results = run_in_workers([Task(lab, mutant.name) for mutant in mutants])
        for mutant, result in track(
            zip(mutants, results, strict=True), f"{lab}: checking mutants", len(mutants), transient=True
        ):
            failures += bool(mutant.mismatch(result.broken))
            table.add_row(mutant.name, describe_result(mutant, result), result.looked, f"{result.seconds:.1f}")
        console.print(table)
        for message in false_positives(lab, *(SOAK if options.soak else QUICK)):
            failures += 1
            console.print(message, highlight=False, markup=False)
    console.print(
        f"Unexpected results: {failures}."
        if failures
        else "Every mutant broke the properties listed for it, and there were no false positives."
    )
    return 1 if failures else 0


def positive_integer(text: str) -> int:
    """Convert an option's value to an integer that is at least 1."""
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text!r} is not a positive integer.")
    return int(text)


def store_counterexamples(lab_names: list[str], *, keep: bool) -> int:
    """Regenerate the stored counterexamples, print the rules that still have none, and return the exit status."""
    is_complete = True
    with worker_pool() as pool:
        for lab, missing in zip(lab_names, pool.map(partial(regenerate, keep=keep), lab_names), strict=True):
            if missing:
                is_complete = False
                rules = map(rules_of(lab).with_location, missing)
                print(f"{lab}: no mutant breaks these rules. Add one to the lab's targeted.py.", *rules, sep="\n  ")
            else:
                print(f"{lab}: every rule has a counterexample.", flush=True)
    return 0 if is_complete else 1


def print_scores(lab_names: list[str], sample: int) -> int:
    """Print how many generated mutants are caught, list the survivors, and return the exit status."""
    console, too_few = Console(), False
    for lab in lab_names:
        if lab in UNSCORED_LABS:
            console.print(f"{lab} has no mutation score, because it grades only outcomes.", highlight=False)
            continue
        table = Table(
            "Solution", "Mutants", "Caught", "Equivalent (excluded)", title=f"{lab}: generated mutants", highlight=False
        )
        lab_scores = []
        description = f"{lab}: checking generated mutants"
        for score in track(scores(lab, sample), description, len(designs(lab)), transient=True):
            table.add_row(score.solution, str(score.mistakes), str(score.caught), str(score.equivalent))
            lab_scores.append(score)
        console.print(table)
        caught, total = sum(entry.caught for entry in lab_scores), sum(entry.mistakes for entry in lab_scores)
        console.print(f"Caught {caught} of {total} mutants ({caught / total:.1%}).", highlight=False)
        console.print(COUNTING_RULES, highlight=False)
        for score in lab_scores:
            for change in score.missed:
                console.print(f"Survived: {score.solution}, {change}", highlight=False, markup=False, soft_wrap=True)
        too_few |= caught < MIN_CAUGHT * total
    return 1 if too_few else 0


def print_disagreements(lab_names: list[str], sample: int, seeds: int) -> int:
    """Print the mutants that fail an earlier task in grading than in the notebook, and return the exit status."""
    failures = 0
    for lab in lab_names:
        if not is_simulated(lab):
            print(f"Skipping {lab}, which has no simulated runs.")
            continue
        mutants = seeded_sample(mutants_of(lab), sample, seed=lab)
        results = track(disagreements(mutants, seeds), lab, len(mutants), transient=True)
        disagreeing = [lines for lines in results if lines]
        agreeing = len(mutants) - len(disagreeing)
        print(f"{lab}: {agreeing} of {len(mutants)} mutants fail no earlier task in grading than in the notebook.")
        for messages in disagreeing:
            print(*messages, sep="\n")
        failures += len(disagreeing)
    return 1 if failures else 0


def print_replay_problems(lab_names: list[str]) -> int:
    """Print the mutants whose replay lines are wrong, and return the exit status."""
    failures = 0
    for lab in lab_names:
        if not is_simulated(lab):
            print(f"Skipping {lab}, which has no simulated runs.")
            continue
        mutants, wrong = mutants_of(lab), 0
        for mutant in track(mutants, lab, transient=True):
            if problems := problems_with_report(mutant):
                wrong += 1
                print(f"{lab}, {mutant.name}:", *problems, sep="\n  ")
        print(f"{lab}: {wrong} of {len(mutants)} mutants have a wrong replay line.", flush=True)
        failures += wrong
    return 1 if failures else 0


def print_reaches(lab_names: list[str], files: list[Path]) -> int:
    """Print how many trials of each aimed stage reach their situation, and return the exit status."""
    failures = 0
    for lab in lab_names:
        if not aimed_stages(lab):
            print(f"Skipping {lab}, which has no aimed stages.")
            continue
        solutions = {str(path): path.read_text(encoding="utf-8") for path in files} or correct_solutions(lab)
        for name, source in solutions.items():
            print(f"{lab}, {name}:")
            for reach in reaches(lab, name, source, Effort()):
                failures += reach.is_missed or bool(reach.error)
                print(f"  {reach}", flush=True)
    return 1 if failures else 0


def describe_result(mutant: Mutant, result: Outcome) -> str:
    """List the properties that caught a mutant, and any differences from the expected ones."""
    names = [display_name_of(mutant.lab, title) for title in result.asked if title in result.broken]
    caught_by = ", ".join(names) or "nothing (survived)"
    mismatch = mutant.mismatch(result.broken)
    return f"{caught_by}\n[red]{mismatch}[/red]" if mismatch else caught_by


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Ds101Error as error:
        sys.exit(str(error))
