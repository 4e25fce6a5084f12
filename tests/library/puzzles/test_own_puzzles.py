"""`puzzle` plays by the rules of `explore`, whatever the setup."""

import json
import re
from html import unescape
from random import Random

import pytest
from generated_protocols import Ask, protocol

from ds101 import Call, Message, Mistake, Node, Timer, Verdict, explore, on, puzzle, replay


class Ping(Message):
    pass


class Pong(Message):
    pass


class Tick(Timer):
    pass


class Pinger(Node):
    def start(self):
        self.pongs = 0
        if self.id == "n1":
            self.send("n2", Ping())

    @on(Ping)
    def ping(self, message, sender):
        self.storage["first"] = True
        self.storage["second"] = True
        self.send(sender, Pong())

    @on(Pong)
    def pong(self, message, sender):
        self.pongs += 1


def one_pong(view):
    """n1 receives at most one Pong."""
    return view.state("n1").get("pongs", 0) <= 1


def answered(view):
    """n1 receives a Pong."""
    return view.state("n1").get("pongs") == 1


def atomic(view):
    """n2 stores both keys or neither."""
    return len(view.storage("n2")) != 1


def board_in(form):
    """Return the data from which the script draws a form."""
    return json.loads(unescape(re.search("data-board='([^']*)'", form)[1]))


def think(game, reply):
    """Do what a page does after a click, and return the last board."""
    form = reply.get("form")
    while "again" in reply:
        reply = game.respond(*reply["again"])
        form = reply.get("form", form)
    return board_in(form)


def play_hints(game):
    moves = []
    while (move := game.hint()) is not None:
        moves.append(move)
        game.play(move)
    return moves


def few_reach_two(view):
    return sum(view.state(node).get("value") == 2 for node in view.nodes) < 2


BUDGETS = [
    {"network": "set", "crashes": 1, "timers": 1},
    {"network": "multiset", "timers": 2, "duplicates": 1},
    {"network": "multiset", "timers": 1, "partitions": 1, "timeouts": 1},
    {"network": "fifo", "timers": 1, "crashes": 1, "drops": 1},
]


# Between them, these budgets have every kind of fault.
@pytest.mark.in_ci("duplicates", "partitions", "fifo")
@pytest.mark.extended
@pytest.mark.parametrize("budgets", BUDGETS, ids=str)
def test_a_generated_puzzle_can_be_won_exactly_if_explore_breaks_it_and_in_as_few_steps(budgets, count):
    verdicts = set()
    for seed in range(count(5, 12)):
        node = protocol(Random(seed), broadcasts=True, raises=seed % 3 == 0)
        model = {"clients": {"ada": [Call("n1", Ask())]}, "invariants": few_reach_two, **budgets}
        result = explore(node, 2, **model)
        game = puzzle(node, 2, **model)
        moves = play_hints(game)
        verdicts.add(result.verdict)
        assert game.is_won == (result.verdict is Verdict.BROKEN), seed
        assert board_in(game.form())["isLost"] != game.is_won
        if game.is_won:
            # A start is a move only if the node can start in several ways, whereas `explore` never counts it.
            assert sum(".start" not in move for move in moves) == result.violation.steps, seed
            replayed = replay(node, game.schedule, 2, clients=model["clients"], network=model["network"])
            assert replayed.error or not few_reach_two(replayed.view)
    assert verdicts >= {Verdict.BROKEN, Verdict.HOLDS}


def test_every_position_of_a_random_game_can_be_drawn():
    for seed in range(16):
        random = Random(seed)
        node = protocol(random, broadcasts=True, raises=seed % 2 == 0)
        game = puzzle(node, 3, clients={"ada": [Call("n1", Ask())]}, **BUDGETS[seed % len(BUDGETS)])
        for _ in range(8):
            board = board_in(game.form())
            assert sorted(move["name"] for move in board["moves"]) == game.moves
            waiting = {None} | {message for inbox in board["inboxes"] for message, _, _ in inbox}
            assert {move["message"] for move in board["moves"]} <= waiting
            if game.moves:
                game.play(random.choice(game.moves))


def test_a_crash_in_the_middle_of_a_handler_is_a_move():
    game = puzzle(Pinger, 2, invariants=atomic, crashes=1, network="multiset")
    assert "from n1 to n2, and crash after 1 effect" in game.form()
    assert play_hints(game) == ["n1>n2.Ping@1"]


def test_a_reboot_is_one_move_and_empties_the_inbox():
    game = puzzle(Pinger, 2, invariants=atomic, crashes=1, network="multiset", reboot="n2")
    assert game.moves == ["n1>n2.Ping", "n2.crash"]
    assert game.play("n2.crash").schedule == "n2.crash n2.restart"
    assert game.moves == []


def test_an_instant_message_arrives_in_the_move_that_sends_it():
    game = puzzle(Pinger, 2, goals=answered, network="fifo", instant=Pong).play("n1>n2.Ping")
    assert "This goal is reached: n1 receives a Pong." in repr(game)


