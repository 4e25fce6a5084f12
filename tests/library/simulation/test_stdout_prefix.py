"""The stream that prefixes a simulated node's output can outlast the stream that it writes to."""

import sys
from contextlib import redirect_stdout

from ds101.simulation.stdout_prefix import prefixed


def test_the_prefixed_stream_can_be_closed_after_the_underlying_stream(tmp_path):
    with (tmp_path / "output").open("w", encoding="utf-8") as file, redirect_stdout(file), prefixed(None):
        stream = sys.stdout
    stream.close()  # The garbage collector calls this, and prints any error from it.
    assert stream.closed
