"""The program that runs `ds101 check` on a collected submission. It is never used for a grade."""

import pickle
import sys
from pathlib import Path

from ds101.checking.loading.linked_solution import prepare
from ds101.errors import Ds101Error
from ds101.labs import course_points


def main(request: Path) -> int | str:
    """Run the check that the instructor's process has pickled, and return the exit status or an error message."""
    lab, name, points, check = pickle.loads(request.read_bytes())
    course_points.providers.add(lambda _: points)
    try:
        solution = prepare(lab, Path(name))
        for note in solution.notes:
            print(note, file=sys.stderr)
        return 0 if check(path=solution.path, cells=solution.cells, notes=solution.notes) else 1
    except Ds101Error as error:
        return str(error)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
