"""Generated changes that leave a solution of lab01 correct, each with the reason."""

READ_SIZE = "Any read size is correct."
PARTIAL_HEADER = (
    "A partial header gives a length that is no greater than the real one, so the frame is still incomplete."
)
SPINS = "The client keeps sending zero bytes, which wastes CPU time but violates no requirement."

EQUIVALENT = {  # By solution.
    "reference": {
        "Decoder.next_payload: without `if len(self.waiting) < 4: ...`": PARTIAL_HEADER,
        "Decoder.next_payload: without `return None`": PARTIAL_HEADER,
        "exchange: `65537` for `65536`": READ_SIZE,
        "echo: `65537` for `65536`": READ_SIZE,
    },
    "alternative 1": {
        "exchange: `1` for `0`": "No frame is empty, so there is always something to send at first.",
        "exchange: `time.monotonic() > end` for `time.monotonic() >= end`": "The two times are almost never equal.",
        "exchange: without `if not waiting: ...`": SPINS,
        "exchange: without `selector.modify(connection, selectors.EVENT_READ)`": SPINS,
        "exchange: `1001` for `1000`": READ_SIZE,
        "serve: `False` for `True` (2)": "The server never returns, so nothing waits for its threads.",
        "handle_client: `78` for `77`": READ_SIZE,
        "handle_client: without `decoder.finish()`": "The connection is closed whether or not finish raises an error.",
        "handle_client: without `return`": "It is the last statement.",
    },
    "alternative 2": {
        "serve: `5001` for `5000`": READ_SIZE,
        "serve: without `await asyncio.wait_for(writer.drain(), timeout)`": (
            "Unread echoes accumulate in the server's memory, which the lab does not limit."
        ),
    },
}
