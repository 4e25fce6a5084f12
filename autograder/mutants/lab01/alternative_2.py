"""A correct solution of lab01 with a third design.

The decoder tracks how many bytes of the current header or payload are missing, and the client reads exactly that many.
The server uses asyncio.
"""

import asyncio
import socket
import time

from ds101.labs.lab01 import LIMIT, FrameTooLarge, Truncated, time_left

HEADER = 4


def encode(message: str) -> bytes:
    frame = bytearray(HEADER)
    frame += message.encode()
    size = len(frame) - HEADER
    if size > LIMIT:
        raise FrameTooLarge(size)
    frame[:HEADER] = size.to_bytes(HEADER, "big")
    return bytes(frame)


class Decoder:
    def __init__(self) -> None:
        self.in_header = True
        self.missing = HEADER
        self.read = bytearray()

    def feed(self, data: bytes) -> list[str]:
        messages, offset = [], 0
        while self.missing <= len(data) - offset:
            self.read += data[offset : offset + self.missing]
            offset += self.missing
            if self.in_header:
                self.missing = int.from_bytes(self.read, "big")
                if self.missing > LIMIT:
                    raise FrameTooLarge(self.missing)
            else:
                messages.append(self.read.decode())
                self.missing = HEADER
            self.in_header = not self.in_header
            self.read.clear()
        self.missing -= len(data) - offset
        self.read += data[offset:]
        return messages

    def finish(self) -> None:
        if self.read or not self.in_header:
            raise Truncated


def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    deadline = time.monotonic() + timeout
    waiting = encode(message)
    while waiting:
        connection.settimeout(time_left(deadline))
        waiting = waiting[connection.send(waiting) :]
    decoder = Decoder()
    while True:
        connection.settimeout(time_left(deadline))
        data = connection.recv(decoder.missing)
        if not data:
            raise Truncated
        if replies := decoder.feed(data):
            return replies[0]


def serve(listener: socket.socket, timeout: float) -> None:
    async def handle_client(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        decoder = Decoder()
        try:
            while data := await asyncio.wait_for(reader.read(5000), timeout):
                for message in decoder.feed(data):
                    writer.write(encode(message))
                    await asyncio.wait_for(writer.drain(), timeout)
            writer.close()
        except OSError, ValueError:  # TimeoutError is an OSError.
            writer.transport.abort()

    async def run_server() -> None:
        server = await asyncio.start_server(handle_client, sock=listener)
        await server.serve_forever()

    asyncio.run(run_server())
