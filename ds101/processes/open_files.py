"""The limit on open files and connections. A hundred nodes need more than some systems allow by default.

>>> reserve_open_files(50)
"""

from ds101.errors import LaunchError

try:
    from resource import RLIM_INFINITY, RLIMIT_NOFILE, getrlimit, setrlimit
except ImportError:
    HAS_LIMIT = False  # Windows
else:
    HAS_LIMIT = True

HEADROOM = 50  # extra descriptors for the rest of the program
GENEROUS_LIMIT = 4_096  # for the supervisor, which cannot know in advance how many it will need


def reserve_open_files(count: int) -> None:
    """Raise the limit so that this program and its children can open `count` more files.

    Raises:
        LaunchError: The system's hard limit is too low.
    """
    if not HAS_LIMIT:
        return
    import psutil  # The supervisor imports this file too, and psutil would add a tenth to its startup time.

    soft, hard = getrlimit(RLIMIT_NOFILE)
    needed = count + HEADROOM + psutil.Process().num_fds()
    if needed > soft != RLIM_INFINITY:
        if needed > hard != RLIM_INFINITY:
            raise LaunchError(
                f"This cluster needs {needed} open files, but the system's limit is {hard}. Use fewer nodes, or run "
                f"`ulimit -n {needed}` and restart the program. An administrator may have to allow the higher limit."
            )
        setrlimit(RLIMIT_NOFILE, (needed, hard))


def raise_open_file_limit() -> None:
    """Raise the limit on open files to `GENEROUS_LIMIT`, or as far as the system allows."""
    if HAS_LIMIT:
        soft, hard = getrlimit(RLIMIT_NOFILE)
        target = GENEROUS_LIMIT if hard == RLIM_INFINITY else min(GENEROUS_LIMIT, hard)
        if target > soft != RLIM_INFINITY:
            setrlimit(RLIMIT_NOFILE, (target, hard))
