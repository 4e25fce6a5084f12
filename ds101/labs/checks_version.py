"""The version of each lab's checks. It increases when a release can give the same solution a lower score.

Every lab starts at version 1, which covers all releases up to 0.5.0. `docs/instructors/setup.md` lists the later ones.

>>> checks_version("lab01"), checks_version("lab01-framing"), checks_version("lab99-our-own")
(2, 2, 1)
"""

FIRST_VERSION = 1
VERSIONS = {
    "lab01": 2,
    "lab02": 2,
    "lab03": 2,
    "lab05": 2,
    "lab06": 2,
    "lab07": 2,
    "lab08": 2,
    "lab10": 2,
    "lab11": 2,
    "lab12": 2,
    "lab13": 2,
}


def checks_version(lab: str) -> int:
    """Return the current version of a lab's checks, given the lab's short or full name."""
    return VERSIONS.get(lab.split("-")[0], FIRST_VERSION)
