"""Emulations of other systems. Each takes effect in a process that has its folder on `PYTHONPATH` and imports it."""

collect_ignore_glob = ["*"]  # Searching them for doctests would apply them to the whole test run.
