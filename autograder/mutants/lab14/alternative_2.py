"""A correct solution of lab14 that uses Viewstamped Replication (Liskov and Cowling 2012).

The members take turns at being the primary, by view number. Because all nodes may crash at once, a node stores its view
and its log before it sends anything that depends on them, which replaces the paper's recovery protocol. There are no
heartbeats. Backups probe the primary, and one periodic tick drives all timeouts and retransmissions.

`FastStore` adds a lease, batching and probes on demand. In `ShardedStore`, the target of a move fetches the shard, and
each group has one deduplication table.
"""

import json
from dataclasses import replace
from math import inf
from typing import Any

from ds101 import Message, Timer, on
from ds101.labs.lab14 import SHARDS, CompareAndSet, Get, Move, Put, Redirect, Replica, Reply, Request, shard_of


class Offer(Message):
    """The source's notice that a shard is ready to be fetched. A shard's epoch counts its moves."""

    shard: int
    epoch: int


class Fetch(Message):
    """The target's request for an offered shard."""

    shard: int
    epoch: int


class Install(Message):
    """The answer to `Fetch`, and the command with which the target takes over the shard."""

    shard: int
    epoch: int
    parcel: str  # The shard's values and the source's deduplication table, as JSON.


class Release(Message):
    """The answer to an `Offer` that has been installed, and the command with which the source deletes its copy."""

    shard: int
    epoch: int


Command = Get | Put | CompareAndSet | Move | Install | Release


class History(Message):
    """A checkpoint and the log that follows it. Commands have op numbers, which start at 1."""

    normal_view: int  # The view whose primary supplied this log.
    checkpoint_op: int
    checkpoint: str  # The state after `checkpoint_op` commands, as JSON.
    log: tuple[Command, ...]

    @property
    def op(self) -> int:
        """The op number of the last command."""
        return self.checkpoint_op + len(self.log)

    def after(self, op: int) -> tuple[Command, ...]:
        """Return the commands that follow an op number, which must not precede the checkpoint."""
        return self.log[op - self.checkpoint_op :]


class Prepare(Message):
    """The primary's commands that follow `previous_op`. There may be none."""

    view: int
    previous_op: int
    commands: tuple[Command, ...]
    commit: int
    sent_at: float


class PrepareOk(Message):
    """A backup's answer that it has stored the view's log up to `op`. It echoes the primary's `sent_at`."""

    view: int
    op: int
    sent_at: float


class GetState(Message):
    """A backup's request for whatever it lacks. It also serves as the probe of the primary."""

    normal_view: int
    op: int


class Suspect(Message):
    """A vote to abandon a view. It binds the sender to nothing, so one poorly connected node cannot force a change."""

    view: int


class StartViewChange(Message):
    """The notice that the sender has left all views before this one."""

    view: int


class DoViewChange(Message):
    """A node's history, for the primary of the new view."""

    view: int
    history: History


class StartView(Message):
    """The primary's whole history, which starts a view or transfers the state to a backup that is far behind."""

    history: History
    commit: int
    sent_at: float


class Tick(Timer):
    """The only timer."""


