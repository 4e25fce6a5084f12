"""The operations, value domains and permitted faults for a server alone, and for a server with ticket readers."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import cycle, product
from random import Random
from typing import Any

from ds101.history import Call
from ds101.labs.lab02.given import RETRY, SERVER, Cancel, Cancelled, Charge, Read, Refused, Reply, Request
from ds101.labs.lab02.harness import NEVER_USED, UNADDRESSED, Inspect
from ds101.labs.lab_system import LabSystem
from ds101.labs.stages.analysis.state_size import Measure
from ds101.model.messages import Message
from ds101.trials import Trial, TrialGenerator, Turn
from ds101.trials import fault_types as faults
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.generation.planning import NAMES, with_faults
from ds101.trials.generator import GeneratedTrials
from ds101.trials.scales import log_int, log_uniform, similar_strings
from ds101.trials.shrinking.reductions import requests_of, with_requests
from ds101.trials.system import Operation, node_names
from ds101.trials.trial import TimedCall
from ds101.world.faults import ANY

AUDITOR = "inspector"  # The client that reads every card at the end.
MIN_DEADLINE = 0.6  # seconds
MAX_DEADLINE = 8.0  # seconds
TIMEOUT = 0.3  # How long a client waits for the server, and how long a passenger waits after the deadline.
MAX_SILENCE = 200.0  # The longest time, in seconds, that a client is silent before an old message arrives.
DAY = 86_400.0  # seconds
FIRST_NUMBERS = (1, 1, 1, 2, 8, 9, 98, 254, 2**31 - 2, 2**53)
# A server that keeps everything in one dictionary confuses these cards with its clients or with its own keys.
CONFUSING_CARDS = (*NAMES, "c1", "n2", "charges", "answers", "incarnation")

SIMILAR_CARDS_CHANCE = 0.8  # The cards resemble each other. Otherwise, they come from `CONFUSING_CARDS`.
SHARED_START_CHANCE = 0.8  # A client begins with the trial's usual first number, so that the clients' numbers collide.

# The rounds of `late_messages`:
ROUND = MIN_DEADLINE + RETRY / 2  # seconds
RESTART_CHANCE = 0.5  # The server restarts during a round.
STALE_CHANCE = 0.3  # The link also redelivers old messages, throughout the trial.

# The trials of `repeated_crashes`:
CRASH_TRIALS = 2  # Each has 40 crashes.
FIRST_CRASH = 40.0  # seconds. The first measurement is over by then, even if every call times out.
LAST_NUMBER = 500  # Each of the two clients has this many operations.
OPERATIONS_PER_MEASUREMENT = 25  # Each client makes this many without faults before each measurement.
RETRY_CHANCE = 0.5  # The client retries after the crash. Otherwise, it moves on to its next operation.


def _restarts(random: Random, _: Sequence[str], window: faults.Window) -> Iterator[FaultEvent]:
    """Restart the server often enough for its incarnation number to gain a digit."""
    step = log_uniform(random, 0.1, 2) * window.unit
    for number in range(random.randint(5, 18)):
        begin = window.begin + number * step
        end = begin + step / 4
        yield from begin_and_end(round(begin, 6), round(end, 6), "crash", SERVER, number=number)


def _restart_during_partition(random: Random, nodes: Sequence[str], window: faults.Window) -> Iterator[FaultEvent]:
    """Restart the server while its answers are lost, so that the retries reach the next incarnation."""
    crash, restart = sorted(round(random.uniform(window.begin, window.end), 6) for _ in range(2))
    yield from begin_and_end(window.begin, window.end, "one-way partition", nodes[:1], nodes[1:])
    yield from begin_and_end(crash, restart, "crash", SERVER, number=2)


CRASH = faults.CRASH.among(SERVER)
PAUSE = faults.PAUSE.among(SERVER)
SERVER_FAULTS = (CRASH, CRASH, PAUSE, faults.CRASH_LOOP.among(SERVER), faults.FaultType(_restarts))


def reader_names(count: int) -> list[str]:
    """Return the names of the nodes that are clients of the server."""
    return node_names(1 + count)[1:]


def _cards(random: Random) -> list[str]:
    if random.random() < SIMILAR_CARDS_CHANCE:
        return similar_strings(random, 12)
    return random.sample(CONFUSING_CARDS, 4)


def _reads(cards: Sequence[str]) -> list[Call]:
    return [Call(SERVER, Read(card), TIMEOUT) for card in (*cards, "unused")]


def _one_client_each(readers: Sequence[str], cards: Sequence[str]) -> Callable[[Operation], Operation]:
    """Return a decorator that gives each client its own reader, which therefore has one operation at a time."""
    assigned: dict[str, str] = {}

    def decorate(operation: Operation) -> Operation:
        def at_own_reader(turn: Turn) -> Message | Call | Sequence[Message | Call]:
            if turn.client not in assigned:
                if len(assigned) == len(readers):
                    return _reads(cards)
                assigned[turn.client] = readers[len(assigned)]
            return operation(replace(turn, node=assigned[turn.client]))

        return at_own_reader

    return decorate


def _client_messages(
    random: Random, cards: Sequence[str], incarnations: Sequence[int], max_silence: float
) -> list[Operation]:
    """Return operations that produce every sequence of messages that a server can receive from a correct client."""
    first_number = random.choice(FIRST_NUMBERS)
    aliases: dict[str, str] = random.choice(({}, {}, {"ada": "c1", "bob": "c11"}))
    card_of: dict[tuple[str, int], str] = {}

    def numbers(turn: Turn) -> list[int]:
        used = [call.request.number for call in turn.earlier if not isinstance(call.request, Read)]
        if used:
            return used
        if random.random() < SHARED_START_CHANCE:
            # Without a separator, operation 11 of c1 and operation 1 of c11 have the same key.
            return [int(f"1{first_number}") if aliases.get(turn.client) == "c1" else first_number]
        return [random.choice(FIRST_NUMBERS)]

    def new(turn: Turn) -> int:
        number = max(numbers(turn))
        if turn.earlier:
            number += random.choice((1, 1, 1, 2, 11, 5_000))
        return number

    def old(turn: Turn) -> int:
        number = random.choice(numbers(turn))
        number -= random.choice((0, 0, 0, 1))  # The client may have skipped this number.
        return max(1, number)

    def send(turn: Turn, number: int, kind: type | None = None, after: float = 0.0) -> Call:
        card = card_of.setdefault((turn.client, number), random.choice(cards))
        incarnation = random.choice(incarnations)
        if kind is None:
            kind = random.choice((Request, Request, Cancel))
        client = aliases.get(turn.client, turn.client)
        if kind is Cancel:
            return Call(turn.node, Cancel(client, number, incarnation), after=after)
        return Call(turn.node, Request(client, number, card, incarnation), after=after)

    def retried(turn: Turn, kind: type) -> list[Call]:
        number = new(turn)
        pause = random.choice((0, 6 * RETRY, 6 * RETRY))  # Most outages are over by then.
        return [
            send(turn, number, kind),
            send(turn, number, after=pause),
            Call(SERVER, Read(card_of[turn.client, number])),
        ]

    def after_silence(turn: Turn) -> Call:
        number = old(turn)
        is_first_silence = all(call.after < 1 for call in turn.earlier)
        silence = log_uniform(random, max_silence / 200, max_silence) if is_first_silence else 0
        return send(turn, number, after=silence)

    return [
        lambda turn: retried(turn, Request),
        lambda turn: retried(turn, Cancel),
        lambda turn: send(turn, new(turn), Request),
        lambda turn: send(turn, new(turn)),
        lambda turn: send(turn, max(numbers(turn))),
        lambda turn: send(turn, old(turn)),
        after_silence,
    ]


def server_alone(random: Random, max_silence: float = MAX_SILENCE) -> LabSystem:
    """A server that clients call directly, each time from a new address."""
    cards = _cards(random)
    links = (faults.LOSS, faults.DUPLICATION, faults.REORDERING, faults.DELAY)
    return LabSystem(
        nodes=[SERVER],
        unit=RETRY,
        operations=_client_messages(random, cards, [0], max_silence),
        timeout=RETRY,
        max_clients=random.choice((3, 3, 80)),
        max_operations=150,
        faults=(*SERVER_FAULTS, *(link.between((SERVER, ANY)) for link in links)),
        crashable=[SERVER],
        settle=TIMEOUT,
        audit={AUDITOR: _reads(cards)},
    )


def _network(readers: Sequence[str], cards: Sequence[str], operations: Sequence[Operation]) -> LabSystem:
    at_own_reader = _one_client_each(readers, cards)
    return LabSystem(
        nodes=[SERVER, *readers],
        unit=RETRY,
        settings={"READERS": len(readers)},
        operations=[at_own_reader(operation) for operation in operations],
        timeout=RETRY,
        max_clients=len(readers),
        max_operations=50,
        faults=(
            *SERVER_FAULTS,
            *faults.PARTITIONS,
            *faults.UNRELIABLE_LINKS,
            faults.STALE_MESSAGES,
            faults.FaultType(_restart_during_partition),
            faults.message_loss(Request, Request, Cancel).among(readers[0]),
            faults.message_loss(Reply, Reply, Cancelled, Refused).among(SERVER),
        ),
        crashable=[SERVER],
        settle=TIMEOUT,
        audit={AUDITOR: _reads(cards)},
    )


def volatile_server_alone(random: Random) -> LabSystem:
    """A server behind relays, which address some messages to no incarnation or to one that does not exist."""
    cards = _cards(random)
    incarnations = [0] * 8 + [UNADDRESSED, NEVER_USED]
    readers = reader_names(random.randint(1, 3))
    return _network(readers, cards, _client_messages(random, cards, incarnations, MAX_SILENCE))


def server_behind_relays(random: Random) -> LabSystem:
    """A server whose clients have fixed addresses, so that partitions and old copies of messages can affect it."""
    cards = _cards(random)
    readers = reader_names(log_int(random, 1, 10))
    return _network(readers, cards, _client_messages(random, cards, [0], MAX_SILENCE))


def long_outages(random: Random) -> LabSystem:
    """Many clients, which send each pair of messages for one operation across a silence, and then across a crash."""
    readers = reader_names(56)  # A simulation can have 60 nodes.
    # Only a crash can last a day without cost. Otherwise, a server's periodic timer could exhaust the limit on events.
    silence = 2 * MAX_SILENCE
    crash = list(begin_and_end(silence + 1, silence + 1 + DAY, "crash", SERVER))
    times = 0, silence, silence + 2 + DAY
    workload: dict[str, list[Call]] = {}
    for reader, cancels in zip(readers, cycle(product((False, True), repeat=len(times)))):
        messages = [Cancel(reader, 1) if is_cancel else Request(reader, 1, reader) for is_cancel in cancels]
        calls = [TimedCall(reader, message, TIMEOUT, at=at) for at, message in zip(times, messages, strict=True)]
        workload[f"c{reader[1:]}"] = [*calls, Call(SERVER, Read(reader), TIMEOUT)]
    return replace(_network(readers, (), ()), faults=(), crashable=(), fixed_workload=workload, fixed_faults=crash)


class WithFinalRetries(TrialGenerator):
    """A generator whose audits begin with a retry of each client's latest operation."""

    def __call__(self, random: Random, size: int = 1) -> GeneratedTrials:
        """Return an iterator over `size * count` trials."""
        return _TrialsWithFinalRetries(self, random, size * self.count)


