"""What the handout of lab01 states. The lab has no nodes, so a claim inspects a property's test cases."""

from functools import partial

from autograder.mutants import listed
from ds101.labs.lab01 import LIMIT
from ds101.labs.lab01.properties.task3_exchange import TIMEOUT_WITHOUT_REPLY
from handouts import Claim

bug = partial(listed, "lab01", alone=True)
FORMAT, SPLIT, JOINED, CUTTING = "one frame a message", "split frames", "joined frames", "any cutting"
LENGTHS, UTF8, TRUNCATION = "hostile lengths", "bytes that are no text", "death mid-frame"
REPLY, SEND, DEADLINE = "the whole reply", "every byte leaves", "a deadline is a deadline"
DISCONNECT, ISOLATION, IDLE = "a dead peer is no reply", "a bad client harms only itself", "silence is bounded"
SET_TIMEOUT = "connection.settimeout(timeout)\n    connection.sendall"
ECHO = "            connection.sendall(encode(message))"
CONTROLS = set(map(chr, (*range(32), *range(127, 160))))
# The server has a thread for each client, and the first error of a certain type closes all of their connections.
CLOSES_ALL = {
    "def handle_client(": "CONNECTIONS = []\n\n\ndef handle_client(",
    "    decoder = Decoder()\n    try:": "    decoder = Decoder()\n    CONNECTIONS.append(connection)\n    try:",
}

BUGS = {
    "a message with every control character": bug(
        "tabs expanded: encode replaces a tab with spaces",
        {'message.encode("utf-8")': "message.expandtabs().encode()"},
        FORMAT,
    ),
    "a frame with every control character": bug(
        "tabs decoded as spaces: feed expands a tab",
        {'payload.decode("utf-8")': "payload.decode().expandtabs()"},
        SPLIT,
    ),
    "two frames of LIMIT bytes in one piece": bug(
        "buffer of twice the limit: it rejects two large frames that arrive together",
        {"if length > LIMIT": "if length > LIMIT or len(self.waiting) > 2 * LIMIT"},
        JOINED,
    ),
    "an oversized frame in one piece": bug(
        "limit checked only while waiting: it accepts an oversized frame that arrives in one piece",
        {"if length > LIMIT": "if length > LIMIT and len(self.waiting) < 4 + length"},
        LENGTHS,
    ),
    "invalid UTF-8 at the end of LIMIT bytes": bug(
        "lenient with large payloads: it drops their invalid bytes",
        {'payload.decode("utf-8")': 'payload.decode(errors="ignore" if len(payload) > LIMIT // 2 else "strict")'},
        UTF8,
    ),
    "a frame of LIMIT bytes without its last byte": bug(
        "short length in finish: it reads only two bytes of the header",
        {"if self.waiting:": "if 0 < len(self.waiting) < 4 + int.from_bytes(self.waiting[2:4]):"},
        TRUNCATION,
    ),
    "a peer that reads LIMIT bytes after more than a second": bug(
        "one second to send: it gives up on a slow reader",
        {SET_TIMEOUT: SET_TIMEOUT.replace("(timeout)", "(min(timeout, 1))")},
        SEND,
    ),
    "a nonblocking socket": bug(
        "nonblocking mode kept: it sets a timeout for sending only if the socket blocks",
        {SET_TIMEOUT: f"if connection.getblocking():\n        {SET_TIMEOUT}"},
        SEND,
    ),
    "a socket with a short timeout": bug(
        "shorter timeout kept: it sends with the timeout that the caller has left on the socket",
        {SET_TIMEOUT: SET_TIMEOUT.replace("(timeout)", "(min(timeout, connection.gettimeout() or timeout))")},
        SEND,
    ),
    "a timeout of more than two seconds": bug(
        "capped wait: each recv gives up after two seconds",
        {"settimeout(time_left(deadline))\n": "settimeout(min(2, time_left(deadline)))\n"},
        DEADLINE,
    ),
    "a reset while the client is sending": bug(
        "failed send repeated: it takes a reset for a full buffer",
        {
            "        waiting = waiting[connection.send(waiting) :]": (
                "        try:\n            waiting = waiting[connection.send(waiting) :]\n"
                "        except OSError:\n            time.sleep(0.01)"
            )
        },
        DISCONNECT,
        design="alternative_2",
    ),
    "a client that reads its echo after more than a second": bug(
        "one second to echo: it drops a slow reader before the timeout",
        {ECHO: f"            connection.settimeout(min(timeout, 1))\n{ECHO}; connection.settimeout(timeout)"},
        "echo",
    ),
    **{
        f"a bystander of {client}": bug(
            f"{error} closes every connection: one client's failure disconnects the others",
            CLOSES_ALL
            | {
                "    except OSError, Fr": (
                    f"    except {error}:\n        for other in CONNECTIONS:\n"
                    "            if other.fileno() >= 0:\n                other.shutdown(socket.SHUT_RDWR)\n"
                    "    except OSError, Fr"
                )
            },
            ISOLATION,
            design="alternative_1",
        )
        for client, error in (("a reset", "ConnectionResetError"), ("an oversized header", "FrameTooLarge"))
    },
    "a client that stops inside a header": bug(
        "no timeout inside a header: it assumes that the rest of a header is on its way",
        {
            "        for message in decoder.feed(data):\n": (
                "        messages = decoder.feed(data)\n"
                "        connection.settimeout(None if len(data) < 4 and not messages else timeout)\n"
                "        for message in messages:\n"
            )
        },
        IDLE,
    ),
}


def size_of(text):
    return len(text.unit.encode()) * text.times


def sizes_in(stream):
    return [len(message.encode()) for message in stream.sent]


def announced_by(client):
    return int(client.hexadecimal[:8] or "0", 16)


