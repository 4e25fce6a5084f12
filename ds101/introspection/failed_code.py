"""What the user's code was doing when it raised an exception. A node's process may not have the source text."""

from collections.abc import Iterator
from inspect import getattr_static
from types import FrameType
from typing import NamedTuple

from ds101.introspection.bytecode import dotted_name_at, is_called_at
from ds101.introspection.user_code import is_user_code


class Site(NamedTuple):
    """One entry of a traceback: a frame, and the offset of the instruction that failed in it."""

    frame: FrameType
    offset: int

    @property
    def is_user_code(self) -> bool:
        return is_user_code(self.frame.f_code.co_filename)

    @property
    def owner(self) -> object:
        """The function's first argument, which is `self` in a method."""
        code = self.frame.f_code
        return self.frame.f_locals.get(code.co_varnames[0]) if code.co_argcount else None

    @property
    def is_called(self) -> bool:
        """Whether the code was about to call the result of the failed instruction."""
        return is_called_at(self.frame.f_code, self.offset)

    @property
    def names(self) -> list[str]:
        """The parts of the dotted name with which the failed expression begins."""
        return dotted_name_at(self.frame.f_code, self.offset)

    def values(self) -> Iterator[object]:
        """Yield the value of each of `names` in turn, or None where it has none. No property is run."""
        value = None
        for index, name in enumerate(self.names):
            if index == 0:
                value = self.frame.f_locals.get(name, self.frame.f_globals.get(name))
            else:
                value = getattr_static(value, name, None)
            yield value


def sites_of(error: BaseException) -> list[Site]:
    """Return the entries of an exception's traceback, outermost first."""
    sites = []
    traceback = error.__traceback__
    while traceback is not None:
        sites.append(Site(traceback.tb_frame, traceback.tb_lasti))
        traceback = traceback.tb_next
    return sites


def sites_in_handler(error: BaseException) -> list[Site]:
    """Return the entries from the first method of a node onward, or none if no node was running."""
    sites = sites_of(error)
    return next((sites[index:] for index, site in enumerate(sites) if is_node(site.owner)), [])


def is_node(value: object) -> bool:
    """Return whether a value is an instance of `Node`, which this layer cannot import."""
    return hasattr(type(value), "__ds101_handlers__")
