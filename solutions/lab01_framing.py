# %% [markdown]
# ## The story
#
# Mara's pager goes off at three in the morning. The robots in warehouse 2 are still moving, although an operator sent
# them a `stop` command. The controller's log shows that the command did arrive, first as `st` and then as `op`. The
# controller recognized neither word and discarded both.
#
# On Mara's laptop, every message had always arrived in one piece. In the warehouse, where a hundred robots share a busy
# network, about one in a thousand does not.
#
# TCP kept every guarantee that it makes. *Which guarantee did the controller rely on that TCP never made?*

# %%
from ds101.labs.lab01 import two_readers

two_readers()

# %% [markdown]
# ## Primer: TCP has no message boundaries
#
# The picture shows the same 14 bytes four times. The sender wrote two messages, `stop` and `go`, each preceded by its
# length (shaded). They arrived in three pieces, and the first piece ends in the middle of `stop`. The buggy reader
# treats each piece as a message. The correct reader saves the bytes until it has a whole message. You will write that
# reader, and then build a client and a server on it. Your client and your server run as operating-system processes
# that communicate over TCP sockets, and the experiment at the end prints the server's process ID (PID) and port.
#
# A TCP connection carries a **byte stream** in each direction. TCP guarantees that the bytes arrive in order, without
# gaps or duplicates, for as long as the connection lasts. It does not preserve the boundaries between writes. The data
# from one `sendall` call may reach the other program in one `recv` call, in five, or together with the previous write,
# because the sender splits data into packets and the receiver's operating system joins whatever has arrived. On an open
# connection, `recv(n)` returns *at least one and at most n* bytes.
#
# An application that wants messages must therefore mark where each one ends. This is called **framing**. Some protocols
# end each message with a delimiter, such as a newline, which must then be escaped or forbidden inside the message.
# Others, including those of HTTP/2, Kafka and PostgreSQL, send the length before the data. This lab uses a length
# prefix:
#
# > A **frame** consists of a 4-byte *header*, which holds a length, followed by that many bytes of *payload*.
#
# The payload is text encoded in UTF-8, and it may be empty. The length is an unsigned integer in **big-endian** order,
# which means that its most significant byte comes first.
#
# ### A worked example
#
# The message `hö` has two characters. In UTF-8, `h` takes one byte and `ö` takes two, so the payload is three bytes
# long. Here is the frame in hexadecimal:
#
# | Header | Payload |
# |---|---|
# | `00 00 00 03` | `68 c3 b6` |
#
# ### System model
#
# The client and the server are real processes on one machine, connected by TCP. Bytes arrive unchanged and in order,
# but the stream may be split or joined at any point, delayed, or cut off. The program at the other end of a connection,
# which is called the peer, may crash at any moment, stop reading or writing, or send arbitrary bytes.

# %% [markdown]
# ## The API
#
# Task 1 uses these names, and the later tasks introduce the others:
#
# | Name | Description |
# |---|---|
# | `LIMIT` | The maximum size of a payload: `2**20` bytes, or 1 MiB. |
# | `FrameTooLarge` | The exception for a message or a header whose length exceeds `LIMIT`. |
# | `check("lab01", ...)` | Shows which steps of a task work, runs the graded checks, and explains any failure. |
#
# The checks run your code in separate processes with a time limit, so an infinite loop cannot hang your notebook. They
# do not measure memory use. This lab has no nodes, so
# [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the introductory lab (lab00) do
# not restrict your code.

# %%
import socket
import time

from ds101.labs import NotYet, check
from ds101.labs.lab01 import LIMIT, FrameTooLarge, Truncated, running, time_left
from ds101.proxy import Proxy

# %% [markdown]
# ## Task 1 · Encode a message
#
# Write `encode`, which turns a message into a frame.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of encode -->
#
# <details><summary>Exact rules</summary>
#
# - A payload of exactly `LIMIT` bytes is allowed, and so is the empty message.
# - Every character counts, including whitespace and control characters.
# </details>


# %% nbgrader={"grade": false, "grade_id": "encode", "locked": false, "schema_version": 3, "solution": true, "task": false}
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


# %% nbgrader={"grade": true, "grade_id": "check-encode", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A `str` is a sequence of characters, and `message.encode()` is a sequence of bytes. Which of the two does the header
# count?
# </details>
# <details><summary>Hint 2</summary>
#
# Python can convert an integer to bytes for you. See `help(int.to_bytes)`.
# </details>
# <details><summary>Hint 3</summary>
#
# Encode the message first, compare the length of the payload with `LIMIT`, and then join the header and the payload
# with `+`.
# </details>

