"""The effect of the proxy on the traffic between a real client and a real server."""

import contextlib
import random
import select
import socket
import threading
import time

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from time_windows import growing_windows

from ds101.processes import spawn
from ds101.proxy import Proxy
from ds101.proxy.conditions import THROTTLED_STEP

pytestmark = pytest.mark.cluster

LONG_DURATION = 60.0  # seconds; a test always ends a fault of this duration early
TIMEOUT = 20.0  # seconds; a test fails if it waits longer


def echo(rendezvous):
    """Run a server that echoes data until the client closes its side."""
    listener = socket.create_server(("127.0.0.1", 0), backlog=128)
    with socket.create_connection(rendezvous) as link:
        link.sendall(str(listener.getsockname()[1]).encode())
    while True:
        threading.Thread(target=answer, args=listener.accept()[:1], daemon=True).start()


def answer(connection):
    with connection, contextlib.suppress(ConnectionError):
        while data := connection.recv(1 << 16):
            connection.sendall(data)


@pytest.fixture(scope="module")
def server():
    """Provide the address of an echo server that runs in a separate process."""
    with socket.create_server(("127.0.0.1", 0)) as rendezvous:
        with spawn(echo, rendezvous.getsockname(), name="echo"):
            link = rendezvous.accept()[0]
            with link:
                port = int(link.recv(100))
            yield ("127.0.0.1", port)


@pytest.fixture
def proxy(server):
    with Proxy(server, seed=1) as proxy:
        yield proxy


@pytest.fixture
def client(proxy):
    with connected(proxy) as client:
        yield client


def connected(proxy):
    return socket.create_connection(proxy.address, timeout=TIMEOUT)


