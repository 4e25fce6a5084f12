"""The effect of faults on one chunk of data, tested without processes, sockets or a clock."""

import math
import random

import pytest

from ds101.errors import Mistake
from ds101.proxy import ByteLink, Cut, HalfOpen
from ds101.proxy.conditions import Conditions, RandomDraws
from ds101.proxy.control import Begin, Request, decode_request, encode

MEDIAN = RandomDraws(jitter=0.5, loss=0.5, reset=0.5, size=0.5)


def up(*faults):
    return Conditions.of(faults, "up")


def random_draws(number):
    source = random.Random(0)
    return [RandomDraws.draw(source) for _ in range(number)]


def test_without_faults_a_chunk_is_forwarded_whole_and_immediately():
    assert up().due(arrived=7.0, draws=MEDIAN) == 7.0
    assert up().size(MEDIAN) is None
    assert not up().resets(MEDIAN)


def test_delays_add_up_and_jitter_adds_a_random_fraction():
    conditions = up(ByteLink(delay=1.0), ByteLink(delay=2.0, jitter=4.0))
    assert conditions.due(arrived=10.0, draws=MEDIAN) == 10 + 1 + 2 + 0.5 * 4


def test_a_fault_in_the_other_direction_has_no_effect():
    assert up(ByteLink(delay=1.0, direction="down"), Cut(direction="down")) == up()


@pytest.mark.parametrize("fault", [Cut(), Cut(direction="up"), HalfOpen(gone="client"), HalfOpen()])
def test_a_cut_or_a_half_open_connection_holds_all_data(fault):
    assert up(fault, ByteLink(delay=1.0)).due(arrived=0.0, draws=MEDIAN) == math.inf


def test_the_smallest_slice_wins():
    assert up(ByteLink(slice=10), ByteLink(slice=3)).size(MEDIAN) == 3


def test_random_slices_cover_every_size_in_their_range():
    assert {up(ByteLink(slice=(2, 4))).size(draws) for draws in random_draws(100)} == {2, 3, 4}


def test_the_smallest_bandwidth_wins_and_makes_pieces_small_enough_to_flow_evenly():
    conditions = up(ByteLink(bandwidth=1000), ByteLink(bandwidth=500))
    assert conditions.bandwidth == 500
    assert conditions.size(MEDIAN) == 5
    assert up(ByteLink(bandwidth=0.5)).size(MEDIAN) == 1


def test_the_retransmission_timeout_doubles_with_each_loss():
    link = up(ByteLink(loss=0.5, retransmission=0.2))
    stalls = [link.due(arrived=0.0, draws=RandomDraws(0, loss, 0, 0)) for loss in (0.9, 0.4, 0.2, 0.1)]
    assert stalls == pytest.approx([0, 0.2, 0.2 + 0.4, 0.2 + 0.4 + 0.8])


@pytest.mark.slow
def test_the_loss_rate_matches_the_requested_probability():
    lost = [up(ByteLink(loss=0.2)).losses(draws) > 0 for draws in random_draws(10_000)]
    assert 0.18 < sum(lost) / len(lost) < 0.22


def test_the_losses_of_two_links_are_independent():
    both = up(ByteLink(loss=0.5), ByteLink(loss=0.5))
    lost = [both.losses(draws) > 0 for draws in random_draws(10_000)]
    assert 0.73 < sum(lost) / len(lost) < 0.77


def test_the_reset_rate_matches_the_requested_probability():
    broken = [up(ByteLink(reset=0.3)).resets(draws) for draws in random_draws(10_000)]
    assert 0.28 < sum(broken) / len(broken) < 0.32
    assert all(up(ByteLink(reset=1)).resets(draws) for draws in random_draws(100))


@pytest.mark.parametrize(
    "fault", [ByteLink(slice=(1, 5), delay=0.1, bandwidth=10, direction="up"), Cut(direction="down"), HalfOpen()]
)
def test_a_fault_survives_encoding_and_decoding(fault):
    request = decode_request(encode(Request(1, Begin.of(7, fault))))
    assert request.command.fault() == fault


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"delay": -0.1}, "delay must be a non-negative number of seconds, but it is -0.1."),
        ({"jitter": "long"}, "jitter must be a non-negative number of seconds, but it is 'long'."),
        ({"join": math.inf}, "join must be a non-negative number of seconds, but it is inf."),
        ({"loss": 1}, "loss must be a probability below 1 (use cut() to block all traffic), but it is 1."),
        ({"reset": 1.5}, "reset must be a probability from 0 to 1, but it is 1.5."),
        (
            {"bandwidth": 0},
            "bandwidth must be a positive number of bytes per second (use cut() to block all traffic), but it is 0.",
        ),
        ({"slice": 0}, "slice must be a positive number of bytes or a pair (low, high), but it is 0."),
        ({"slice": (5, 2)}, "slice must be a positive number of bytes or a pair (low, high), but it is (5, 2)."),
        (
            {"direction": "left"},
            'direction must be "up" (client to server), "down" (server to client) or "both", but it is \'left\'.',
        ),
    ],
)
def test_an_invalid_link_setting_is_rejected(settings, expected):
    with pytest.raises(Mistake) as caught:
        ByteLink(**settings)
    assert str(caught.value) == expected


def test_a_side_that_is_neither_client_nor_server_is_rejected():
    with pytest.raises(Mistake, match='gone must be "client" or "server"'):
        HalfOpen(gone="n1")


def test_the_repr_of_a_fault_omits_default_values():
    assert repr(ByteLink(slice=1, direction="up")) == "ByteLink(slice=1, direction='up')"
    assert repr(Cut()) == "Cut()"
