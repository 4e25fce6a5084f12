"""The opening picture of lab01: one byte stream, as a buggy and a correct reader divide it."""

from ds101.draw.picture import Picture
from ds101.draw.segments import Box, Row, draw_stream
from ds101.labs.lab01.scenarios import Stream


def two_readers() -> Picture:
    """Draw two frames that arrive in three pieces, and the way each of two readers interprets them."""
    stream = Stream(("stop", "go"))
    first, second = stream.ends
    cut, late = 6, first + 3
    return draw_stream(
        stream.data,
        [
            Row("sent", (Box(0, 4, "header"), Box(4, first, "payload"),
                         Box(first, first + 4, "header"), Box(first + 4, second, "payload")),
                "two frames: 'stop' and 'go'"),
            Row("received", (Box(0, cut), Box(cut, late), Box(late, second)), "three pieces, one per recv call"),
            Row("buggy", (Box(0, cut, "wrong"), Box(cut, late, "wrong"), Box(late, second, "wrong")),
                "treats each piece as a frame: 'st', then garbage"),
            Row("correct", (Box(0, first), Box(first, second)), "waits for whole frames: 'stop', 'go'"),
        ],
        "TCP preserves the bytes, but not the boundaries between messages",
    )  # fmt: skip