@contextlib.contextmanager
def proxied_connection():
    """Yield a proxy and both ends of a connection through it, as (proxy, client, served)."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(TIMEOUT)
        with Proxy(listener.getsockname()) as proxy, connected(proxy) as client:
            served = listener.accept()[0]
            served.settimeout(TIMEOUT)
            with served:
                yield proxy, client, served


def receive(connection, size):
    """Read exactly `size` bytes, or fewer if the connection ends first."""
    data = b""
    while len(data) < size and (more := connection.recv(size - len(data))):
        data += more
    return data


def duration_of(action):
    """Return how long the action takes. Only a lower bound holds on a busy machine."""
    began = time.perf_counter()
    action()
    return time.perf_counter() - began


def exchange(client, data):
    client.sendall(data)
    assert receive(client, len(data)) == data


def test_bytes_are_forwarded_unchanged_and_counted_in_each_direction(proxy, client):
    exchange(client, b"hello")
    assert (proxy.log.up.bytes_in, proxy.log.up.bytes_out, proxy.log.up.held) == (5, 5, 0)
    assert (proxy.log.down.bytes_in, proxy.log.down.bytes_out) == (5, 5)
    assert proxy.log[0].state == "open"
    assert proxy.log[0].client == client.getsockname()


def test_a_half_close_is_forwarded_and_leaves_the_other_direction_open():
    with proxied_connection() as (proxy, client, served):
        client.sendall(b"question")
        client.shutdown(socket.SHUT_WR)
        assert receive(served, 100) == b"question"
        served.sendall(b"answer")
        assert receive(client, 6) == b"answer"
        served.close()
        assert client.recv(1) == b""
        proxy.wait_until(lambda: proxy.log[0].state == "closed")


def test_end_of_file_arrives_after_the_data_on_a_slow_link(proxy, client):
    proxy.link(slice=3, delay=0.01)
    client.sendall(b"0123456789")
    client.shutdown(socket.SHUT_WR)
    assert receive(client, 100) == b"0123456789"


@pytest.mark.needs("sock_diag")
@pytest.mark.realtime  # The proxy waits only a second for each read.
def test_slices_arrive_as_separate_reads():
    with proxied_connection() as (proxy, client, served):
        proxy.link(slice=3)
        client.sendall(b"x" * 299)
        client.shutdown(socket.SHUT_WR)
        sizes = [len(data) for data in iter(lambda: served.recv(1 << 16), b"")]
        assert sizes == [3] * 99 + [2]
        assert proxy.log.up.pieces_out == 100


def test_the_seed_determines_random_slice_sizes(server):
    def sizes(seed):
        with Proxy(server, seed=seed) as proxy, connected(proxy) as client:
            with proxy.cut():
                client.sendall(bytes(300))
                proxy.wait_until(lambda: proxy.log.up.held == 300)
                proxy.link(slice=(1, 50), direction="up")
            receive(client, 300)
            return proxy.log.up.pieces_out

    assert sizes(1) == sizes(1)
    assert len({sizes(seed) for seed in range(5)}) > 1


def test_a_receiver_that_does_not_read_cannot_stall_slices_forever():
    with proxied_connection() as (proxy, client, served):
        proxy.link(slice=1)
        client.sendall(b"ab")
        proxy.wait_until(lambda: proxy.log.up.held == 0)
        assert served.recv(100) == b"ab"


def test_several_writes_are_joined_into_one_piece():
    with proxied_connection() as (proxy, client, served):
        proxy.link(join=LONG_DURATION)
        for word in (b"one", b"two", b"three"):
            client.sendall(word)
        proxy.wait_until(lambda: proxy.log.up.bytes_in == 11)
        proxy.heal()
        assert served.recv(100) == b"onetwothree"
        assert proxy.log.up.pieces_out == 1


def test_joined_data_is_forwarded_when_the_join_period_ends():
    with proxied_connection() as (proxy, client, served):
        proxy.link(join=0.05)
        client.sendall(b"one")
        proxy.wait_until(lambda: proxy.log.up.bytes_in == 3)
        client.sendall(b"two")
        assert receive(served, 6) == b"onetwo"


def test_a_delay_applies_in_full_in_each_direction(proxy, client):
    proxy.link(delay=0.05)
    assert duration_of(lambda: exchange(client, b"ping")) >= 0.1


def test_a_longer_delay_increases_the_round_trip_time(proxy, client):
    for short in growing_windows():
        with proxy.link(delay=0.01), short:
            exchange(client, b"ping")
    with proxy.link(delay=short.seconds):
        assert duration_of(lambda: exchange(client, b"ping")) >= 2 * short.seconds


def test_ending_a_delay_releases_the_data_in_flight(proxy, client):
    with proxy.link(delay=LONG_DURATION):
        client.sendall(b"ping")
        proxy.wait_until(lambda: proxy.log.up.held == 4)
    assert receive(client, 4) == b"ping"


def test_lower_bandwidth_increases_the_transfer_time(proxy, client):
    for fast in growing_windows():
        with proxy.link(bandwidth=160_000, direction="down"), fast:
            exchange(client, bytes(8_000))
    slow = 3 * fast.seconds
    with proxy.link(bandwidth=8_000 / slow, direction="down"):
        # The last chunk is sent at the beginning of its step.
        assert duration_of(lambda: exchange(client, bytes(8_000))) >= slow - THROTTLED_STEP


def test_a_lost_segment_stalls_the_stream_and_is_counted(proxy, client):
    def exchange_pings():
        for _ in range(20):
            exchange(client, b"ping")

    for plain in growing_windows():
        with plain:
            exchange_pings()
    retransmission = plain.seconds / 5
    proxy.link(loss=0.3, retransmission=retransmission)
    stalled = duration_of(exchange_pings)
    lost = proxy.log.up.lost + proxy.log.down.lost
    assert lost > 0
    assert stalled >= lost * retransmission
    assert stalled > plain.seconds


def test_a_random_reset_breaks_both_ends():
    with proxied_connection() as (proxy, client, served):
        proxy.link(reset=1, direction="up")
        client.sendall(b"x")
        for end in (client, served):
            with pytest.raises(ConnectionResetError):
                end.recv(1)
        assert (proxy.log[0].state, proxy.log[0].detail) == ("reset", "broken by a fault")


def test_reset_breaks_every_open_connection_but_no_later_one(proxy):
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(connected(proxy)) for _ in range(5)]
        proxy.reset()
        for client in clients:
            with pytest.raises(ConnectionResetError):
                client.recv(1)
    with connected(proxy) as client:
        exchange(client, b"again")


def test_a_reset_by_one_side_reaches_the_other_after_its_data():
    with proxied_connection() as (proxy, client, served):
        with proxy.cut():
            served.sendall(b"last words")
            proxy.wait_until(lambda: proxy.log.down.held == 10)
            served.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, bytes([1, 0, 0, 0, 0, 0, 0, 0]))
            served.close()
        assert receive(client, 10) == b"last words"
        with pytest.raises(ConnectionResetError):
            client.recv(1)
        assert proxy.log[0].detail == "reset by the server"


def test_a_cut_holds_the_data_of_an_open_connection_until_it_ends(proxy, client):
    exchange(client, b"before")
    with proxy.cut():
        client.sendall(b"during")
        proxy.wait_until(lambda: proxy.log.up.held == 6)
        assert not select.select([client], [], [], 0.05)[0]
        assert proxy.log[0].state == "open"
    assert receive(client, 6) == b"during"


@pytest.mark.parametrize(("direction", "held_up", "held_down"), [("up", 4, 0), ("down", 0, 4)])
def test_a_one_way_cut_holds_data_in_only_one_direction(proxy, client, direction, held_up, held_down):
    exchange(client, b"ping")
    with proxy.cut(direction):
        client.sendall(b"ping")
        proxy.wait_until(lambda: (proxy.log.up.held, proxy.log.down.held) == (held_up, held_down))
    assert receive(client, 4) == b"ping"


def test_a_connection_opened_during_a_cut_reaches_the_server_when_the_cut_ends(proxy):
    with proxy.cut(), connected(proxy) as client:
        client.sendall(b"early")
        proxy.wait_until(lambda: proxy.log.up.held == 5)
        assert proxy.log[0].state == "connecting"
        proxy.heal()
        assert receive(client, 5) == b"early"


def test_a_connection_opened_just_before_a_cut_still_reaches_the_server():
    with socket.create_server(("127.0.0.1", 0)) as listener, Proxy(listener.getsockname()) as proxy:
        listener.settimeout(TIMEOUT)
        with connected(proxy), proxy.cut():
            listener.accept()[0].close()
            assert proxy.log[0].state == "open"


def test_a_cut_eventually_blocks_the_sender(proxy, client):
    """The proxy's buffers are bounded, so the sender eventually cannot write for half a second."""
    with proxy.cut():
        client.setblocking(False)
        sent, limit = 0, 64 << 20
        while sent < limit and select.select([], [client], [], 0.5)[1]:
            sent += client.send(bytes(1 << 16))
        assert 0 < proxy.log.up.held < 4 << 20
        assert sent < limit / 2
    client.settimeout(TIMEOUT)
    assert len(receive(client, sent)) == sent


