from ds101.labs.lab01 import two_readers


import socket
import time
from ds101.labs import NotYet, check
from ds101.labs.lab01 import LIMIT, FrameTooLarge, Truncated, running, time_left
from ds101.proxy import Proxy


def encode(message: str) -> bytes:
    """Return the frame for a message:
    a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8,
    and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    ### BEGIN SOLUTION
    payload = message.encode("utf-8")
    if len(payload) > LIMIT:
        raise FrameTooLarge(f"the message has {len(payload):,} bytes, LIMIT is {LIMIT:,}")
    return len(payload).to_bytes(4, "big") + payload
    ### END SOLUTION


class Decoder:
    """Extracts the messages from one byte stream,
    however the stream is split into pieces."""

    def __init__(self):
        """Create a decoder for a new stream."""
        ### BEGIN SOLUTION
        self.waiting = bytearray()  # Bytes that have arrived but have not been decoded yet.
        ### END SOLUTION

    def feed(self, data: bytes) -> list[str]:
        """Accept the next piece of the stream and return the messages
        that it completes, in order.

        The list is empty if the piece completes no frame.

        Raises:
            FrameTooLarge: As soon as a header announces more than LIMIT bytes.
            UnicodeDecodeError: If a payload is not valid UTF-8.
        """
        ### BEGIN SOLUTION
        self.waiting += data
        messages = []
        while (payload := self.next_payload()) is not None:
            messages.append(payload.decode("utf-8"))
        return messages

    def next_payload(self):
        """Remove the first frame from the buffer and return its payload, or return None if it is incomplete."""
        if len(self.waiting) < 4:
            return None
        length = int.from_bytes(self.waiting[:4], "big")
        if length > LIMIT:
            raise FrameTooLarge(f"a header announces {length:,} bytes, LIMIT is {LIMIT:,}")
        if len(self.waiting) < 4 + length:
            return None
        payload = bytes(self.waiting[4 : 4 + length])
        del self.waiting[: 4 + length]
        return payload
        ### END SOLUTION

    def finish(self) -> None:
        """Handle the end of the stream.

        Raises:
            Truncated: If the stream ended in the middle of a frame.
        """
        ### BEGIN SOLUTION
        if self.waiting:
            raise Truncated(f"the stream ended inside a frame, after {len(self.waiting):,} of its bytes")
        ### END SOLUTION


def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message
    that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds
            after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    ### BEGIN SOLUTION
    deadline = time.monotonic() + timeout
    connection.settimeout(timeout)
    connection.sendall(encode(message))
    decoder = Decoder()
    while True:
        connection.settimeout(time_left(deadline))
        data = connection.recv(65536)
        if not data:
            raise Truncated("the connection ended before the reply was complete")
        for reply in decoder.feed(data):
            return reply
    ### END SOLUTION


def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client's messages
    back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or
    keeps the server waiting for `timeout` seconds, close its connection and
    keep serving the other clients.
    """
    ### BEGIN SOLUTION
    while True:
        connection, _ = listener.accept()
        with connection:
            try:
                echo(connection, timeout)
            except (OSError, ValueError):
                pass  # One client's failure must not stop the server.


def echo(connection, timeout):
    """Serve one client until it closes the connection."""
    connection.settimeout(timeout)
    decoder = Decoder()
    while data := connection.recv(65536):
        for message in decoder.feed(data):
            connection.sendall(encode(message))
    ### END SOLUTION