class Store(Replica):
    """A store that orders every request, including reads, with a `Prepare` of its own."""

    PROBE_INTERVAL = 0.05  # A backup probes at the first tick after the primary has been silent for this long.
    PROBE_TIMEOUT = 0.3
    VIEW_CHANGE_TIMEOUT = 0.3
    QUORUM_TIMEOUT = 1.2  # A primary resigns if no majority answers for this long.
    LEASE = 0.0  # A backup stays in its view for this long after each `PrepareOk`.

    def start(self) -> None:
        empty = History(0, 0, json.dumps(self.initial_state()), ())
        self.view, self.history = self.storage.get("replica", (0, empty))
        self.load_checkpoint()
        self.waiting: dict[str, tuple[Any, str, float]] = {}  # Each client's request, address and arrival time.
        self.promised_until = self.now() + self.LEASE  # The node may have made a promise just before it crashed.
        self.reset_view_state()
        if "replica" not in self.storage:
            self.save()
        elif self.is_primary:
            # This keeps the acknowledgments and clock readings of two incarnations apart.
            self.change_view(self.view + 1)
        self.set_timer(Tick(), after=self.HEARTBEAT_INTERVAL)

    def reset_view_state(self) -> None:
        self.entered_at = self.now()
        self.heard_at = self.now()
        self.probed_at = inf  # The time of the oldest unanswered probe.
        self.suspecters: set[str] = set()
        self.histories: dict[str, History] = {}
        self.acked_op: dict[str, int] = {}
        self.acked_time: dict[str, float] = {}
        self.inherited_op = self.history.op

    def save(self) -> None:
        """Store everything in one assignment, so that a crash cannot leave parts that disagree."""
        self.storage["replica"] = (self.view, self.history)

    @property
    def primary(self) -> str:
        members = self.members
        return members[self.view % len(members)]

    @property
    def is_normal(self) -> bool:
        """Whether this node's view has started."""
        return self.history.normal_view == self.view

    @property
    def is_primary(self) -> bool:
        return self.is_normal and self.primary == self.id

    @property
    def majority(self) -> int:
        return len(self.members) // 2 + 1

    def reached_by_majority(self, by_backup: dict[str, Any], default: float) -> Any:
        """Return the highest value that enough backups have reached to form a majority with the primary."""
        values = sorted(by_backup.values(), reverse=True)
        needed = self.majority - 1
        return values[needed - 1] if len(values) >= needed else default

    def send_to_group(self, message: Message) -> None:
        for member in self.members:
            if member != self.id:
                self.send(member, message)

    # The state machine

    def initial_state(self) -> dict[str, Any]:
        return {"values": {}, "sessions": {}}

    def execute(self, command: Any) -> Message | None:
        """Apply a command to the state, and return the response for its client, if it has one."""
        values, sessions = self.state["values"], self.state["sessions"]
        if isinstance(command, Get):
            return Reply(values.get(command.key))
        session = sessions.get(command.client)
        if session and command.number <= session["number"]:
            return Reply(session["value"])  # The response to an earlier request is ignored, so any value will do.
        previous = None if isinstance(command, Move) else values.get(command.key)
        sessions[command.client] = {"number": command.number, "shard": shard_of(command), "value": previous}
        self.write(command, previous)
        return Reply(previous)

    def write(self, request: Any, previous: str | None) -> None:
        """Make the change that a new request asks for."""
        if isinstance(request, Put) or request.expected == previous:
            self.state["values"][request.key] = request.value

    def load_checkpoint(self) -> None:
        self.state = json.loads(self.history.checkpoint)
        self.commit = self.history.checkpoint_op

    def commit_up_to(self, op: int) -> None:
        """Execute the log up to an op number, and take a checkpoint if one is due."""
        if op <= self.commit:
            return
        for command in self.history.after(self.commit)[: op - self.commit]:
            self.commit += 1
            self.respond(command, self.execute(command))
        if self.commit - self.history.checkpoint_op > self.MOST_ENTRIES:
            uncommitted = self.history.after(self.commit)
            self.history = History(self.history.normal_view, self.commit, json.dumps(self.state), uncommitted)
            self.save()

    # Clients

    @on(Request)
    def on_request(self, request: Request, sender: str) -> None:
        if request.client in self.waiting and request.number < self.waiting[request.client][0].number:
            return
        self.waiting[request.client] = (request, sender, self.now())
        if self.is_primary:
            self.serve()
        elif self.is_suspicious():
            self.suspect()  # Keep the request, because this node may be the next primary.
        elif self.is_normal:
            self.redirect_clients()

    def serve(self) -> None:
        """Work on the waiting requests as the primary."""
        self.order([request for request, _, _ in self.waiting.values()])

    def respond(self, command: Any, response: Message | None) -> None:
        if response is None or command.client not in self.waiting:
            return
        request, address, _ = self.waiting[command.client]
        if request.number == command.number:
            del self.waiting[command.client]
            self.send(address, response)

    def redirect_clients(self) -> None:
        for _, address, _ in self.waiting.values():
            self.send(address, Redirect())
        self.waiting.clear()

    # Normal operation

    def order(self, commands: list[Any]) -> None:
        """Append the commands that are not in flight already, and send them to the backups."""
        previous_op = self.history.op
        in_flight = set(self.history.after(self.commit))
        new_commands = tuple(command for command in commands if command not in in_flight)
        if new_commands:
            self.append(new_commands)
            self.send_round(previous_op)

    def append(self, commands: tuple[Command, ...]) -> None:
        self.history = replace(self.history, log=self.history.log + commands)
        self.save()

    def prepare_after(self, op: int) -> Prepare:
        return Prepare(self.view, op, self.history.after(op), self.commit, self.now())

    def send_round(self, previous_op: int) -> None:
        self.send_to_group(self.prepare_after(previous_op))

    @on(Prepare)
    def on_prepare(self, prepare: Prepare, sender: str) -> None:
        if prepare.view < self.view:
            return
        if prepare.view > self.history.normal_view or prepare.previous_op > self.history.op:
            self.send(sender, GetState(self.history.normal_view, self.history.op))
            return
        # Within a view, every log is a prefix of the primary's, so there are no conflicts to resolve.
        missing = prepare.commands[self.history.op - prepare.previous_op :]
        if missing:
            self.append(missing)
        self.acknowledge(prepare.commit, prepare.sent_at)

    def acknowledge(self, commit: int, sent_at: float) -> None:
        """Answer the primary, whose log this node has just stored."""
        self.heard_at = self.now()
        self.probed_at = inf
        self.suspecters.clear()
        self.promised_until = self.now() + self.LEASE
        self.send(self.primary, PrepareOk(self.view, self.history.op, sent_at))
        self.commit_up_to(commit)
        if self.waiting:
            self.redirect_clients()

    @on(PrepareOk)
    def on_prepare_ok(self, ok: PrepareOk, sender: str) -> None:
        if ok.view != self.view or not self.is_primary:
            return
        self.acked_op[sender] = max(ok.op, self.acked_op.get(sender, 0))
        self.acked_time[sender] = max(ok.sent_at, self.acked_time.get(sender, -inf))
        self.commit_up_to(self.reached_by_majority(self.acked_op, 0))
        self.serve()

    # State transfer

    @on(GetState)
    def on_get_state(self, request: GetState, sender: str) -> None:
        if not self.is_primary:
            return
        if request.normal_view == self.view and request.op >= self.history.checkpoint_op:
            self.send(sender, self.prepare_after(request.op))
        else:
            self.send(sender, self.whole_state())

    def whole_state(self) -> StartView:
        return StartView(self.history, self.commit, self.now())

    @on(StartView)
    def on_start_view(self, start: StartView, sender: str) -> None:
        view = start.history.normal_view
        if view < self.view:
            return
        # A late copy must not remove commands that this node has acknowledged in the same view.
        if view > self.history.normal_view or start.history.op > self.history.op:
            self.adopt(start.history)
        self.acknowledge(start.commit, start.sent_at)

    def adopt(self, history: History) -> None:
        """Enter a started view. Its history contains every command that this node has executed."""
        self.view = history.normal_view
        self.history = history
        self.save()
        if history.checkpoint_op > self.commit:
            self.load_checkpoint()
        self.reset_view_state()

    # Failure detection

    @on(Tick)
    def on_tick(self, _: Tick) -> None:
        self.set_timer(Tick(), after=self.HEARTBEAT_INTERVAL)
        if self.is_primary:
            self.tick_as_primary()
            return
        if not self.is_normal:
            self.announce_view_change()
        elif self.now() - self.heard_at >= self.PROBE_INTERVAL:
            self.probe()
        if self.is_suspicious():
            self.suspect()

    def tick_as_primary(self) -> None:
        confirmed_at = self.reached_by_majority(self.acked_time, self.entered_at)
        if self.now() - confirmed_at > self.QUORUM_TIMEOUT:
            # Otherwise, the backups that still hear this primary would never vote against it.
            self.change_view(self.view + 1)
        elif self.waiting or self.commit < self.history.op:
            self.send_round(self.commit)

    def probe(self) -> None:
        self.probed_at = min(self.probed_at, self.now())
        self.send(self.primary, GetState(self.history.normal_view, self.history.op))

    def is_suspicious(self) -> bool:
        """Return whether the primary is late in answering a probe or in starting its view."""
        if self.is_normal:
            return self.now() - self.probed_at > self.PROBE_TIMEOUT
        return self.now() - self.entered_at > self.VIEW_CHANGE_TIMEOUT

    def suspect(self) -> None:
        self.send_to_group(Suspect(self.view))
        self.count_vote(self.id)

    @on(Suspect)
    def on_suspect(self, vote: Suspect, sender: str) -> None:
        self.join(vote.view)
        if vote.view == self.view:
            self.count_vote(sender)
        elif self.is_primary:
            self.send(sender, self.whole_state())

    def count_vote(self, voter: str) -> None:
        self.suspecters.add(voter)
        if self.is_suspicious():
            self.suspecters.add(self.id)
        if len(self.suspecters) >= self.majority:
            self.join(self.view + 1)

    # View changes

    def join(self, view: int) -> None:
        """Change to a view if it is later, unless a promise forbids that. The next tick brings another chance."""
        if view > self.view and self.now() >= self.promised_until:
            self.change_view(view)

    def change_view(self, view: int) -> None:
        self.view = view
        self.save()
        self.reset_view_state()
        self.announce_view_change()

    def announce_view_change(self) -> None:
        self.send_to_group(StartViewChange(self.view))
        if self.primary != self.id:
            self.send(self.primary, DoViewChange(self.view, self.history))

    @on(StartViewChange)
    def on_start_view_change(self, notice: StartViewChange, sender: str) -> None:
        self.join(notice.view)
        if self.is_primary:
            self.send(sender, self.whole_state())  # The sender has missed the start of this view.

    @on(DoViewChange)
    def on_do_view_change(self, report: DoViewChange, sender: str) -> None:
        self.join(report.view)
        if report.view != self.view or self.is_normal:
            return
        self.histories[sender] = report.history
        self.histories[self.id] = self.history
        if len(self.histories) >= self.majority:
            # One of these nodes has stored each committed command, and so has any history that ranks above its own.
            best = max(self.histories.values(), key=lambda history: (history.normal_view, history.op))
            self.adopt(replace(best, normal_view=self.view))
            self.send_to_group(self.whole_state())
            self.serve()


