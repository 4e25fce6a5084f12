"""Tell a student which part to fix first when a failing task depends on an earlier part that also failed.

>>> from ds101.labs.specification import find_lab
>>> prerequisite_hint(find_lab("lab08"), "Bank", failed={"Controller", "ShardServer"})
'Fix ShardServer first: it failed its last check. Bank depends on it, so one bug may be causing both failures.'

Lab 1 goes further and checks later tasks with reference implementations of the earlier parts. The other labs cannot do
this, because the library would then contain their solutions.
"""

from collections.abc import Collection

from ds101.labs.specification import Lab


def prerequisite_hint(lab: Lab, part: str, failed: Collection[str]) -> str:
    """Return a note that names the earliest prerequisite of `part` in `failed`, or an empty string if there is none."""
    for earlier in lab.builds_on.get(part, ()):
        if earlier in failed:
            return (
                f"Fix {earlier} first: it failed its last check. "
                f"{part} depends on it, so one bug may be causing both failures."
            )
    return ""
