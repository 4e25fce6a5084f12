"""Run a group's submission once, and give the result to every member."""

from collections import defaultdict, deque
from collections.abc import Iterator
from dataclasses import replace
from hashlib import sha256

from autograder.grading.gradebook.groups import Partners
from autograder.grading.submissions.prepare import Prepared
from autograder.grading.workers.interface import NoResult, Workers
from autograder.jobs import Result


class GroupWorkers:
    """A wrapper that withholds a job from the workers if another member of the group has an identical one."""

    def __init__(self, workers: Workers, partners: Partners) -> None:
        self._workers, self._partners = workers, partners
        self._results: dict[str, Result] = {}
        self._served: dict[str, set[str]] = defaultdict(set)

    def run(self, jobs: Iterator[Prepared]) -> Iterator[tuple[Prepared, Result | NoResult]]:
        """Yield each job with its result, in any order."""
        waiting: dict[str, list[Prepared]] = {}
        ready: deque[tuple[str, Prepared]] = deque()

        def distinct() -> Iterator[Prepared]:
            for prepared in jobs:
                if prepared.student not in self._partners:
                    yield prepared
                elif (key := self._key(prepared)) in self._results:
                    ready.append((key, prepared))
                elif key in waiting:
                    waiting[key].append(prepared)
                else:
                    waiting[key] = [prepared]
                    yield prepared

        for prepared, outcome in self._workers.run(distinct()):
            if prepared.student not in self._partners:
                yield prepared, outcome
            elif isinstance(outcome, NoResult):  # A failure is not kept, so that a retry runs the job again.
                yield from ((member, outcome) for member in waiting.pop(self._key(prepared)))
            else:
                self._results[key := self._key(prepared)] = outcome
                ready.extend((key, member) for member in waiting.pop(key))
            while ready:
                yield self._serve(*ready.popleft())
        while ready:
            yield self._serve(*ready.popleft())

    def _key(self, prepared: Prepared) -> str:
        """Identify a job by its submitted files, because restored cells in a prepared notebook get random IDs."""
        job = prepared.job
        parts = (self._partners[job.student], prepared.digest, job.questions, job.alone)
        return sha256(ascii(parts).encode()).hexdigest()

    def _serve(self, key: str, prepared: Prepared) -> tuple[Prepared, Result]:
        outcome = self._results[key]
        self._served[key].add(prepared.student)
        if len(self._served[key]) == len(self._partners[prepared.student]):
            del self._results[key], self._served[key]
        return prepared, replace(outcome, student=prepared.student)
