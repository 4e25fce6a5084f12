"""The parser for a program's output, the log of its standard error, and the checks on commands and requests."""

import json
import os
import sys
from itertools import pairwise

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ds101 import Cluster, Node, Simulation, explore
from ds101.errors import Mistake
from ds101.maelstrom import Body, nodes_with_services, program
from ds101.maelstrom.body import encode_fields
from ds101.maelstrom.error_log import MAX_LOG_BYTES, OMITTED, append_to_log, describe_log
from ds101.maelstrom.executable import resolve_command
from ds101.maelstrom.protocol import MAX_DEPTH, MAX_LINE_BYTES, LineParser, ProtocolError

VALID = b'{"src": "n1", "dest": "n2", "body": {"type": "gossip"}}'
scalars = st.none() | st.booleans() | st.integers(-(10**40), 10**40) | st.floats(allow_nan=False, allow_infinity=False)
strings = st.text('a"\\\n\r\0é\u2028😀{', max_size=4)
values = st.recursive(scalars | strings, lambda inner: st.lists(inner) | st.dictionaries(strings, inner), max_leaves=4)
messages = st.fixed_dictionaries(
    {"src": strings, "dest": strings, "body": st.dictionaries(strings, values, max_size=3)}, optional={"id": scalars}
)
cuts = st.lists(st.integers(0, 200), max_size=6)


def parse(data, positions=()):
    """Return the packets in a stream that arrives in pieces, followed by the error, if any."""
    parser, results = LineParser(), []
    try:
        for start, end in pairwise([0, *sorted(positions), None]):
            for packet in parser.feed(data[start:end]):
                results.append(packet[:3])
    except ProtocolError as error:
        results.append(str(error))
    return results


@settings(max_examples=60)
@given(st.lists(messages, max_size=3), st.sampled_from(["\n", "\r\n", "\n \r\n\n"]), st.booleans(), cuts)
def test_messages_survive_any_fragmentation_and_line_ending(sent, ending, escaped, positions):
    data = "".join(json.dumps(message, ensure_ascii=escaped) + ending for message in sent).encode()
    expected = [(message["src"], message["dest"], message["body"]) for message in sent]
    assert repr(parse(data, positions)) == repr(expected)  # Unlike ==, this tells 1 from 1.0 and True.


@settings(max_examples=150)
@given(st.integers(0, len(VALID)), st.integers(0, 8), st.binary(max_size=3), cuts)
def test_a_damaged_line_is_accepted_exactly_if_it_is_still_a_message(start, length, inserted, positions):
    line = VALID[:start] + inserted.replace(b"\n", b"") + VALID[start + length :]
    try:
        message = json.loads(line.decode())
        expected = (message["src"], message["dest"], message["body"])
    except ValueError, KeyError:
        expected = ()
    first, second = parse(VALID + b"\n" + line + b"\n", positions)
    assert first == ("n1", "n2", {"type": "gossip"})
    assert second == expected if tuple(map(type, expected)) == (str, str, dict) else "The line was: " in second


def nested(depth):
    return b'{"src": "n1", "dest": "n2", "body": {"x": %b}}' % (b"[" * (depth - 2) + b"]" * (depth - 2))


INVALID_LINES = {
    "logs to standard error": b"starting up",
    "not a JSON object": b"42",
    "pretty-printing": b"{",
    "two messages on one line": VALID + VALID,
    "not valid UTF-8": VALID.replace(b"gossip", b"caf\xe9"),
    "byte order mark": b"\xef\xbb\xbf" + VALID,
    "JSON library": b"{'src': 'n1'}",
    "not valid JSON": VALID.replace(b'"gossip"', b"9" * 5000),
    'without "dest"': VALID.replace(b"dest", b"dst"),
    'without "body"': b'{"src": "n1", "dest": "n2"}',
    '"src" is not a string': VALID.replace(b'"n1"', b"null"),
    "levels deep": nested(MAX_DEPTH + 1),
    "flatter value": nested(200_000),
}


@pytest.mark.parametrize("explanation", INVALID_LINES)
def test_an_invalid_line_is_explained_and_quoted_briefly(explanation):
    [error] = parse(INVALID_LINES[explanation] + b"\n")
    assert explanation in error
    assert "The line was: " in error
    assert len(error) < 600


def test_a_line_may_reach_the_limits_but_not_exceed_them():
    longest = VALID.ljust(MAX_LINE_BYTES)
    assert [packet[0] for packet in parse(longest + b"\n" + nested(MAX_DEPTH) + b"\n")] == ["n1", "n1"]
    for ending in (b" ", b" \n"):
        assert "more than 8 MiB" in parse(longest + ending)[0]


def test_a_log_keeps_its_end_within_the_limit(tmp_path):
    path = tmp_path / "n1.log"
    for number in range(80):
        append_to_log(path, b"x" * 65_000 + b"\n\x1b[2Jchunk %d\n" % number)
        assert path.stat().st_size <= MAX_LOG_BYTES
    assert path.read_bytes().startswith(OMITTED)
    assert describe_log(path).endswith("\\x1b[2Jchunk 79")
    assert len(describe_log(path)) < 2_000


@pytest.mark.needs("posix")
@pytest.mark.parametrize(
    ("content", "mode", "explanation"),
    [
        (b"#!/bin/sh\n", 0o644, "chmod"),
        (b"#!/bin/sh\r\n", 0o755, "CRLF"),
        (b"#!/no/such/ruby\n", 0o755, "interpreter '/no/such/ruby'"),
        (b"#!/usr/bin/env no-such-ruby\n", 0o755, "interpreter 'no-such-ruby'"),
        (b"print(1)\n", 0o755, "does not name its interpreter"),
    ],
)
def test_a_file_that_cannot_run_is_explained(tmp_path, content, mode, explanation):
    path = tmp_path / "node"
    path.write_bytes(content)
    path.chmod(mode)
    with pytest.raises(Mistake, match=explanation):
        program(path)


@pytest.mark.needs("posix")
def test_a_relative_path_is_resolved_at_once(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "my node").write_text("#!/bin/sh\n", encoding="utf-8")
    (tmp_path / "my node").chmod(0o755)
    assert resolve_command("my node") == (os.path.abspath("my node"),)
    assert os.path.isabs(resolve_command(["sh", "my node"])[0])


@pytest.mark.parametrize(
    ("command", "explanation"),
    [("./missing", "does not exist"), ("python node.py", "arguments"), (".", "folder"), ([], "not a command")],
)
def test_an_invalid_command_is_explained(command, explanation):
    with pytest.raises(Mistake, match=explanation):
        program(command)


@pytest.mark.parametrize(
    "body", [Body("x", msg_id=1), Body("x", value=float("nan")), Body("x", value={1}), Body("x", value="\ud800"), {}]
)
def test_a_request_that_json_would_change_is_refused(body):
    with pytest.raises(Mistake):
        encode_fields(body)


def test_only_a_cluster_of_programs_can_run_a_program():
    class Ordinary(Node):
        pass

    node_class = program(sys.executable)
    for runtime in (Simulation, explore):
        with pytest.raises(Mistake, match="external program with its own clock"):
            runtime(nodes_with_services(node_class, 1))
    with pytest.raises(Mistake, match="separate clusters"):
        Cluster({"n1": Ordinary, "n2": node_class})
    with pytest.raises(Mistake, match="not a valid node name"):
        Cluster({"lin-kv": Ordinary})
