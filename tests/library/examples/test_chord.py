"""The section on Chord still runs in a student's copy of chapter 13 from release 2.0.0."""

import pytest

from ds101 import on
from ds101.examples.chord import Find, Found, RingMember, average_hops, distance, look_up
from ds101.examples.sharding import Ring
from ds101.examples.sharding_pictures import routes


class ChordServer(RingMember):
    STEPS = tuple(2**i for i in range(32))

    @on(Find)
    def find(self, request, sender):
        client = request.client or sender
        route = (*request.route, self.id)
        remaining = distance(self.position, request.position)
        before_key = [finger for finger in self.fingers if self.fingers[finger] < remaining]
        if before_key:
            self.send(max(before_key, key=self.fingers.get), Find(request.position, client, route))
        else:
            self.send(client, Found(self.successor, route))


class SuccessorOnly(ChordServer):
    STEPS = (1,)


@pytest.mark.parametrize("server", [ChordServer, SuccessorOnly])
@pytest.mark.parametrize("n", [1, 2, 3, 20])
def test_a_lookup_finds_the_owner_on_the_ring(server, n):
    servers = [f"n{index + 1}" for index in range(n)]
    at_servers = [f"{name}:0" for name in servers]  # These keys hash to exactly a server's position.
    keys = [*at_servers, *reversed(at_servers), *range(30)]
    owners = [found.owner for found in look_up(server, n, keys)]
    assert owners == [Ring()(key, servers) for key in keys]


def test_the_routes_are_drawn_and_their_hops_counted():
    assert "owner is n5" in repr(routes({"Finger tables": ChordServer}, n=16, photo=8))
    assert average_hops(ChordServer, 16) == pytest.approx(2, abs=0.5)