class _TrialsWithFinalRetries(GeneratedTrials):
    def __next__(self) -> Trial:
        trial = super().__next__()
        retries: list[Call] = []
        for _, calls in trial.workload:
            if numbered := [call for call in reversed(calls) if not isinstance(call.request, Read)]:
                latest = max(numbered, key=lambda call: call.request.number)
                retries.append(Call(latest.node, latest.request, TIMEOUT))
        return replace(trial, audit=((AUDITOR, (*retries, *trial.clients[AUDITOR])),))


def _charge(reader: str, card: str, within: float = MIN_DEADLINE, after: float = 0.0) -> Call:
    return Call(reader, Charge(card, within), within + TIMEOUT, after)


def passengers(random: Random, count: int = 0, max_deadline: float = MAX_DEADLINE) -> LabSystem:
    """A server and `count` ticket readers. In the audit, two readers must show that they have recovered."""
    readers = reader_names(count or log_int(random, 1, 10))
    cards = _cards(random)

    def short(turn: Turn) -> Call:
        return _charge(turn.node, random.choice(cards))

    def varied(turn: Turn) -> Call:
        within = log_uniform(random, MIN_DEADLINE, max_deadline)
        digits = random.choice((1, 3))
        return _charge(turn.node, random.choice(cards), round(within, digits))

    system = _network(readers, cards, [varied, short, lambda turn: [short(turn), varied(turn)]])
    final_charges = [_charge(reader, cards[0]) for reader in readers[:2] * 2]
    return replace(system, audit={AUDITOR: [*final_charges, *_reads(cards)]})


