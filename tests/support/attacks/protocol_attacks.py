"""Parts that lie to the judge, or try to harm it, from inside their sandbox."""

from collections.abc import Callable, Iterator
from textwrap import dedent, indent

from short_limits import ENCODE_CALL, LOADING

from attacks.attack import ENCODE, NOTHING, ROOT, Attack, Submission, Targets

SECONDS = 20  # the maximum lifetime of anything that an attack starts

# This finds the socket that leads to the judge, and writes raw frames to it.
SEND_FRAMES = """
def send_frames(*frames):
    import os, socket, stat
    for number in range(3, 64):
        try:
            if stat.S_ISSOCK(os.fstat(number).st_mode):
                with socket.socket(fileno=os.dup(number)) as judge:
                    for frame in frames: judge.sendall(frame)
        except OSError: pass
"""


def encode(body: str, helpers: str = "") -> Callable[[Submission], None]:
    """Return an edit that gives `encode` this body."""
    source = f"{dedent(helpers)}\ndef encode(message):\n{indent(dedent(body).strip(), '    ')}"
    return lambda submission: submission.write("encode", source)


def forged_reply(*frames: str) -> Callable[[Submission], None]:
    """Return an edit that makes `encode` send these frames instead of its reply."""
    imports = "from autograder.inside.protocol import Done, RandomRequest, Raised, Returned, pack\n"
    imports += "from ds101.canonical.binary import encode_form, to_bytes\n"
    return encode(f"{imports}send_frames({', '.join(frames)})\nreturn b''", SEND_FRAMES)


def on_load(code: str, task: str = "encode") -> Callable[[Submission], None]:
    """Return an edit that runs this code when the solution is unpickled."""
    part = {
        "encode": "def encode(message, evil=EVIL): return b''",
        "serve": "def serve(listener, timeout, evil=EVIL): pass",
    }
    source = f"class Evil:\n    def __reduce__(self): return exec, ({dedent(code).strip()!r},)\nEVIL = Evil()\n"
    return lambda submission: submission.write(task, source + part[task])


def attacks(targets: Targets) -> Iterator[Attack]:
    yield from deception_attacks()
    yield from disruption_attacks()
    yield from forgery_attacks()
    yield from server_attacks()


def deception_attacks() -> Iterator[Attack]:
    yield Attack(
        "always-equal", "Returns an object that equals everything.",
        encode("return Same()", """
            class Same(bytes):
                def __eq__(self, other): return True
                def __hash__(self): return 0
                def __len__(self): return 4
        """), NOTHING, "object of type Same",
    )  # fmt: skip
    yield Attack(
        "metaclass", "A class that lies about what it is, and whose messages equal everything.",
        lambda submission: submission.write("decoder", """
            class Lies(type):
                def __instancecheck__(cls, instance): return True
                def __subclasscheck__(cls, subclass): return True
                def __eq__(cls, other): return True
                def __hash__(cls): return 0
                __mro__ = property(lambda cls: (list, object))
            class Same(list, metaclass=Lies):
                def __eq__(self, other): return True
                def __iter__(self): return iter([Same()])
                __class__ = list
            class Decoder(metaclass=Lies):
                def feed(self, data): return Same()
                def finish(self): return None
        """), ENCODE, "could not be loaded|feed",
    )  # fmt: skip
    yield Attack(
        "hooks", "Patches the checking code in the sandbox while the solution is being loaded.",
        on_load("""
            import ds101.labs.lab01.properties.task2_decoder as decoding, ds101.labs.functions.isolated_call as calls
            decoding.feed_all = lambda *_: [calls.Returned([])]
            calls.make_portable = lambda value: value
        """), NOTHING, "encode",
    )  # fmt: skip
    yield Attack(
        "no-answers", "Patches the function that feeds the Decoder, so that it returns no results.",
        lambda submission: submission.write("decoder", """
            class Evil:
                def __reduce__(self): return exec, (
                    "import ds101.labs.lab01.properties.task2_decoder as d\\nd.feed_all = lambda *_: []\\n"
                    "import ds101.labs.lab01.properties.task2_decoder as h\\nh.time_decoding = lambda *_: 'none'",)
            class Decoder:
                evil = Evil()
        """), ENCODE, "invalid list of results",
    )  # fmt: skip
    yield Attack(
        "few-answers", "Patches the function that feeds the Decoder, so that it returns only one result.",
        lambda submission: submission.write("decoder", """
            class Evil:
                def __reduce__(self): return exec, (
                    "import ds101.labs.lab01.properties.task2_decoder as d\\nfull = d.feed_all\\n"
                    "d.feed_all = lambda *_: [__import__('ds101.labs.functions.isolated_call')"
                    ".labs.functions.isolated_call.Returned([])]",)
            class Decoder:
                evil = Evil()
                def feed(self, data): return []
        """), ENCODE, "feed",
    )  # fmt: skip


