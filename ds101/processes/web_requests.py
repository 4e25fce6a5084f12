r"""The recognition of web requests, which a server that executes lines must refuse.

Any web page can make a browser send a request to a loopback port, and the page chooses the lines of the body. It cannot
change the form of the first line, so a server is safe from such a request if it closes the connection there.

>>> begins_web_request(b"POST / HTTP/1.1\r\n"), begins_web_request(b'{"type": "GET / HTTP/1.1"}\r\n')
(True, False)
"""

import re

REQUEST_LINE = re.compile(rb"\S++ \S++ HTTP/\d\.\d\r?$")
TLS_HANDSHAKE = b"\x16\x03"  # This begins an HTTPS request, parts of whose handshake a website can also choose.


def begins_web_request(line: bytes) -> bool:
    """Return whether a complete line is the first of an HTTP or HTTPS request."""
    return line.startswith(TLS_HANDSHAKE) or REQUEST_LINE.match(line) is not None
