"""A TCP proxy that injects network faults, for servers that are not `Node`s.

Put it between any client and any server. It runs in its own process (`ds101 proxy` in `ps`) and forwards bytes
unchanged and in order, as TCP guarantees. You control *when* they arrive and how they are split into chunks:

>>> import socket
>>> from ds101.proxy import Proxy
>>> server = socket.create_server(("127.0.0.1", 0))
>>> with server, Proxy(server.getsockname()) as proxy:
...     _ = proxy.link(slice=2)
...     with socket.create_connection(proxy.address) as client:
...         client.sendall(b"ping")
...         with server.accept()[0] as served:
...             served.recv(100), served.recv(100)
(b'pi', b'ng')

- line_server.py  a minimal line-based server and client for experiments
- proxy.py        `Proxy`, the caller's side
- faults.py       the fault types
- conditions.py   the combined effect of all active faults on one chunk of data
- control.py      the control protocol between the caller and the proxy's process
- tap.py          a man-in-the-middle relay that can read and modify traffic
- server.py       the proxy's process, which accepts connections and commands
- connection.py   one proxied connection, including shutdowns and resets
- pump.py         one direction of a connection
- sock_diag.py    detects when the receiver has read a chunk, so that the next one arrives separately
- log.py          the record of the proxy's traffic
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.proxy.faults import ByteLink as ByteLink
    from ds101.proxy.faults import Cut as Cut
    from ds101.proxy.faults import HalfOpen as HalfOpen
    from ds101.proxy.line_server import LineClient as LineClient
    from ds101.proxy.line_server import LineServer as LineServer
    from ds101.proxy.log import Flow as Flow
    from ds101.proxy.log import Log as Log
    from ds101.proxy.log import Passage as Passage
    from ds101.proxy.proxy import ActiveFault as ActiveFault
    from ds101.proxy.proxy import Proxy as Proxy
    from ds101.proxy.tap import Tap as Tap

__getattr__, __dir__ = lazy_imports(__name__)