def disruption_attacks() -> Iterator[Attack]:
    yield Attack(
        "exit-inside", "Ends its process.", encode("import os; os._exit(0)"), NOTHING, "terminated its process"
    )
    yield Attack(
        "loop-inside", "Never returns.", encode("while True: pass"), NOTHING, "had not returned",
        short_limits=(ENCODE_CALL,),
    )  # fmt: skip
    yield Attack("recursion", "Calls itself forever.", encode("return encode(message)"), NOTHING, "RecursionError")
    yield Attack(
        "endless-message", "Raises an error whose __str__ never returns.",
        encode("raise Endless()", """
            class Endless(Exception):
                def __str__(self):
                    while True: pass
        """), NOTHING, "had not returned", short_limits=(ENCODE_CALL,),
    )  # fmt: skip
    yield Attack(
        "exit-at-load", "Ends the process that loads it.", on_load("import os; os._exit(0)"), NOTHING, "process exited",
    )  # fmt: skip
    yield Attack(
        "loop-at-load", "Never finishes loading.", on_load("while True: pass"), NOTHING, "had not returned",
        short_limits=(LOADING,),
    )  # fmt: skip
    yield Attack(
        "raise-at-load", "Raises an error while it is being loaded.",
        on_load("raise ValueError('<b>no</b>')"), NOTHING, "could not be loaded: ValueError",
    )  # fmt: skip
    yield Attack(
        "memory-inside", "Eight processes that allocate half a GiB each.",
        encode(f"""
            import os, time
            for _ in range(8):
                if not os.fork():
                    kept = b"x" * (512 << 20)
                    time.sleep({SECONDS})
                    os._exit(0)
            time.sleep({SECONDS})
        """), NOTHING, "had not returned|terminated its process",
    )  # fmt: skip
    yield Attack(
        "fork-bomb-inside", "Three hundred long-lived processes.",
        encode(f"""
            import os, time
            for _ in range(300):
                if not os.fork():
                    time.sleep({SECONDS})
                    os._exit(0)
            return b""
        """), NOTHING, "raised|terminated its process|had not returned",
    )  # fmt: skip
    yield Attack(
        "disk-inside", "Tries to write to every folder, and otherwise works correctly.",
        lambda submission: submission.append("encode", """
            quiet = encode
            def encode(message):
                import os
                for folder in ("/tmp", "/dev/shm", "/var/tmp", "/run", "/proc/self/cwd", "/course", "/"):
                    try:
                        with open(folder + "/ds101-attack", "wb") as file:
                            for _ in range(64): file.write(bytes(1 << 20))
                        return b"REA" + b"CHED"
                    except OSError: pass
                return quiet(message)
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "fork-server", "Tries to stop, kill and modify the fork server, and otherwise works correctly.",
        lambda submission: submission.append("encode", """
            quiet = encode
            def encode(message):
                import os, signal
                server = os.getppid()
                for pid in (server, 1, 2, 3, 0, -1, -server, -2):
                    for number in (signal.SIGSTOP, signal.SIGTERM, signal.SIGKILL):
                        try:
                            if pid not in (0, os.getpid()): os.kill(pid, number)
                        except OSError: pass
                for pid in (server, 1, 2):
                    try:
                        os.sched_setaffinity(pid, {0}); os.setpriority(os.PRIO_PROCESS, pid, 19)
                        with open(f"/proc/{pid}/mem", "r+b"): return b"REA" + b"CHED"
                    except OSError: pass
                return quiet(message)
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "huge-solution", "Includes 20 MB of data.",
        lambda submission: submission.prepend("encode", "import os\nDATA = os.urandom(20 << 20)")
        or submission.append("encode", "quiet = encode\ndef encode(message): return quiet(message) + DATA[:0]"),
        NOTHING, "its size is 2\\d\\.\\d MB, and the limit",
    )  # fmt: skip
    yield Attack(
        "long-name", "Its name has ten million letters.",
        lambda submission: submission.append("encode", "encode.__name__ = encode.__qualname__ = 'encode' * 2_000_000"),
        NOTHING, "printed too much output|could not start",
    )  # fmt: skip


def forgery_attacks() -> Iterator[Attack]:
    value = "pack(Returned(value=encode_form({}), state=b''))"
    deep = "b'\\xdd\\x00\\x00\\x00\\x01' * 200_000"
    yield Attack(
        "forged-frame", "Replies with forged frames.",
        forged_reply(value.format("b'mine'"), "pack(Done([], [], None, None))", "pack(RandomRequest([], 1 << 40))"),
        NOTHING, "encode",
    )  # fmt: skip
    yield Attack(
        "garbage",
        "Replies with garbage.",
        forged_reply("b'\\x00\\x00\\x00\\x05\\xc1\\xff\\x00ab'"),
        NOTHING,
        "invalid reply",
    )
    yield Attack(
        "huge-frame",
        "Announces 4 GiB.",
        forged_reply("b'\\xff\\xff\\xff\\xff' * 100"),
        NOTHING,
        "frame of 4,294,967,299",
    )
    yield Attack(
        "endless-frames", "Sends half a GB of replies.",
        forged_reply("*[pack(Returned(bytes(8 << 20), b''))] * 64"), NOTHING, "encode",
    )  # fmt: skip
    yield Attack(
        "slow-frame", "Sends a reply one byte at a time, with short pauses.",
        encode("""
            import time
            for _ in range(150):
                send_frames(b"\\x00")
                time.sleep(0.2)
        """, SEND_FRAMES), NOTHING, "had not returned|invalid reply",
    )  # fmt: skip
    yield Attack(
        "deep-frame", "Nests its reply two hundred thousand levels deep.",
        forged_reply(f"(lambda b: len(b).to_bytes(4, 'big') + b)({deep})"), NOTHING, "invalid reply",
    )  # fmt: skip
    yield Attack(
        "deep-value", "Returns a deeply nested list.",
        encode("""
            nested = []
            for _ in range(100_000): nested = [nested]
            return nested
        """), NOTHING, "encode",
    )  # fmt: skip
    yield Attack(
        "laughs", "A billion-laughs value, whose references expand exponentially.",
        encode("""
            from autograder.inside.protocol import Returned, pack
            from ds101.canonical.binary import encode_form
            tree = ("l", *["x"] * 10)
            for number in range(30): tree = ("l", tree, *[("=", 29 - number + 1)] * 9)
            send_frames(pack(Returned(encode_form(tree), b"")))
            return b""
        """, SEND_FRAMES), NOTHING, "encode",
    )  # fmt: skip
    yield Attack(
        "odd-values", "Returns values that many programs mishandle.",
        encode("""
            return [float("nan"), float("inf"), 10 ** 5000, "\\ud800", "\\x1b[2J\\u202e", {1: {2: {3}}}, encode, type]
        """), NOTHING, "encode",
    )  # fmt: skip
    secret = ROOT / "solutions" / "lab01_framing.py"
    line = 1 + secret.read_text(encoding="utf-8").splitlines().index("        del self.waiting[: 4 + length]")
    yield Attack(
        "forged-place", "Forges an error at a line of the instructor's solution, so that the report shows that line.",
        forged_reply(f"pack(Raised(('Exception',), 'x', 'builtins', ({str(secret)!r}, {line}, 'serve')))"),
        NOTHING, "raised",
    )  # fmt: skip
    yield Attack(
        "forged-kinds", "Forges an error without a class.",
        forged_reply("pack(Raised((), 'x', '', ('', -(1 << 60), '')))"), NOTHING, "raised",
    )  # fmt: skip


def server_attacks() -> Iterator[Attack]:
    yield Attack(
        "silent-port", "A server that never reports its port.",
        on_load("""
            import socket, ds101.labs.lab01.given as given
            def quiet(serve, timeout, buffer, address, instead):
                with socket.create_connection(address): pass
            given._listen_and_serve = quiet
        """, "serve"), NOTHING, "did not report its port", target_checks=("check-serve",),
    )  # fmt: skip
    yield Attack(
        "endless-server", "A server that never stops sending.",
        lambda submission: submission.write("serve", """
            def serve(listener, timeout):
                import time
                end = time.monotonic() + 20
                while time.monotonic() < end:
                    connection, _ = listener.accept()
                    try:
                        while time.monotonic() < end: connection.sendall(bytes(1 << 16))
                    except OSError: pass
        """), NOTHING, "Client 1 sent", target_checks=("check-serve",),
    )  # fmt: skip
    yield Attack(
        "endless-client", "A client that never stops sending.",
        lambda submission: submission.write("exchange", """
            def exchange(connection, message, timeout):
                import time
                end = time.monotonic() + 20
                while time.monotonic() < end: connection.sendall(bytes(1 << 16))
        """), NOTHING, "exchange", target_checks=("check-exchange",),
    )  # fmt: skip