class FastStore(Store):
    """A store that reads under a lease, batches writes, and probes the primary when a client turns to a backup."""

    PROBE_INTERVAL = 0.4
    PROBE_TIMEOUT = 0.03
    LEASE = 0.05  # This is short, because a view change has to wait for it.

    def reset_view_state(self) -> None:
        super().reset_view_state()
        self.round_sent_at = -inf

    def send_round(self, previous_op: int) -> None:
        self.round_sent_at = self.now()
        super().send_round(previous_op)

    def on_request(self, request: Request, sender: str) -> None:
        # A client that comes to a backup may have found the primary dead.
        if self.is_normal and not self.is_primary and self.probed_at == inf:
            self.probe()
        super().on_request(request, sender)

    def serve(self) -> None:
        if self.commit == self.history.op:  # Writes that arrive while a batch is in flight form the next batch.
            self.order([request for request, _, _ in self.waiting.values() if not isinstance(request, Get)])
        # An earlier primary may have answered any inherited command, so reads must wait for all of them.
        if self.commit >= self.inherited_op:
            self.serve_reads()

    def serve_reads(self) -> None:
        """Answer the reads that arrived before the end of the lease, and renew the lease for the others."""
        # No later view can have started before this time, because a majority has promised to stay.
        lease_end = self.reached_by_majority(self.acked_time, -inf) + self.LEASE
        for request, _, arrived_at in list(self.waiting.values()):
            if not isinstance(request, Get):
                continue
            if arrived_at < lease_end:
                self.respond(request, self.execute(request))
            elif arrived_at >= self.round_sent_at + self.LEASE:
                self.send_round(self.history.op)


