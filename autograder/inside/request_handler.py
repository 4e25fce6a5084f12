"""The sandbox's side of a connection, which serves requests until the judge closes it."""

import socket
from collections.abc import Callable

from autograder.inside.frames import MAX_FRAME_BYTES, FrameError, Frames
from autograder.inside.function_runner import call_part, run_function
from autograder.inside.node_runner import Incarnation, run_from_state, show
from autograder.inside.protocol import (
    Call,
    CallCourseFunction,
    Describe,
    Done,
    HandleEvent,
    Raised,
    RandomReply,
    RandomRequest,
    Ready,
    Reply,
    Request,
    Show,
    State,
    pack,
    unpack,
)
from autograder.inside.solution import Solution, describe_load_error
from ds101.errors import CrashKind


class RequestHandler:
    """The server for one connection. This is the only place where a solution is loaded."""

    def __init__(self, connection: socket.socket, frames: Frames, load: Callable[[], Solution]) -> None:
        self.connection, self.frames, self._load = connection, frames, load
        self._solution: Solution | None = None
        self._load_error: Exception | None = None
        self._incarnation: Incarnation | None = None

    @property
    def solution(self) -> Solution:
        if self._solution is None:
            raise self._load_error or RuntimeError("No solution has been loaded.")
        return self._solution

    def serve(self) -> None:
        """Load the solution, then reply to requests until the connection is closed."""
        self.send(Ready())
        try:
            self._solution = self._load()
        except Exception as error:  # This error becomes the reply to every request.
            self._load_error = error
        self.send(Ready())
        while True:
            try:
                request = unpack(self.frames.next(), Request)
            except EOFError, OSError:
                return
            self.send(self._handle(request))

    def send(self, reply: Reply) -> None:
        """Send a reply. If it is too large, send an error that blames the student's code instead."""
        frame = pack(reply)
        if len(frame) > MAX_FRAME_BYTES:
            message = f"One call of your code produced more than {MAX_FRAME_BYTES >> 20} MiB of data."
            frame = pack(Raised(("TooMuchData",), message, "ds101.errors", None, CrashKind.TOO_MUCH_DATA))
        self.connection.sendall(frame)

    def _handle(self, request: Request) -> Reply:
        try:
            return self._dispatch(request)
        except Exception as error:  # For example, a state or a class could not be restored.
            raised = self._solution.raised(error) if self._solution else describe_load_error(error)
            return Done([], [], None, raised) if isinstance(request, HandleEvent) else raised

    def _dispatch(self, request: Request) -> Reply:
        match request:
            case HandleEvent(now=None):
                return run_from_state(self.solution, request)
            case HandleEvent():
                if request.state is not None:
                    self._incarnation = Incarnation(self.solution, request, self._draw)
                assert self._incarnation is not None
                return self._incarnation.run(request)
            case State():
                assert self._incarnation is not None
                return self._incarnation.attributes() if request.restorable else self._incarnation.shown_attributes()
            case Show():
                return show(request.state)
            case Call():
                return call_part(self.solution, request)
            case CallCourseFunction():
                return run_function(self.solution, request)
            case Describe():
                return self.solution.describe()
            case _:
                raise FrameError(f"unexpected {type(request).__name__} request")

    def _draw(self, draw: RandomRequest) -> RandomReply:
        self.send(draw)
        drawn = unpack(self.frames.next(), Request)
        assert isinstance(drawn, RandomReply)
        return drawn