def long_service(random: Random) -> LabSystem:
    """One reader that serves hundreds of passengers, and another that has to cancel because its requests are lost."""
    return replace(
        passengers(random, 2, max_deadline=1.0),
        max_clients=1,
        max_operations=270,
        faults=(faults.STALE_MESSAGES_WITHOUT_LOSS, faults.DUPLICATION),
        max_outage=100,
        warm_up=2.0,
        fixed_workload={"zoe": [_charge("n3", "zoe"), _charge("n3", "zoe", 1.0, after=0.5)]},
        fixed_faults=list(begin_and_end(0.4, 1.9, "drop", "Request", "n3", SERVER, 1000)),
    )


def _round_faults(random: Random, reader: str, begin: float) -> Iterator[tuple[float, float, str, tuple[Any, ...]]]:
    """Yield the beginning, the end, the action and the arguments of each fault in one round of `late_messages`."""
    end = begin + ROUND
    if random.random() < RESTART_CHANCE:
        crash = begin + random.choice((0, 0, random.uniform(0, MIN_DEADLINE)))
        yield crash, crash + RETRY / 10, "crash", (SERVER,)

    direction = random.choice(((SERVER, reader), (SERVER, reader), (reader, SERVER)))
    link = (*direction, ("one_way", True))
    match random.choices(("late", "only cancels", "lost", "reliable"), weights=(3, 3, 1, 1))[0]:
        case "late":
            # The retries are lost. If they were delayed too, the next round's messages would wait behind them.
            delay = round(ROUND + random.uniform(0, 0.8) * MIN_DEADLINE, 6)
            yield begin, begin + RETRY, "one link", (*link, ("delay", delay))
            yield begin + RETRY, end, "one link", (*link, ("loss", 1.0))
        case "only cancels":
            yield begin, end, "drop", ("Request", reader, SERVER, 1000)
        case "lost":
            yield begin, end, "one link", (*link, ("loss", 1.0))


