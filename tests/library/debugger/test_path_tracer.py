"""The tracer that collects the lines of each handler while runs are compared."""

import sys
import threading
from contextlib import suppress
from types import SimpleNamespace

from ds101.debugger.line_tracer import TOOL_IDS, PathTracer


def elsewhere():
    return 1


def handler():
    thread = threading.Thread(target=elsewhere)
    thread.start()
    thread.join()


HANDLER_LINES = {(__file__, handler.__code__.co_firstlineno + offset) for offset in (1, 2, 3)}


def tools():
    return [sys.monitoring.get_tool(tool) for tool in TOOL_IDS]


def test_every_run_has_the_lines_of_its_handler_and_none_from_other_threads_or_later_code():
    tracer = PathTracer()
    for _ in range(2):
        with tracer.monitoring():
            for _ in range(2):
                tracer.run(SimpleNamespace(run=handler))
                elsewhere()
                assert tracer.lines == HANDLER_LINES


def test_a_tool_that_is_already_monitoring_is_left_alone():
    first, second = PathTracer(), PathTracer()
    with first.monitoring():
        with second.monitoring():
            second.run(SimpleNamespace(run=handler))
        first.run(SimpleNamespace(run=handler))
    assert first.lines == second.lines == HANDLER_LINES


def test_monitoring_ends_after_an_error():
    before = tools()
    with suppress(ZeroDivisionError), PathTracer().monitoring():
        tool = TOOL_IDS[tools().index("ds101")]
        divmod(1, 0)
    assert tools() == before
    assert sys.monitoring.get_events(tool) == sys.monitoring.events.NO_EVENTS
