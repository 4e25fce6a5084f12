"""Forgets the second of two messages that arrive together."""
# Breaks: joined frames

from ds101.labs.lab01 import LIMIT, FrameTooLarge, Truncated


def encode(message: str) -> bytes:
    payload = message.encode("utf-8")
    if len(payload) > LIMIT:
        raise FrameTooLarge(f"the message has {len(payload):,} bytes")
    return len(payload).to_bytes(4, "big") + payload


class Decoder:
    def __init__(self):
        self.waiting = b""

    def feed(self, data: bytes) -> list[str]:
        self.waiting += data
        length = int.from_bytes(self.waiting[:4], "big")
        if len(self.waiting) < 4 + length or len(self.waiting) < 4:
            return []
        payload, self.waiting = self.waiting[4 : 4 + length], b""
        return [payload.decode("utf-8")]

    def finish(self) -> None:
        if self.waiting:
            raise Truncated("the stream ended inside a frame")