def late_messages(random: Random) -> LabSystem:
    """Rounds of one charge each, whose messages are often lost or arrive in the next round, while the server restarts.

    With independent faults, an operation has usually ended by the time that an answer to an earlier one arrives.
    """
    system = passengers(random, 1)
    (reader,) = reader_names(1)
    card = system.audit[AUDITOR][0].request.card
    rounds = random.randint(4, 12)
    calls: list[Call] = []
    events: list[FaultEvent] = []
    for number in range(rounds):
        at = round(number * ROUND + RETRY / 4, 6)
        calls.append(TimedCall(reader, Charge(card, MIN_DEADLINE), MIN_DEADLINE + TIMEOUT, at=at))
        for begin, end, verb, arguments in _round_faults(random, reader, number * ROUND):
            events += begin_and_end(round(begin, 6), round(end, 6), verb, *arguments, number=len(events))
    if random.random() < STALE_CHANCE:
        events += begin_and_end(0.0, rounds * ROUND, "stale", SERVER, reader, ("stale", 1.0), number=len(events))
    return replace(system, operations=(), faults=(), crashable=(), fixed_workload={"ada": calls}, fixed_faults=events)


def deadline_limits(random: Random, _: int) -> Iterator[Trial]:
    """Yield charges with deadlines across the whole range, which lose messages for some, most or all of that time."""
    deadlines = MIN_DEADLINE, log_uniform(random, MIN_DEADLINE, MAX_DEADLINE), MAX_DEADLINE
    for within, lost, share in product(deadlines, (["Request"], ["Reply"], ["Request", "Cancel"]), (0.4, 0.9, 1.1)):
        first, second = (TimedCall(reader, Charge("A", within), within + TIMEOUT, at=1) for reader in reader_names(2))
        drops = [[*begin_and_end(1, 1 + share * within, "drop", kind, ANY, ANY, 10**6)] for kind in lost]
        # Only n2 has heard from the server when the losses begin.
        workload: dict[str, list[Call]] = {"ada": [_charge("n2", "A"), first], "bob": [second]}
        yield with_faults(Trial(None, random.randrange(2**31), workload=workload, settings={"READERS": 2}), drops)