# Each quote has its situations, and each situation has a property and a test of that property's cases.
TABLE = {
    "A payload of exactly LIMIT bytes is allowed, and so is the empty message": [
        *((f"a message of {size} bytes", FORMAT, lambda case, size=size: size_of(case) == size) for size in (0, LIMIT)),
        ("a message of LIMIT + 1 bytes", "nothing too large is sent", lambda case: size_of(case) == LIMIT + 1),
        *(
            (f"a split frame of {size} bytes", SPLIT, lambda case, size=size: sizes_in(case) == [size] and case.cuts)
            for size in (0, LIMIT)
        ),
        ("two frames of LIMIT bytes in one piece", JOINED, lambda case: sizes_in(case) == [LIMIT] * 2),
        ("an empty reply", REPLY, lambda case: "" in map(case.reply_to, case.messages)),
        ("a reply of LIMIT bytes", REPLY, lambda case: len(case.reply_to(case.messages[0])) == LIMIT),
        ("an echo of LIMIT bytes", "echo", lambda case: len(case[0].messages[0].encode()) * case[0].times == LIMIT),
    ],
    "Every character counts, including whitespace and control characters": [
        ("a message with every control character", FORMAT, lambda case: set(case.unit) >= CONTROLS),
        ("a frame with every control character", SPLIT, lambda case: set(case.sent[0]) >= CONTROLS),
    ],
    "a program may use several decoders at once": [
        ("another decoder during a header", CUTTING, lambda case: case.interleaved and case.cuts[0] < 4),
        ("another decoder during a payload", CUTTING, lambda case: case.interleaved and case.cuts[0] > 4),
    ],
    "Reject a length above LIMIT as soon as the header is complete": [
        *(
            (f"a length of {size}", LENGTHS, lambda case, size=size: case.length == size)
            for size in (LIMIT + 1, 2**32 - 1)
        ),
        ("an oversized header in a valid frame's piece", LENGTHS, lambda case: case.joined and case.before),
        ("an oversized frame in one piece", LENGTHS, lambda case: not case.step),
    ],
    "reject a payload that is not valid UTF-8": [
        ("invalid UTF-8 in a valid frame's piece", UTF8, lambda case: case.joined and case.before),
        ("invalid UTF-8 at the end of LIMIT bytes", UTF8, lambda case: case.padding + len(case.payload) // 2 == LIMIT),
    ],
    "a stream that ended in the middle of a header or a payload": [
        *((f"an end after {size} bytes", TRUNCATION, lambda case, size=size: case.size == size) for size in range(7)),
        ("a frame of LIMIT bytes without its last byte", TRUNCATION, lambda case: case.size == LIMIT + 3),
    ],
    "both for a large frame in many small pieces and for many small frames in one piece": [
        ("a large frame to time", "work in proportion", lambda case: sizes_in(case.stream(case.size)) == [LIMIT]),
        ("small frames to time", "work in proportion", lambda case: len(case.stream(case.size).sent) > 50_000),
    ],
    "The message may be as long as LIMIT, and the peer may be slow to read it": [
        (
            "a peer that reads LIMIT bytes after more than a second",
            SEND,
            lambda case: case.size == LIMIT and case.pause > 1,
        ),
    ],
    "it may have any value when exchange is called": [
        ("a blocking socket", SEND, lambda case: case.socket_timeout is None),
        ("a nonblocking socket", SEND, lambda case: case.socket_timeout == 0),
        ("a socket with a short timeout", SEND, lambda case: 0 < (case.socket_timeout or 0) < case.pause),
    ],
    "timeouts of up to a few seconds": [
        ("a timeout of more than two seconds", DEADLINE, lambda case: case.stretch * TIMEOUT_WITHOUT_REPLY > 2),
    ],
    "If the peer closes the connection before the reply is complete": [
        *(
            (
                f"a close after {size} bytes",
                DISCONNECT,
                lambda case, size=size: (case.size, case.resets) == (size, False),
            )
            for size in (0, 2, 4, 11)
        ),
        ("a reset while the client is waiting", DISCONNECT, lambda case: case.resets and not case.is_early),
        ("a reset while the client is sending", DISCONNECT, lambda case: case.resets and case.is_early),
    ],
    "Send every message back to the client that sent it": [
        ("a client that reads its echo after more than a second", "echo", lambda case: case[0].pause > 1),
    ],
    "If a client crashes, announces a length above LIMIT, or sends invalid UTF-8": [
        ("a client that announces LIMIT + 1 bytes", ISOLATION, lambda case: announced_by(case) == LIMIT + 1),
        ("a bad client that keeps its own end open", ISOLATION, lambda case: case.lingers),
        ("a bystander of a reset", ISOLATION, lambda case: case.bystander and case.leaves == "resets"),
        ("a bystander of an oversized header", ISOLATION, lambda case: case.bystander and announced_by(case) > LIMIT),
        ("a bystander of invalid UTF-8", ISOLATION, lambda case: case.bystander and case.hexadecimal.endswith("01ff")),
    ],
    "either by sending nothing or by not reading its echoes": [
        ("a client that stops inside a header", IDLE, lambda case: 0 < len(case.hexadecimal) // 2 < 4),
        *(
            (f"a client that stops after {size} bytes", IDLE, lambda case, size=size: len(case.hexadecimal) == 2 * size)
            for size in (7, 9)
        ),
        ("a silent client beside a busy one", IDLE, lambda case: case.neighbor),
        ("a client that does not read", IDLE, lambda case: case.large),
    ],
}
CLAIMS = [
    Claim(quote, situation, [title], is_reached, bug=BUGS.get(situation))
    for quote, cells in TABLE.items()
    for situation, title, is_reached in cells
]
UNTESTED = {"it sends at most 16 KiB": "This describes the socket that a solution is given."}
