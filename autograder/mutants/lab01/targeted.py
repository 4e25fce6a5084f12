"""Mutants of lab01 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab01 import IGNORE_ERROR

FORMAT = "one frame a message"
SPLIT = "split frames"
LINEAR = "work in proportion"
LENGTHS = "hostile lengths"
TRUNCATION = "death mid-frame"
REPLY = "the whole reply"
SEND = "every byte leaves"
DEADLINE = "a deadline is a deadline"
ECHO = "echo"
ISOLATION = "a bad client harms only itself"
IDLE = "silence is bounded"

mutant = partial(listed, "lab01")
again = partial(retargeted, "lab01")

FRAME = 'return len(payload).to_bytes(4, "big") + payload'
BUFFER, RETURN_REPLY = "self.waiting += data", "            return reply\n"
SERVER_TIMEOUT = "connection.settimeout(timeout)\n    decoder"
CLIENT_DEADLINE = "SOLUTION\n    deadline = time.monotonic() + timeout"
SERVE_IN_THREADS = {
    "        with connection:\n": (
        "        import threading\n"
        "        threading.Thread(target=serve_one, args=(connection, timeout), daemon=True).start()\n"
        "def serve_one(connection, timeout):\n"
        "        with connection:\n"
    )
}

TARGETED = [
    mutant("encode raises: it adds a string to bytes", {FRAME: 'return b"" + message'}, FORMAT),
    mutant("encode returns text: it forgets the frame", {FRAME: "return message"}, FORMAT),
    again("rejects the limit itself", FORMAT),
    mutant("exits: feed ends the process", {BUFFER: "import os; os._exit(1)"}, SPLIT),
    mutant("always truncated: finish never accepts the end", {"if self.waiting:": "if True:"}, SPLIT),
    mutant("feed raises: it adds a string to bytes", {BUFFER: "self.waiting += str(data)"}, LINEAR, TRUNCATION),
    mutant(
        "swallows a message: an error is postponed, and the messages before it are lost",
        {
            "        while (payload := self.next_payload()) is not None:\n": (
                "        while (payload := self.next_payload()) is not None:\n"
                '            if int.from_bytes(self.waiting[:4], "big") > LIMIT:\n'
                "                return []\n"
            )
        },
        LENGTHS,
    ),
    mutant(
        "changed reply: exchange reverses it", {RETURN_REPLY: "            return reply[::-1]\n"}, REPLY, SEND, DEADLINE
    ),
    mutant(
        "no message: exchange gives up at once",
        {CLIENT_DEADLINE: "SOLUTION\n    raise ValueError"},
        REPLY,
        SEND,
        DEADLINE,
        "a dead peer is no reply",
    ),
    mutant(
        "changed message: exchange reverses it",
        {"connection.sendall(encode(message))\n    decoder": "connection.sendall(encode(message[::-1]))\n    decoder"},
        SEND,
    ),
    mutant(
        "immediate timeout: exchange raises it at once", {CLIENT_DEADLINE: "SOLUTION\n    raise TimeoutError"}, DEADLINE
    ),
    mutant(
        "impatient client: it waits for a tenth of the timeout", {CLIENT_DEADLINE: f"{CLIENT_DEADLINE} / 10"}, DEADLINE
    ),
    mutant("patient client: it waits for 170% of the timeout", {CLIENT_DEADLINE: f"{CLIENT_DEADLINE} * 1.7"}, DEADLINE),
    mutant(
        "changed echo: the server reverses it",
        {"            connection.sendall(encode(message))": "            connection.sendall(encode(message[::-1]))"},
        ECHO,
        IDLE,
    ),
    mutant(
        "impatient server: it waits for a tenth of the timeout",
        {SERVER_TIMEOUT: SERVER_TIMEOUT.replace("(timeout)", "(timeout / 10)")},
        IDLE,
    ),
    mutant(
        "patient server: it waits for over four timeouts",
        {SERVER_TIMEOUT: SERVER_TIMEOUT.replace("(timeout)", "(timeout * 4.2)")},
        IDLE,
    ),
    mutant("stops after an error: serve returns", {IGNORE_ERROR: "return"}, IDLE),
    mutant("crashes after an error: serve raises it", {IGNORE_ERROR: "raise"}, ISOLATION),
    mutant(
        "keeps bad clients: their connections stay open",
        {IGNORE_ERROR: "globals().setdefault('kept', []).append(connection.dup())"},
        ISOLATION,
    ),
    mutant(
        "evicts the bystander: a new client closes the previous connection",
        {
            **SERVE_IN_THREADS,
            "        connection, _ = listener.accept()\n": (
                "        previous, (connection, _) = locals().get('connection'), listener.accept()\n"
                "        if previous:\n"
                "            import contextlib\n"
                "            with contextlib.suppress(OSError):\n"
                "                previous.shutdown(socket.SHUT_RDWR)\n"
            ),
        },
        ISOLATION,
    ),
    mutant(
        "stops after a blocked echo: serve crashes when sending times out",
        {
            "            connection.sendall(encode(message))": (
                "            try:\n"
                "                connection.sendall(encode(message))\n"
                "            except TimeoutError:\n"
                "                raise RuntimeError from None"
            )
        },
        IDLE,
    ),
    mutant(
        "blocked thread: each client has a thread, which sends without a timeout",
        {
            **SERVE_IN_THREADS,
            "            connection.sendall(encode(message))": (
                "            connection.settimeout(None)\n"
                "            connection.sendall(encode(message))\n"
                "            connection.settimeout(timeout)"
            ),
        },
        IDLE,
    ),
    mutant(
        "capped timeout: the server waits for at most a second",
        {SERVER_TIMEOUT: SERVER_TIMEOUT.replace("(timeout)", "(min(timeout, 1.0))")},
        IDLE,
    ),
]

UNREACHABLE = {
    "_check_stream: CALLS_RETURN (2)": (
        "An exception in feed is reported as a wrong result. Only a forged reply of the worker can be too short."
    ),
}