def for_processes(system: LabSystem) -> LabSystem:
    """Scale a system down to about two seconds of real time."""
    loss = faults.LOSS.between((SERVER, ANY)) if len(system.names) == 1 else faults.LOSS
    return replace(system, unit=RETRY / 2, faults=(CRASH, PAUSE, loss), max_clients=2, max_operations=6, max_outage=6)


def thousand_operations(random: Random, _: int, lost: int = 0) -> Iterator[Trial]:
    """Yield a trial with two clients and five cards, which measures the server after 50 and 1,000 operations.

    The server never sees `lost` operations of each client. The 50 before each measurement all arrive, so that a server
    that keeps a window of recent answers has equally many both times.
    """
    unseen = {index for first in (51, 52) for index in random.sample(range(first, 951, 2), lost)}
    calls: list[Call] = []
    for index in range(1, 1001):
        if index in unseen:
            continue
        client = reader_names(2)[index % 2]
        number = (index + 1) // 2
        card = f"card {index % 5}"
        request, cancel = Request(client, number, card), Cancel(client, number)
        first = cancel if index % 4 == 0 else request
        messages = [first]
        if index % 7 == 0:  # The state must not grow with duplicates, late messages, refusals or reads either.
            late = Cancel(client, number - 1) if index % 3 else Request(client, number - 1, f"card {(index - 2) % 5}")
            messages += [request, cancel, late, *(replace(sent, incarnation=UNADDRESSED) for sent in (request, cancel))]
            calls.append(Call(SERVER, Read(card), TIMEOUT))
        calls += [Call(client, message, TIMEOUT) for message in messages]
        if index in (2, 50, 1000):
            calls.append(Call(SERVER, Inspect(), TIMEOUT))
        if index in (50, 1000):
            calls.append(Call(SERVER, Measure(), TIMEOUT))
    settings = {"READERS": 2, "lost": len(unseen), "calls": len(calls)}
    yield Trial(None, random.randrange(2**31), workload={"c1": calls}, settings=settings)


def repeated_crashes(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials of `thousand_operations` in which the server crashes at most operations in the middle.

    The last 50 operations have no faults, so that a server can clean up and refill its tables.
    """
    for _ in range(CRASH_TRIALS * size):
        (trial,) = thousand_operations(random, size, lost=430)
        calls: list[Call] = []
        crashes: list[list[FaultEvent]] = []
        seen: set[tuple[str, int]] = set()
        for call in trial.clients["c1"]:
            request = call.request
            if isinstance(request, Inspect) and crashes:
                continue  # A restart changes even a volatile server's storage.
            calls.append(call)
            if not isinstance(request, Request | Cancel) or request.number <= OPERATIONS_PER_MEASUREMENT:
                continue
            if (request.client, request.number) in seen:
                continue
            seen.add((request.client, request.number))
            at = FIRST_CRASH + len(crashes)  # Each crash has one second.
            calls[-1] = TimedCall(call.node, request, TIMEOUT, at=at)
            if request.number <= LAST_NUMBER - OPERATIONS_PER_MEASUREMENT:
                effects = random.choice((1, 1, 2, 3))  # The writes and sends that complete before the crash.
                crashes.append([*begin_and_end(at, at + 0.25, "crash during", SERVER, "Request or Cancel", effects)])
                if random.random() < RETRY_CHANCE:
                    calls.append(TimedCall(call.node, request, TIMEOUT, at=at + 0.5))
        settings = {**dict(trial.settings), "calls": len(calls)}
        workload = (("c1", tuple(calls)),)
        yield with_faults(replace(trial, workload=workload, settings=tuple(settings.items())), crashes)


def smaller_numbers(trial: Trial) -> Iterator[Trial]:
    """Yield the trial with its operations numbered 1, 2, 3 and so on, in the same order."""
    numbers = sorted({request.number for request in requests_of(trial) if isinstance(request, Request | Cancel)})

    def renumbered(request: Message) -> Message:
        if isinstance(request, Request | Cancel):
            return replace(request, number=1 + numbers.index(request.number))
        return request

    yield with_requests(trial, renumbered)