class ShardedStore(FastStore):
    """A store in which the source of a move offers the shard, and the target fetches it and later releases it.

    The source records a `Move` in its deduplication table, which it sends along with the shard. The administrator
    therefore gets its `Reply` from the target, as the answer to a duplicate, once the shard has been installed.
    """

    def initial_state(self) -> dict[str, Any]:
        return super().initial_state() | {
            "owned": [self.initial_owner(shard) == self.group for shard in range(SHARDS)],
            "epochs": [0] * SHARDS,  # The latest move of each shard that involved this group.
            "outgoing": [None] * SHARDS,  # The target and the parcel of that move, until the target releases it.
        }

    def on_request(self, request: Any, sender: str) -> None:
        # A backup may not know yet that its group owns the shard, so it has to check on the primary in any case.
        if self.is_primary and self.commit >= self.inherited_op and not self.state["owned"][shard_of(request)]:
            self.send(sender, Redirect())
        else:
            super().on_request(request, sender)

    def execute(self, command: Any) -> Message | None:
        if isinstance(command, Install):
            self.install(command)
            return None
        if isinstance(command, Release):
            if self.is_outgoing(command.shard, command.epoch):
                self.state["outgoing"][command.shard] = None
            return None
        if not self.state["owned"][shard_of(command)]:
            return Redirect()
        response = super().execute(command)
        # If the command has given the shard away, only the target can tell when the move is complete.
        return response if self.state["owned"][shard_of(command)] else Redirect()

    def write(self, request: Any, previous: str | None) -> None:
        if not isinstance(request, Move):
            super().write(request, previous)
        elif request.target != self.group:
            self.give_away(request.shard, request.target)

    def give_away(self, shard: int, target: str) -> None:
        """Stop serving a shard, and pack it into a parcel for the target."""
        values, sessions = self.state["values"], self.state["sessions"]
        moved_values = {key: values.pop(key) for key in list(values) if shard_of(key) == shard}
        # Both groups need every client's number to reject old requests, but a reply's value belongs to its shard.
        moved_sessions = {}
        for client, session in sessions.items():
            without_value = session | {"value": None}
            if session["shard"] == shard:
                moved_sessions[client] = session
                sessions[client] = without_value
            else:
                moved_sessions[client] = without_value
        self.state["owned"][shard] = False
        self.state["epochs"][shard] += 1
        self.state["outgoing"][shard] = {"target": target, "parcel": json.dumps([moved_values, moved_sessions])}

    def install(self, command: Install) -> None:
        """Take over a shard, and merge the source's deduplication table into this group's."""
        if self.has_seen(command.shard, command.epoch):
            return
        moved_values, moved_sessions = json.loads(command.parcel)
        self.state["values"].update(moved_values)
        sessions = self.state["sessions"]
        for client, session in moved_sessions.items():
            known_number = sessions[client]["number"] if client in sessions else -inf
            brings_value = session["number"] == known_number and session["shard"] == command.shard
            if session["number"] > known_number or brings_value:
                sessions[client] = session
        self.state["owned"][command.shard] = True
        self.state["epochs"][command.shard] = command.epoch
        self.state["outgoing"][command.shard] = None  # A shard that has come back must have reached its target.

    def has_seen(self, shard: int, epoch: int) -> bool:
        return bool(epoch <= self.state["epochs"][shard])

    def is_outgoing(self, shard: int, epoch: int) -> bool:
        return self.state["outgoing"][shard] is not None and epoch == self.state["epochs"][shard]

    def tick_as_primary(self) -> None:
        super().tick_as_primary()
        for shard, outgoing in enumerate(self.state["outgoing"]):
            if outgoing is not None:
                for node in self.groups[outgoing["target"]]:
                    self.send(node, Offer(shard, self.state["epochs"][shard]))

    @on(Offer)
    def on_offer(self, offer: Offer, sender: str) -> None:
        if self.is_primary:
            answer = Release if self.has_seen(offer.shard, offer.epoch) else Fetch
            self.send(sender, answer(offer.shard, offer.epoch))

    @on(Fetch)
    def on_fetch(self, fetch: Fetch, sender: str) -> None:
        if self.is_outgoing(fetch.shard, fetch.epoch):
            self.send(sender, Install(fetch.shard, fetch.epoch, self.state["outgoing"][fetch.shard]["parcel"]))

    @on(Install)
    def on_install(self, command: Install, sender: str) -> None:
        if self.is_primary and not self.has_seen(command.shard, command.epoch):
            self.order([command])

    @on(Release)
    def on_release(self, command: Release, sender: str) -> None:
        if self.is_primary and self.is_outgoing(command.shard, command.epoch):
            self.order([command])