def test_reaching_a_goal_is_no_win_if_there_is_an_invariant():
    game = puzzle(Pinger, 2, goals=answered, invariants=one_pong).play("n1>n2.Ping n2>n1.Pong")
    assert not game.is_won
    assert play_hints(game) == ["n2>n1.Pong"]


def test_the_opening_is_free_and_leaves_the_budgets_as_they_were_given():
    start = "n1>n2.Ping n2.crash n2.restart"
    assert puzzle(Pinger, 2, network="multiset", start=start).moves == ["n2>n1.Pong"]
    game = puzzle(Pinger, 2, network="multiset", start=start, crashes=1, reboot=["n2"])
    assert "n2.crash" not in game.play("n2.crash").moves
    witness = explore(Pinger, 2, goals=answered).reached["answered"]
    assert play_hints(puzzle(Pinger, 2, invariants=one_pong, start=witness)) == ["n2>n1.Pong"]


def test_a_pruned_state_has_no_moves():
    assert puzzle(Pinger, 2, prunes=answered).play("n1>n2.Ping n2>n1.Pong").moves == []


def test_a_run_that_ends_too_early_breaks_a_liveness_property():
    game = puzzle(Pinger, 2, eventually=answered, network="multiset", drops=1)
    assert play_hints(game) == ["lose:n1>n2.Ping"]
    assert "never became true: n1 receives a Pong." in repr(game)
    game = puzzle(Pinger, 2, eventually=answered, network="multiset", drops=1).play("n1>n2.Ping n2>n1.Pong")
    assert not game.is_won


class Ticker(Pinger):
    def start(self):
        super().start()
        self.set_timer(Tick(), after=1.0)

    @on(Tick)
    def tick(self, timer):
        self.set_timer(Tick(), after=1.0)


def test_only_a_fair_loop_breaks_a_liveness_property():
    game = puzzle(Ticker, 2, eventually=answered, network="multiset", drops=1)
    board = think(game, game.respond("hint"))
    assert not (board["isLost"])
    assert not (board["isSearching"])
    assert not (board["suggested"])
    assert not game.play("n1!Tick n2!Tick").is_won  # The Ping is still in flight.
    assert not game.play("lose:n1>n2.Ping n1!Tick").is_won  # The timer of n2 has not had its turn.
    assert "can repeat forever" in repr(game.play("n2!Tick"))


def test_a_loop_that_resets_a_timer_need_not_fire_it():
    class Snoozer(Node):
        @on(Tick)
        def tick(self, timer):
            pass

        def start(self):
            self.set_timer(Tick(), after=1.0)
            self.send(self.id, Ping())

        @on(Ping)
        def snooze(self, message, _):
            self.send(self.id, message)
            if self.random.choice((False, True)):
                self.set_timer(Tick(), after=1.0)

    game = puzzle(Snoozer, 1, eventually=lambda view: False, network="fifo")
    assert not game.play("n1>n1.Ping=0").is_won
    assert "can repeat forever" in repr(game.play("n1>n1.Ping=1"))


def test_a_search_that_reaches_its_limit_does_not_call_a_position_lost():
    game = puzzle(Pinger, 2, invariants=one_pong, states=1)
    board = think(game, game.respond("hint"))
    assert not (board["isLost"])
    assert not (board["isSearching"])
    assert not (board["suggested"])
    assert board["par"] is None


def test_par_appears_once_the_model_checker_has_found_it():
    game = puzzle(Pinger, 2, invariants=one_pong)
    assert "data-again" in game.form()
    assert think(game, game.respond("think", 0))["par"] == 3


def test_text_stays_text():
    markup = "<img src=x>"

    class Hostile(Node):
        def start(self):
            self.value = "<img src=x>"
            self.storage[markup] = markup

    form = puzzle(Hostile, 1, title=markup, story=markup, goal=markup).form()
    assert "<img" not in form
    assert board_in(form)["title"] == markup


def test_a_property_that_fails_later_is_reported_on_the_board():
    def fragile(view):
        return 1 / (1 - view.state("n1")["pongs"]) > 0

    game = puzzle(Pinger, 2, invariants=fragile)
    assert "fragile raised ZeroDivisionError" in think(game, game.respond("hint"))["problem"]


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"invariant": one_pong}, "There is no argument 'invariant'"),
        ({"instant": "Pang", "network": "fifo"}, "There is no message type 'Pang'"),
        ({"instant": Pong}, "instant= requires a network that delivers each message once"),
        ({"reboot": ["n3"], "crashes": 1}, "There is no node 'n3'"),
        ({"reboot": ["n1"]}, "reboot= requires a budget"),
        ({"start": "n2>n1.Pong"}, "is not possible at that point"),
        ({"states": "many"}, "states='many' is invalid"),
        ({"eventually": answered}, "eventually= requires a network"),
    ],
)
def test_an_invalid_argument_is_explained(options, message):
    with pytest.raises(Mistake, match=message):
        puzzle(Pinger, 2, **options)


def test_an_impossible_move_lists_the_possible_ones():
    with pytest.raises(Mistake, match=r"Move 1, n2>n1.Pong, is not possible. The possible moves are: n1>n2.Ping"):
        puzzle(Pinger, 2).play("n2>n1.Pong")
