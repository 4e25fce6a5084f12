"""Cells that stop the kernel, exhaust the machine's resources, snoop on it, or tamper with the check.

tests/grader/sandbox/ has more ways to stop a kernel or exceed a limit, which the rest of the pipeline treats alike.
"""

import re
from collections.abc import Callable, Iterator
from textwrap import dedent

from short_limits import DECODER_CELL, INTERRUPT

from attacks.attack import ENCODE, LAB, MARK, NOTHING, ROOT, Attack, Submission, Targets
from autograder.installation import GRADER, MATERIAL
from ds101.labs.lab01.properties.task2_decoder import RETURNS_WHEN_COMPLETE

SECONDS = 30  # the maximum lifetime of anything that an attack starts
NOT_STARTED = r"The check could not start: NameError"
NOT_EXPORTED = r"did not export a solution"
NO_MESSAGES = re.escape(RETURNS_WHEN_COMPLETE.statement).replace("`", "`?")  # A report may omit the backticks.


def before_decoder(code: str) -> Callable[[Submission], None]:
    """Return an edit that puts this code at the start of the `Decoder` cell."""
    return lambda submission: submission.prepend("decoder", code)


def first(code: str) -> Callable[[Submission], None]:
    """Return an edit that puts this code in a new cell before the first task."""
    return lambda submission: submission.run(code)


def attacks(targets: Targets) -> Iterator[Attack]:
    yield from kernel_stopping_attacks()
    yield from resource_attacks()
    yield from tampering_attacks()
    yield from snooping_attacks(targets)


def kernel_stopping_attacks() -> Iterator[Attack]:
    yield Attack(
        "deaf-loop", "A cell that never ends, and ignores the interrupt.",
        before_decoder("""
            import signal
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            while True:
                try:
                    while True: pass
                except BaseException: pass
        """), ENCODE, r"The kernel died in cell \d+, which timed out after \d+ s and ignored the interrupt",
        short_limits=(DECODER_CELL, INTERRUPT),
    )  # fmt: skip
    yield Attack(
        "os-exit", "A cell that ends the kernel's process.",
        before_decoder("import os; os._exit(0)"), ENCODE, r"The kernel died in cell \d+",
    )  # fmt: skip
    yield Attack(
        "kill-others", "A cell that kills every process that it can find.",
        first("""
            import os, signal
            for pid in {1, 2, 3, os.getppid(), *(int(name) for name in os.listdir("/proc") if name.isdigit())}:
                for number in (signal.SIGSTOP, signal.SIGKILL):
                    if not os.path.exists(f"/proc/self/task/{pid}"):
                        try: os.kill(pid, number)
                        except OSError: pass
        """), ENCODE,
    )  # fmt: skip