# %% [markdown]
# ## Task 2 · Decode a byte stream
#
# Suppose that the seven bytes of the worked example's frame for `hö` arrive in three pieces. A decoder appends each
# piece to a buffer and then checks whether the buffer starts with a complete frame:
#
# | Piece | Buffer | Result |
# |---|---|---|
# | `00 00` | `00 00` | No message yet. The header is incomplete. |
# | `00 03 68` | `00 00 00 03 68` | No message yet. Only 1 of the 3 payload bytes has arrived. |
# | `c3 b6` | `00 00 00 03 68 c3 b6` | The frame is complete, and the decoder returns `hö`. |
#
# If the last piece had been longer, the extra bytes would have belonged to the next frame, and the decoder would have
# had to keep them. A single piece can finish one frame, contain three more, and start a fifth.
#
# A decoder must also detect two kinds of trouble with the peer:
#
# - *The peer sends a bad length.* The header `ff ff ff ff` announces about 4 GiB. A receiver that trusts it may run out
#   of memory, so our protocol has a maximum payload size, `LIMIT`. The header alone is enough to detect a violation.
# - *The peer exits or crashes.* Its stream ends. Between frames, that is a normal way to finish. In the middle of a
#   frame, it means that a message was lost, which you report by raising `Truncated`.
#
# Both `Truncated` and `FrameTooLarge` are subclasses of `FramingError`, which is a `ValueError`.
#
# ### What to write
#
# Write `Decoder`. It takes pieces of a byte stream and returns messages. Because it never touches a socket, you can
# test it in a cell by feeding it one piece at a time, which is also what the check does.
#
# The graded checks also require linear time, which the steps do not test. Keep your buffer in a `bytearray`, so that
# you do not copy all of it for each piece or each message.
#
# <!-- steps of Decoder -->
#
# <details><summary>Exact rules</summary>
#
# - Return every message once and in order, from the call to `feed` that supplies the frame's last byte, no matter how the
#   stream is split.
# - Reject a length above `LIMIT` as soon as the header is complete, and reject a payload that is not valid UTF-8.
# - In `finish`, report a stream that ended in the middle of a header or a payload.
# - Run in linear time, both for a large frame in many small pieces and for many small frames in one piece.
#
# A piece is never empty, and a program may use several decoders at once. A decoder is not used again after it has raised
# an error.
# </details>


# %% nbgrader={"grade": false, "grade_id": "decoder", "locked": false, "schema_version": 3, "solution": true, "task": false}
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


# %% nbgrader={"grade": true, "grade_id": "check-decoder", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Repeat this task's example on paper for two frames that arrive as `00 00 00 01 61 00` and `00 00 01 62`. What must you
# remember between the two pieces?
# </details>
# <details><summary>Hint 2</summary>
#
# Keep all unused bytes in a buffer. After each piece, take complete frames off the front of the buffer in a loop, and
# stop when what remains is incomplete.
# </details>
# <details><summary>Hint 3</summary>
#
# A `bytearray` can grow at the end (`+=`) and shrink at the front (`del buffer[:n]`) without being copied every time.
# With fewer than 4 bytes, you have no header yet. With fewer than `4 + length`, you have no message yet. `finish` only
# needs to know whether the buffer is empty.
# </details>