def test_a_vanished_server_is_silent_and_resets_the_connection_when_it_returns():
    with proxied_connection() as (proxy, client, served):
        with proxy.half_open("server"):
            proxy.wait_until(lambda: proxy.log[0].state == "half-open")
            client.sendall(b"anyone?")
            assert not select.select([client], [], [], 0.05)[0]
            with pytest.raises(ConnectionResetError):
                served.recv(1)
        with pytest.raises(ConnectionResetError):
            client.recv(1)


def test_the_server_notices_a_vanished_client_only_when_it_sends():
    with proxied_connection() as (proxy, _, served):
        with proxy.half_open("client"):
            pass
        assert not select.select([served], [], [], 0.05)[0]
        served.sendall(b"still there?")
        with pytest.raises(ConnectionResetError):
            served.recv(1)
        assert proxy.log[0].detail == "the client restarted and does not recognize this connection"


def test_faults_combine_and_end_independently(proxy, client):
    first, second = proxy.cut("up"), proxy.cut("up")
    client.sendall(b"ping")
    first.end()
    first.end()
    proxy.wait_until(lambda: proxy.log.up.held == 4)
    second.end()
    assert receive(client, 4) == b"ping"


LINKS = st.fixed_dictionaries(
    {},
    optional={
        "slice": st.one_of(st.integers(1, 20), st.tuples(st.integers(1, 5), st.integers(5, 50))),
        "join": st.floats(0, 0.003),
        "delay": st.floats(0, 0.003),
        "jitter": st.floats(0, 0.003),
        "loss": st.floats(0, 0.2),
        "bandwidth": st.integers(50_000, 1_000_000),
        "direction": st.sampled_from(["up", "down", "both"]),
    },
)


@pytest.mark.extended
def test_link_faults_never_modify_or_reorder_bytes(server, count):
    with Proxy(server) as proxy:

        @settings(max_examples=count(100, 1000), deadline=None, suppress_health_check=[HealthCheck.too_slow])
        @given(links=st.lists(LINKS, max_size=3), sizes=st.lists(st.integers(1, 300), max_size=5), seed=st.integers())
        def is_forwarded(links, sizes, seed):
            source = random.Random(seed)
            writes = [source.randbytes(size) for size in sizes]
            with connected(proxy) as client, contextlib.ExitStack() as faults:
                for link in links:
                    faults.enter_context(proxy.link(retransmission=0.002, **link))
                for data in writes:
                    client.sendall(data)
                client.shutdown(socket.SHUT_WR)
                assert receive(client, 10_000) == b"".join(writes)

        is_forwarded()


def test_concurrent_connections_do_not_mix_their_bytes(proxy):
    proxy.link(slice=(1, 7), jitter=0.002)
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(connected(proxy)) for _ in range(20)]
        for number, client in enumerate(clients):
            client.sendall(bytes([number]) * 50)
        for number, client in enumerate(clients):
            assert receive(client, 50) == bytes([number]) * 50
