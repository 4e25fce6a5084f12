"""Buggy solutions of lab01, framing. The text before the colon of each description is the mutant's name."""

from functools import partial

from autograder.mutants import listed

# These properties fail if Decoder returns nothing. A Decoder or encode that is merely buggy is replaced.
NEEDS_MESSAGES = {
    "the whole reply",
    "every byte leaves",
    "a deadline is a deadline",
    "echo",
    "a bad client harms only itself",
    "silence is bounded",
}
# These properties split valid frames into pieces.
SPLITTING = {"split frames", "any cutting"}

mutant = partial(listed, "lab01")

SET_DEADLINE = "    deadline = time.monotonic() + timeout\n"
ACCEPT = "    while True:\n        connection, _"
RECEIVE_LOOP = """\
    while True:
        connection.settimeout(time_left(deadline))
        data = connection.recv(65536)
        if not data:
            raise Truncated("the connection ended before the reply was complete")
        for reply in decoder.feed(data):
            return reply
"""
IGNORE_ERROR = "pass  # One client's failure must not stop the server."
DRAIN = """\
with __import__("contextlib").suppress(OSError):
                    connection.shutdown(socket.SHUT_WR)
                    while connection.recv(65536):
                        pass"""

MUTANTS = [
    mutant(
        "counts characters: the header holds the number of characters instead of bytes",
        {"len(payload).to_bytes": "len(message).to_bytes"},
        "one frame a message",
    ),
    mutant(
        "little-endian: it writes and reads the length with the least significant byte first",
        {'to_bytes(4, "big")': 'to_bytes(4, "little")', 'self.waiting[:4], "big"': 'self.waiting[:4], "little"'},
        "one frame a message",
        "split frames",
        "joined frames",
        "any cutting",
        "hostile lengths",
        "bytes that are no text",
        "death mid-frame",
        "work in proportion",
    ),
    mutant(
        "rejects the limit itself: it rejects a message of exactly LIMIT bytes",
        {"if len(payload) > LIMIT": "if len(payload) >= LIMIT"},
        "one frame a message",
    ),
    mutant(
        "no limit in encode: it encodes a message of any size",
        {"if len(payload) > LIMIT": "if False"},
        "nothing too large is sent",
    ),
    mutant(
        "limits characters: it compares LIMIT with the number of characters",
        {"if len(payload) > LIMIT": "if len(message) > LIMIT"},
        "nothing too large is sent",
    ),
    mutant(
        "no buffer: it discards the bytes that are left over from the previous piece",
        {"self.waiting += data": "self.waiting = bytearray(data)"},
        *SPLITTING,
        "hostile lengths",
        "work in proportion",
    ),
    mutant(
        "joins only two pieces: it loses a frame that spans three pieces",
        {
            "self.waiting = bytearray()": "self.last, self.waiting = 0, bytearray()",
            "self.waiting += data": "self.waiting, self.last = self.waiting[-self.last or None :] + data, len(data)",
        },
        *SPLITTING,
        "hostile lengths",
        "work in proportion",
    ),
    mutant(
        "one message per call: feed uses if instead of while",
        {"while (payload := self.next_payload()) is not None": "if (payload := self.next_payload()) is not None"},
        "joined frames",
        "any cutting",
        "work in proportion",
    ),
    mutant(
        "clears the buffer: after each message, it discards the beginning of the next frame",
        {"del self.waiting[: 4 + length]": "self.waiting.clear()"},
        "joined frames",
        "any cutting",
        "work in proportion",
    ),
    mutant(
        "waits for an extra byte: it never returns the last message of a stream",
        {"if len(self.waiting) < 4 + length": "if len(self.waiting) <= 4 + length"},
        "split frames",
        "joined frames",
        "any cutting",
        "bytes that are no text",
        "death mid-frame",
        "work in proportion",
    ),
    mutant(
        "unpacks a partial header: it reads the length before 4 bytes have arrived",
        {
            "if len(self.waiting) < 4:": "if not self.waiting:",
            'int.from_bytes(self.waiting[:4], "big")': '__import__("struct").unpack(">I", self.waiting[:4])[0]',
        },
        *SPLITTING,
        "hostile lengths",
        "death mid-frame",
    ),
    mutant(
        "trusts the header: it waits for a payload of any length",
        {"if length > LIMIT": "if False"},
        "hostile lengths",
    ),
    mutant(
        "checks the limit too late: it waits for the whole payload first",
        {"if length > LIMIT": "if length > LIMIT and len(self.waiting) >= 4 + length"},
        "hostile lengths",
    ),
    mutant(
        "replaces invalid UTF-8: it substitutes a replacement character instead of raising an error",
        {'messages.append(payload.decode("utf-8"))': 'messages.append(payload.decode("utf-8", "replace"))'},
        "bytes that are no text",
    ),
    mutant(
        "ignores truncation: finish never raises an error",
        {"if self.waiting:": "if False:"},
        "death mid-frame",
    ),
    mutant(
        "never returns a message: feed always returns an empty list",
        {"            messages.append(payload": "            str(payload"},
        *SPLITTING,
        "joined frames",
        "work in proportion",
        *NEEDS_MESSAGES,
    ),
    mutant(
        "quadratic copying: the buffer is a bytes object, which is copied for each piece and each message",
        {
            "self.waiting = bytearray()": 'self.waiting = b""',
            "del self.waiting[: 4 + length]": "self.waiting = self.waiting[4 + length :]",
        },
        "work in proportion",
    ),
    mutant(
        "reads once: it assumes that one call to recv returns the whole reply",
        {
            RECEIVE_LOOP: """\
    connection.settimeout(time_left(deadline))
    data = connection.recv(65536)
    return data[4:].decode()
"""
        },
        "the whole reply",
        "a deadline is a deadline",
        "a dead peer is no reply",
    ),
    mutant(
        "no client timeout: it waits forever for a silent peer",
        {
            "connection.settimeout(timeout)\n    connection.sendall": "connection.sendall",
            "connection.settimeout(time_left(deadline))": "pass",
        },
        "a deadline is a deadline",
    ),
    mutant(
        "new timeout for each recv: a peer that sends slowly never causes a timeout",
        {"connection.settimeout(time_left(deadline))": "connection.settimeout(timeout)"},
        "a deadline is a deadline",
    ),
    mutant(
        "deadline starts after sending: the time that sending takes is not counted",
        {"    decoder = Decoder()\n    while True:": f"{SET_DEADLINE}    decoder = Decoder()\n    while True:"},
        "a deadline is a deadline",
    ),
    mutant(
        "hard-coded timeout: the client and the server always wait for one second",
        {
            SET_DEADLINE: f"    timeout = 1.0\n{SET_DEADLINE}",
            "    connection.settimeout(timeout)\n    decoder": "    connection.settimeout(1.0)\n    decoder",
        },
        "a deadline is a deadline",
        "silence is bounded",
    ),
    mutant(
        "send instead of sendall: the client and the server ignore how much was sent",
        {
            "connection.sendall(encode(message))\n    decoder": "connection.send(encode(message))\n    decoder",
            "            connection.sendall(encode(message))": "            connection.send(encode(message))",
        },
        "every byte leaves",
        "echo",
    ),
    mutant(
        "ignores the end of the stream: it keeps calling recv after it returns no data",
        {"if not data:": "if False:"},
        "a dead peer is no reply",
    ),
    mutant(
        "empty reply on disconnect: it returns an empty string instead of raising Truncated",
        {'            raise Truncated("the connection ended before the reply was complete")': '            return ""'},
        "a dead peer is no reply",
    ),
    mutant(
        "catches no errors: the first bad client crashes the server",
        {"except OSError, ValueError": "except ZeroDivisionError"},
        "a bad client harms only itself",
        "silence is bounded",
    ),
    mutant(
        "does not catch UnicodeDecodeError: invalid UTF-8 crashes the server",
        {"except OSError, ValueError": "except (OSError, FrameTooLarge)"},
        "a bad client harms only itself",
    ),
    mutant(
        "no server timeout: accepted connections have no timeout",
        {"    connection.settimeout(timeout)\n    decoder": "    decoder"},
        "silence is bounded",
    ),
    mutant(
        "timeout on the listener: the server crashes when no client connects",
        {ACCEPT: f"    listener.settimeout(timeout)\n{ACCEPT}"},
        "silence is bounded",
    ),
    mutant(
        "deadline for each connection: it disconnects a client that keeps sending",
        {
            "    connection.settimeout(timeout)\n    decoder": f"{SET_DEADLINE}    decoder",
            "    while data := connection.recv(65536)": (
                "    while connection.settimeout(time_left(deadline)) or (data := connection.recv(65536))"
            ),
        },
        "silence is bounded",
    ),
    mutant(
        "shared Decoder: one client's partial frame corrupts the next client's stream",
        {
            ACCEPT: f"    decoder = Decoder()\n{ACCEPT}",
            "echo(connection, timeout)\n            except": "echo(connection, timeout, decoder)\n            except",
            "def echo(connection, timeout)": "def echo(connection, timeout, decoder)",
            "    connection.settimeout(timeout)\n    decoder = Decoder()": "    connection.settimeout(timeout)",
        },
        "a bad client harms only itself",
        "silence is bounded",
    ),
    mutant(
        "serves one client: it returns when the first client disconnects",
        {ACCEPT: "    for _ in range(1):\n        connection, _"},
        "echo",
        "a bad client harms only itself",
        "silence is bounded",
    ),
    mutant(
        "reads once from each client: it closes the connection after one call to recv",
        {"while data := connection.recv(65536)": "if data := connection.recv(65536)"},
        "echo",
        "silence is bounded",
    ),
    mutant(
        "does nothing: it accepts clients but never replies",
        {"    while data := connection.recv(65536)": "    while connection.recv(65536) and (data := b'')"},
        "echo",
        "a bad client harms only itself",
        "silence is bounded",
    ),
    mutant(
        "drops a byte order mark: it decodes payloads as utf-8-sig",
        {'payload.decode("utf-8")': 'payload.decode("utf-8-sig")'},
        "split frames",
    ),
    mutant(
        "limits the buffer: it rejects valid frames that together exceed LIMIT",
        {"if length > LIMIT": "if length > LIMIT or len(self.waiting) > LIMIT + 4"},
        "joined frames",
    ),
    mutant(
        "ignores an empty reply: it keeps waiting when the reply is an empty string",
        {"for reply in decoder.feed(data):": "for reply in filter(None, decoder.feed(data)):"},
        "the whole reply",
    ),
    mutant(
        "checks the deadline between reads: the last recv can wait beyond the deadline",
        {
            "    decoder = Decoder()\n    while True:\n        connection.settimeout(time_left(deadline))": (
                "    decoder = Decoder()\n    connection.settimeout(time_left(deadline))\n"
                "    while True:\n        time_left(deadline)"
            )
        },
        "a deadline is a deadline",
    ),
    mutant(
        "no timeout for echoes: a thread waits forever for a client that does not read",
        {
            "        with connection:\n": (
                "        __import__('threading').Thread(target=attend, args=(connection, timeout)).start()\n\n\n"
                "def attend(connection, timeout):\n        with connection:\n"
            ),
            "            connection.sendall(encode(message))": (
                "            connection.settimeout(None)\n            connection.sendall(encode(message))\n"
                "            connection.settimeout(timeout)"
            ),
        },
        "silence is bounded",
    ),
    mutant(
        "endless drain: after invalid UTF-8, it waits without a timeout for the client to leave",
        {
            "except OSError, ValueError:": "except (OSError, ValueError) as error:",
            IGNORE_ERROR: "connection.settimeout(None if isinstance(error, UnicodeError) else timeout)\n"
            f"                {DRAIN}",
        },
        "a bad client harms only itself",
    ),
    # The bugs that are hardest to find, in other designs
    mutant(
        "shared idle timer: any client's bytes keep all connections open",
        {
            "def handle_client(": """\
LAST_READ = [0.0]


def receive(connection, timeout):
    while True:
        try:
            data = connection.recv(77)
        except TimeoutError:
            if time.monotonic() - LAST_READ[0] >= timeout:
                raise
        else:
            LAST_READ[0] = time.monotonic()
            return data


def handle_client(""",
            "lambda: connection.recv(77)": "lambda: receive(connection, timeout)",
        },
        "silence is bounded",
        design="alternative_1",
    ),
    mutant(
        "limits each piece: it rejects valid frames that arrive together and exceed LIMIT",
        {"if self.missing > LIMIT:": "if self.missing > LIMIT or len(data) > LIMIT + HEADER:"},
        "joined frames",
        design="alternative_2",
    ),
    mutant(
        "no timeout for draining: a coroutine waits forever for a client that does not read",
        {"await asyncio.wait_for(writer.drain(), timeout)": "await writer.drain()"},
        "silence is bounded",
        design="alternative_2",
    ),
    mutant(
        "blocking socket: a send waits beyond the deadline, although the selector reported the socket as writable",
        {"    connection.setblocking(False)\n": ""},
        "a deadline is a deadline",
        design="alternative_1",
    ),
    mutant(
        "checks the deadline after selecting: the last wait can last beyond the deadline",
        {"selector.select(max(0.0, end - time.monotonic()))": "selector.select(timeout)"},
        "a deadline is a deadline",
        design="alternative_1",
    ),
]