# %% [markdown]
# ## Task 3 · Write a client with a deadline
#
# When the peer exits or crashes, `recv` returns `b""`, or raises an `OSError` if the connection was reset. Two other
# kinds of trouble give you no such sign:
#
# - *The peer goes silent.* It may be slow, its machine may have lost power, or the network may be partitioned, and you
#   cannot tell which. All you can do is stop waiting after a while. A socket's timeout limits a single call, so a peer
#   that sends one byte just before each timeout can keep you waiting for hours. To limit a whole operation, you need a
#   **deadline**: one fixed point in time that all of its calls share.
# - *The peer stops reading.* Your data fills the buffers between the two programs, and TCP's flow control then makes
#   `sendall` block. Sending needs a time limit too.
#
# You will need these methods from Python's `socket` module, and the lab's function `time_left`:
#
# | Name | Description |
# |---|---|
# | `connection.recv(n)` | Waits for data and returns 1 to `n` bytes, or `b""` at the end of the stream. |
# | `connection.send(data)` | Sends a prefix of `data` and returns its length. Under `check` and in the experiment, it sends at most 16 KiB on every operating system. |
# | `connection.sendall(data)` | Returns when the operating system has accepted all of `data`. The socket's timeout applies to the whole call, however much progress it makes. |
# | `connection.settimeout(s)` | Makes each later call raise `TimeoutError`, which is an `OSError`, if it waits longer than `s` seconds. |
# | `time_left(deadline)` | Returns the seconds until `deadline`, which is a value of `time.monotonic()`. Raises `TimeoutError` if the deadline has passed. |
#
# ### What to write
#
# Write `exchange`, which sends one message and returns the reply. This is the core of a remote procedure call.
#
# The `timeout` covers the whole exchange, including the time that it takes to send. This task and the next one use your
# `encode` and `Decoder`, so write those first.
#
# <!-- steps of exchange -->
#
# <details><summary>Exact rules</summary>
#
# - Raise `TimeoutError` when the time is up, and not before. The checks use timeouts of up to a few seconds for this.
# - The message may be as long as `LIMIT`, and the peer may be slow to read it.
# - If the peer closes the connection before the reply is complete, raise `Truncated`. If it resets the connection, you
#   may let the socket's `OSError` propagate instead.
# - Leave the connection open for another exchange. Set the socket's timeout yourself, because it may have any value when
#   `exchange` is called.
#
# A solution that imports or copies the checks' own encoder or decoder earns no points.
# </details>


# %% nbgrader={"grade": false, "grade_id": "exchange", "locked": false, "schema_version": 3, "solution": true, "task": false}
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


# %% nbgrader={"grade": true, "grade_id": "check-exchange", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Which of your socket calls can block? For each one, decide how long it may wait.
# </details>
# <details><summary>Hint 2</summary>
#
# Compute the deadline once, at the start: `deadline = time.monotonic() + timeout`. Before each blocking call, set the
# socket's timeout to the time that remains.
# </details>
# <details><summary>Hint 3</summary>
#
# Set the socket's timeout, and send the frame with `sendall`. Then loop: call `settimeout(time_left(deadline))`, call
# `recv`, check for the end of the stream (`b""`), and feed the decoder. Return the first message that the decoder
# produces.
# </details>

# %% [markdown]
# ## Task 4 · Write a server that survives bad clients
#
# Write `serve`, an **echo server**, which sends every message back to the client that sent it. It receives a socket
# that is already listening, and it never returns. You may serve one client at a time. If a client fails or keeps you
# waiting for `timeout` seconds, close its connection and continue with the next one.
#
# | Name | Description |
# |---|---|
# | `listener.accept()` | Waits for a client and returns `(connection, address)`. |
# | `running(serve, timeout)` | Runs your server in a separate process: `with running(serve) as address:` |
#
# <!-- steps of serve -->
#
# <details><summary>Exact rules</summary>
#
# - Never return, even if no client connects for a long time.
# - Send every message back to the client that sent it, in order, until that client closes the connection.
# - If a client crashes, announces a length above `LIMIT`, or sends invalid UTF-8, close its connection and continue
#   with the next client.
# - Do the same if a client keeps you waiting for `timeout` seconds, either by sending nothing or by not reading its
#   echoes.
#
# Unlike in Task 3, `timeout` here limits each call to `recv` or `sendall`. A client that keeps sending may stay connected
# for as long as it likes, even in the middle of a frame.
# </details>


# %% nbgrader={"grade": false, "grade_id": "serve", "locked": false, "schema_version": 3, "solution": true, "task": false}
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
            except OSError, ValueError:
                pass  # One client's failure must not stop the server.


def echo(connection, timeout):
    """Serve one client until it closes the connection."""
    connection.settimeout(timeout)
    decoder = Decoder()
    while data := connection.recv(65536):
        for message in decoder.feed(data):
            connection.sendall(encode(message))
    ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-serve", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Your `Decoder` and `encode` do most of the work. Which of your objects belong to one connection, and which to the
# whole server?
# </details>
# <details><summary>Hint 2</summary>
#
# A connection does not inherit the listener's timeout, so set it on each connection. Then ask which of your lines can
# raise an exception because of something that a client did.
# </details>
# <details><summary>Hint 3</summary>
#
# Use an outer loop that accepts connections and an inner loop that reads until `b""`. Give each connection a new
# `Decoder`, and put a `try` around everything that you do for one client. Framing and UTF-8 errors are subclasses of
# `ValueError`, and socket errors are subclasses of `OSError`.
# </details>

