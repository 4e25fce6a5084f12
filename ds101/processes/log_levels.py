"""Pass the levels of the loggers to a process whose output is captured, so that a report shows `logging.info` too."""

import logging
from itertools import count

MAX_RECORDS = 100  # Logging is slow, and more records could make a solution miss a deadline.

_records = count(1)


def lowered_levels() -> dict[str, int]:
    """Return the level of each logger that shows more than warnings."""
    loggers = [logging.root, *logging.root.manager.loggerDict.values()]
    levels = {logger.name: logger.level for logger in loggers if isinstance(logger, logging.Logger)}
    return {name: level for name, level in levels.items() if logging.NOTSET < level < logging.WARNING}


def adopt_levels(levels: dict[str, int]) -> None:
    """Apply the levels in this process, for the next `MAX_RECORDS` records."""
    logging.basicConfig()
    logging.root.handlers[0].addFilter(_count_record)
    for name, level in {"asyncio": logging.WARNING, **levels}.items():
        logging.getLogger(name).setLevel(level)


def reset_record_count() -> None:
    """Allow another `MAX_RECORDS` records."""
    global _records
    if next(_records) > MAX_RECORDS:
        logging.disable(logging.NOTSET)
    _records = count(1)


def _count_record(_: logging.LogRecord) -> bool:
    if next(_records) == MAX_RECORDS:
        logging.disable(logging.INFO)
    return True