CORRECT = [
    mutant("drains: after an error, the server ends its stream and reads until its timeout", {IGNORE_ERROR: DRAIN}),
    mutant(
        "postpones errors: feed returns the valid messages of a piece, and its next call raises the error",
        {
            "        while (payload := self.next_payload()) is not None:\n"
            '            messages.append(payload.decode("utf-8"))\n': (
                "        try:\n"
                "            if hasattr(self, 'error'):\n                raise self.error\n"
                "            while (payload := self.next_payload()) is not None:\n"
                "                messages.append(payload.decode())\n"
                "        except ValueError as error:\n"
                "            self.error = error\n            if not messages:\n                raise\n"
            )
        },
    ),
    mutant(
        "treats a reset as truncation: exchange raises Truncated instead of ConnectionResetError",
        {
            "        data = connection.recv(65536)\n": (
                "        try:\n            data = connection.recv(65536)\n"
                "        except ConnectionError:\n            data = b''\n"
            )
        },
    ),
    mutant(
        "reads byte by byte: the client and the server are slow but correct",
        {
            "        data = connection.recv(65536)": "        data = connection.recv(1)",
            "while data := connection.recv(65536)": "while data := connection.recv(1)",
        },
    ),
    mutant(
        "writes byte by byte: the client and the server are slow but correct",
        {
            "    connection.sendall(encode(message))\n    decoder": (
                "    for byte in encode(message):\n        connection.settimeout(time_left(deadline))\n"
                "        connection.sendall(bytes([byte]))\n    decoder"
            ),
            "            connection.sendall(encode(message))": (
                "            for byte in encode(message):\n                connection.sendall(bytes([byte]))"
            ),
        },
    ),
]