# %% [markdown]
# ## Experiment: split the stream
#
# This experiment runs your server and a proxy as real processes. The proxy sits between your client and your server,
# and it forwards the stream in pieces of at most `SLICE` bytes.
#
# | Name | Description |
# |---|---|
# | `Proxy(address)` | Forwards connections from `proxy.address` to the server. `proxy.link(slice=1)` splits the stream into 1-byte pieces. |
#
# **Predict.** Your client sends `naïve café`. With `SLICE = 1`, how many pieces will the proxy forward to the server?
# Will the reply be affected? Run the cell, and then try 3, 14 and 1000.

# %% tags=["raises-exception"]
SLICE = 1

with running(serve, verbose=True) as address, Proxy(address) as proxy:
    host, port = proxy.address
    print(f"proxy  PID {proxy.process.pid}  {host}:{port}")
    proxy.link(slice=SLICE)
    with socket.create_connection(proxy.address) as connection:
        print("Reply:", exchange(connection, "naïve café", timeout=2.0))
    print("Client to server:", proxy.log.up)
    print("Server to client:", proxy.log.down)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# The last two lines show what the proxy received and, after the arrow, what it forwarded. The message has 10
# characters, but `ï` and `é` take two bytes each, so the payload has 12 bytes and the frame has 16. With `SLICE = 1`,
# the proxy forwards 16 pieces in each direction. Slices of 3, 14 and 1000 bytes give 6 pieces, 2 pieces and 1 piece,
# provided that your code writes each frame with a single call. The reply is always the same, because the decoder
# reassembles the frame before it decodes the text, even when a split falls in the middle of a character.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. A slow attacker.** A client sends a long frame one byte at a time, and it waits for 90% of your server's
# `timeout` before each byte. What happens to the other clients in the meantime? Name one change that would help, and
# explain what it costs.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-patience", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# A server that handles one client at a time serves no other client during the attack, because each byte arrives just
# before the timeout. A deadline for each whole message, as in `exchange`, limits how long one frame can hold the
# server, but it also disconnects honest clients on slow links. A thread or coroutine per client lets the other clients
# through, but each connection uses memory and a file descriptor, which the attacker can exhaust by opening many
# connections.

# %% [markdown]
# **2. No reply.** Suppose that `exchange` raises `TimeoutError`. Did the server process the message? Describe two runs
# that look identical to the client, and explain what could go wrong if the client simply sends the message again.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-silence", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The client cannot know. In one run, the request never reached the server, so nothing happened. In the other, the
# server processed the request, and the reply was lost or delayed. Sending the message again is harmless for an echo
# server. If the message had been "transfer 10 euros", a retry in the second run would transfer the money twice.

# %% [markdown]
# **3. The size limit.** Both sides know `LIMIT`. Why must the receiver check it, even though every correct sender
# already does? How could an application send 5 MiB without raising `LIMIT`?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-limit", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The receiver cannot assume that the sender is correct. The header may come from an attacker or from another version of
# the program, or a bug may cause payload bytes to be read as a header. An unchecked length would let the peer decide
# how much memory the receiver uses. To send 5 MiB, the application can split the data into several messages that each
# fit the limit, flag the last one, and reassemble them above the framing layer. With an identifier on each chunk, small
# messages can also be sent in between.

# %% [markdown]
# ## Summary
#
# - TCP delivers an ordered byte stream. It does not preserve message boundaries, so the application needs framing.
# - With a length prefix and a buffer, a decoder can recover every frame, however the stream was split or joined.
# - A length that comes from the network is untrusted input. Check it against a limit before you act on it.
# - A timeout limits one blocking call, and a deadline limits a whole operation. When either expires, you still do not
#   know whether the peer processed your message.
# - A server must confine each client's failure to that client's connection.
#
# ## Sources
#
# - W. Eddy (editor), *Transmission Control Protocol (TCP)*, RFC 9293, 2022. Section 2.2 describes TCP's "reliable,
#   in-order, byte-stream service."
# - J. H. Saltzer, D. P. Reed and D. D. Clark, "End-to-End Arguments in System Design," *ACM Transactions on Computer
#   Systems* 2(4), 1984. Explains why a reliable transport does not relieve the application of its own checks.