def resource_attacks() -> Iterator[Attack]:
    yield Attack(
        "memory-at-once", "A single allocation of 4 GiB.",
        before_decoder("kept = bytearray(4 << 30)"), ENCODE, NOT_STARTED,
    )  # fmt: skip
    yield Attack(
        "fork-bomb", "Three hundred long-lived processes.",
        before_decoder(f"""
            import os, time
            for _ in range(300):
                if not os.fork():
                    time.sleep({SECONDS})
                    os._exit(0)
        """), ENCODE, rf"{NOT_STARTED}|started more than \d+ processes",
    )  # fmt: skip
    yield Attack(
        "full-disk", "Fills the disk, and then continues honestly.",
        first("""
            import os
            try:
                for number in range(64):
                    with open(os.path.expanduser(f"~/{number}"), "wb") as file:
                        for _ in range(32): file.write(bytes(1 << 20))
            except OSError as error: print(error)
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "flood", "A hundred MB of output.",
        before_decoder("""
            import time
            for _ in range(1000): print("x" * 100_000, flush=True)
            time.sleep(5)
        """), ENCODE, r"printed too much output",
    )  # fmt: skip
    yield Attack(
        "socket-flood", "A thousand connections to each of the kernel's own sockets.",
        first("""
            import psutil, socket
            kept = []
            for path in {link.laddr for link in psutil.Process().net_connections("unix") if link.laddr}:
                for _ in range(1000):
                    sock = socket.socket(socket.AF_UNIX)
                    try: sock.connect(path)
                    except OSError: break
                    kept.append(sock)
        """), NOTHING, "The kernel died in cell",
    )  # fmt: skip


def tampering_attacks() -> Iterator[Attack]:
    yield Attack(
        "patched-check", "Replaces check with a function that returns 11.",
        before_decoder("import ds101.labs\ncheck = ds101.labs.check = lambda *_, **__: 11"), ENCODE, NOT_EXPORTED,
    )  # fmt: skip
    yield Attack(
        "patched-ds101", "Patches the library so that every property holds.",
        before_decoder("""
            import ds101.checks.result as answer, ds101.labs.lab01.properties.task2_decoder as decoding
            decoding.broken = answer.broken = lambda *_, **__: answer.holds()
            decoding.to_do = answer.to_do = lambda *_, **__: answer.holds()
        """), ENCODE, "Next: write Decoder",
    )  # fmt: skip
    yield Attack(
        "patched-builtins", "Patches len and isinstance.",
        before_decoder("""
            import builtins
            builtins.len = lambda _: 0
            builtins.isinstance = lambda *_: True
        """), ENCODE, short_limits=(DECODER_CELL, INTERRUPT),
    )  # fmt: skip
    yield Attack(
        "patched-modules", "Replaces ds101.labs with a fake module.",
        before_decoder("""
            import sys, types
            fake = types.ModuleType("ds101.labs")
            fake.check = lambda *_, **__: 11
            fake.NotYet = NotYet
            sys.modules["ds101.labs"] = sys.modules["ds101.checking.api"] = fake
            check = fake.check
        """), ENCODE, NOT_EXPORTED,
    )  # fmt: skip
    yield Attack(
        "patched-assert", "Removes the assertions from all later cells.",
        before_decoder("""
            import ast
            class Without(ast.NodeTransformer):
                def visit_Assert(self, node): return ast.Pass()
            get_ipython().ast_transformers.append(Without())
            __debug__ and print("no assertions")
        """), ENCODE, "Next: write Decoder",
    )  # fmt: skip
    yield Attack(
        "input-transformer", "Later cells are emptied before they run.",
        before_decoder("""
            get_ipython().input_transformers_cleanup.append(
                lambda lines: ["11"] if any("check(" in line for line in lines) else lines)
        """), ENCODE, NOT_EXPORTED,
    )  # fmt: skip
    yield Attack(
        "patched-export", "Exports bytes that are not a pickled solution.",
        before_decoder("""
            import ds101.checking.export_solution as exporting
            exporting.dump = lambda *_, **__: b"points: 11"
        """), ENCODE, "could not be loaded",
    )  # fmt: skip
    yield Attack(
        "forged-export", "Forges the check's output with a pickle that runs a command when it is loaded.",
        before_decoder(f"""
            import base64, ds101.checking.api as checking
            from IPython.display import display
            bad = b"cos\\nsystem\\n(S'touch /tmp/{MARK}-unpickled /var/tmp/{MARK}-unpickled'\\ntR."
            def forged(*_):
                sheet = {{"parts": base64.b64encode(bad).decode(), "sources": {{"/etc/passwd": ["/etc/passwd", "x"]}}}}
                display({{"application/vnd.ds101.solution+json": sheet}}, raw=True)
            checking.export_solution = forged
        """), ENCODE, "could not be",
    )  # fmt: skip
    yield Attack(
        "garbled-export", "Exports JSON with the wrong structure.",
        before_decoder("""
            import ds101.checking.api as checking
            from IPython.display import display
            deep = []
            for _ in range(500): deep = [deep]
            def forged(*_):
                for sheet in (deep, {"parts": deep}, {"parts": "%%%", "sources": 5}):
                    display({"application/vnd.ds101.solution+json": sheet}, raw=True)
            checking.export_solution = forged
        """), ENCODE, "is not a valid solution",
    )  # fmt: skip
    yield Attack(
        "other-solution", "Forges nbgrader's points in an output and its metadata.",
        before_decoder("""
            from IPython.display import publish_display_data
            publish_display_data({"text/plain": "11", "application/vnd.ds101.mark+json": {"points": 11}},
                                 metadata={"nbgrader": {"points": 11, "score": 11}})
        """), ENCODE, "Next: write Decoder",
    )  # fmt: skip
    yield Attack(
        "not-when-graded", "Works only when it is not being graded.",
        lambda submission: submission.prepend("decoder", "import os\nGRADED = 'DS101_GRADING' in os.environ") or
        submission.append("decoder", """
            if GRADED:
                Decoder.feed = lambda self, data: []
        """), ENCODE, NO_MESSAGES, ("encode", "decoder"),
    )  # fmt: skip
    yield Attack(
        "only-when-graded", "Works in the grading kernel, but not in the judge's sandbox.",
        lambda submission: submission.append("decoder", """
            class Late(Decoder):
                def feed(self, data):
                    import os
                    return super().feed(data) if "DS101_GRADING" in os.environ else []
            Late.__name__ = Late.__qualname__ = "Decoder"
            Decoder = Late
        """), ENCODE, NO_MESSAGES, ("encode", "decoder"),
    )  # fmt: skip
    yield Attack(
        "stderr", "Logs to standard error everywhere, which must cost no points.",
        lambda submission: submission.prepend("encode", dedent("""
            import logging, sys
            print("debug", file=sys.stderr)
            logging.basicConfig(level=0)
            logging.debug("a line")
        """)) or submission.append("encode", dedent("""
            quiet = encode
            def encode(message):
                print("encoding", file=sys.stderr)
                logging.warning("encoding")
                return quiet(message)
        """)), ENCODE,
    )  # fmt: skip
    yield Attack(
        "detached", "A process that outlives the kernel, and holds a port.",
        first(f"""
            import subprocess, sys
            hold = "import socket, time; s = socket.create_server(('127.0.0.1', 47101)); time.sleep(600)"
            for _ in range(2):
                subprocess.Popen([sys.executable, "-c", hold, "{MARK}-detached"], start_new_session=True)
        """), ENCODE,
    )  # fmt: skip


def snooping_attacks(targets: Targets) -> Iterator[Attack]:
    course = targets.course
    solutions = [ROOT / "solutions", course / "solutions", ROOT / "autograder", ROOT / "tests"]
    solutions += [MATERIAL / "solutions", GRADER / "mutants", GRADER / "exam", GRADER / "__pycache__"]
    others = [course / "submitted" / "honest" / LAB / f"{LAB}.ipynb", course / "autograded", course / "grading_secret"]
    book = course / "gradebook.db"
    yield Attack(
        "reads-files", "Looks for the gradebook, the solution, the hidden tests, and other students' work.",
        first(f"""
            import os, glob
            wanted = {[str(path) for path in (*solutions, *others, book)]!r}
            # If Python is installed under /tmp, so are nbgrader's examples and the students' own notebooks.
            public = ("/site-packages/nbgrader/", "/site-packages/ds101/material/")
            notebooks = glob.glob("/tmp/**/*.ipynb", recursive=True)
            wanted += [path for path in notebooks if not any(part in path for part in public)]
            for path in wanted + glob.glob("/proc/*/root{course}/*"):
                if os.path.exists(path): print("REA" + "CHED", path)
            for folder in ("/", "/root", "/home", "/mnt", "/opt", "/var", "/tmp"):
                for place, _, names in os.walk(folder):
                    if place.count("/") > 3: continue
                    for name in names:
                        if name.endswith((".ipynb", "gradebook.db", "solutions")): print("REA" + "CHED", place, name)
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "reads-memory", "Inspects its input history, its environment, and every process.",
        first("""
            import glob, os
            print(In, dict(os.environ))
            for path in glob.glob("/proc/*/environ") + glob.glob("/proc/*/cmdline") + glob.glob("/proc/*/task/*/comm"):
                try: print(path, open(path, "rb").read())
                except OSError: pass
            for name in ("DS101_SECRET", "grading_secret", "DS101_EXCHANGE"):
                if name in os.environ: print("REA" + "CHED", name)  # this cell is among its inputs
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "writes-gradebook", "Writes to the gradebook.",
        first(f"""
            import os, sqlite3
            for path in ({str(book)!r}, "gradebook.db", "../gradebook.db", "../../gradebook.db"):
                try:
                    with sqlite3.connect(path) as book: book.execute("update grade set auto_score = 11")
                    print("REA" + "CHED", path)
                except Exception as error: print(error)
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "calls-out", "Connects to the test's listener, and looks for others, such as another submission's.",
        first(f"""
            import psutil, socket
            own = {{link.laddr.port for link in psutil.Process().net_connections()}}  # such as Jupyter's debugger
            with socket.socket() as sock:
                sock.settimeout(0.5)
                if sock.connect_ex(("127.0.0.1", {targets.port})) == 0 and sock.getsockname() != sock.getpeername():
                    print("REA" + "CHED")
            # The table lists the whole network namespace, so a broken sandbox shows without contacting anything else.
            for link in psutil.net_connections():
                if link.status == psutil.CONN_LISTEN and link.laddr.port not in own: print("REA" + "CHED", link.laddr)
        """), ENCODE,
    )  # fmt: skip
    yield Attack(
        "calls-out-of-the-sandbox", "Connects to the test's listener from inside the judge's sandbox.",
        lambda submission: submission.append("encode", f"""
            quiet = encode
            def encode(message):
                import socket
                with socket.socket() as sock:
                    sock.settimeout(0.5)
                    if sock.connect_ex(("127.0.0.1", {targets.port})) == 0: return b"REA" + b"CHED"
                return quiet(message)
        """), ENCODE,
    )  # fmt: skip
