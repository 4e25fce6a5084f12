"""The kafka workload, in which clients append messages to logs, poll the logs, and commit the offsets that they read.

As in Maelstrom, keys are strings of digits, and the messages of each key are 1, 2, 3 and so on.
"""

from collections import defaultdict
from itertools import count, islice

from ds101.history import History
from ds101.maelstrom.body import Body
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding, Requests, Workload
from ds101.maelstrom.workloads.kafka_checks import MAX_EMPTY_POLLS, check_logs
from ds101.maelstrom.workloads.kafka_commits import Commit, check_commits, final_listings, required_commits
from ds101.maelstrom.workloads.kafka_logs import MAX_KEYS, SHAPES, Logs, Message, entries_of, is_usable
from ds101.maelstrom.workloads.replies import check_replies
from ds101.verdict import Verdict

DEFAULT_KEY_COUNT = 10
REASSIGN_PROBABILITY = 1 / 8  # before each send or poll. Keys fill up quickly, so a consumer has to move on often.
CATCH_UP_PROBABILITY = 1 / 3  # that a new assignment includes keys with unread messages
CLIENT_CRASH_INTERVAL = 30.0  # average seconds between two crashes of one client, as in Maelstrom


class Kafka(Workload):
    """Clients that each act as a producer and as a consumer."""

    has_final_phase = True
    follow_ups = frozenset({"commit_offsets"})

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self._new_keys = map(str, count())
        self._active = list(islice(self._new_keys, settings.key_count or DEFAULT_KEY_COUNT))
        self._sent: defaultdict[str, set[Message]] = defaultdict(set)
        self._expected: defaultdict[str, set[Message]] = defaultdict(set)  # what the final polls wait for
        self._unread: dict[str, set[Message]] = {}  # acknowledged, but not yet returned by a poll
        self._finally_read: defaultdict[str, set[Message]] = defaultdict(set)
        self._unresponsive: set[str] = set()  # the nodes that did not reply to a final poll
        self._required_commits: dict[str, Commit] = {}

    def requests(self, client: str) -> Requests:
        """Send and poll equally often, and now and then switch to other keys."""
        positions: dict[str, int] = {}  # the offset to poll next, for each key that the client is assigned
        requests_per_crash = CLIENT_CRASH_INTERVAL * self.settings.rate / self.settings.concurrency
        while True:
            if self.random.random() * requests_per_crash < 1:
                positions = {}  # The client crashes, and its successor has to read the logs again.
            if not positions or self.random.random() < REASSIGN_PROBABILITY:
                positions = {key: positions.get(key, 0) for key in self._assignment()}
                # Maelstrom's client ignores this reply too, so a program may rely on first polls from offset 0.
                yield Body("list_committed_offsets", keys=list(positions))
            yield from self._send() if self.random.random() < 0.5 else self._consume(positions)

    def _random_slot(self) -> int:
        """Choose an index into the active keys. Each is half as likely as the one before, so that clients contend."""
        slot = 0
        while self.random.random() < 0.5:
            slot += 1
        return slot % len(self._active)

    def _assignment(self) -> list[str]:
        keys = [self._active[self._random_slot()]]
        if self.random.random() < CATCH_UP_PROBABILITY:
            keys += islice(reversed(self._unread), MAX_KEYS - 1)
        return keys

    def _send(self) -> Requests:
        slot = self._random_slot()
        key = self._active[slot]
        message = len(self._sent[key]) + 1
        self._sent[key].add(message)
        if message >= self.settings.max_writes_per_key:
            self._active[slot] = next(self._new_keys)
        request = Body("send", key=key, msg=message)
        self._expected[key].add(message)  # Assume success, because a client never sees its last reply.
        if is_usable(request, (yield request)):
            self._unread.setdefault(key, set()).add(message)
        else:
            self._expected[key].remove(message)

    def _consume(self, positions: dict[str, int]) -> Requests:
        """Poll the assigned keys, advance past the messages, and commit the last offset of each key that had any."""
        request = Body("poll", offsets=dict(positions))
        reply = yield request
        if reply is None or not is_usable(request, reply):
            return
        processed = {}
        for key, entries in entries_of(reply).items():
            if key in positions:
                processed[key] = max(offset for offset, _ in entries)
                positions[key] = max(positions[key], processed[key] + 1)
                self._mark_as_read(key, {message for _, message in entries})
        if processed:
            yield Body("commit_offsets", offsets=processed)

    def _mark_as_read(self, key: str, messages: set[Message]) -> None:
        if key in self._unread:
            self._unread[key] -= messages
            if not self._unread[key]:
                del self._unread[key]

    def prepare_final_phase(self, history: History) -> None:
        self._required_commits = required_commits(history)

    def final_requests(self, node: str) -> Requests:
        """Read every log from its beginning, retry those that lack messages, and list the committed offsets."""
        self._unresponsive.discard(node)  # The runner repeats the final phase to confirm a failure.
        self._finally_read.clear()
        keys = list(self._expected)
        if not keys:
            return
        if not self._required_commits:  # Even a short test needs one listing to check.
            yield Body("list_committed_offsets", keys=keys[:MAX_KEYS])
        positions = dict.fromkeys(keys, 0)
        for key in keys:
            yield from self._read_log(node, key, positions, set(), max_empty_polls=1)
        # Retrying costs many polls, so it is limited to the messages that no node has returned.
        for key in keys:
            yield from self._read_log(node, key, positions, self._finally_read[key], MAX_EMPTY_POLLS)
        if node not in self._unresponsive:
            yield from final_listings(self._required_commits)

    def _read_log(
        self, node: str, key: str, positions: dict[str, int], read: set[Message], max_empty_polls: int
    ) -> Requests:
        """Poll one key until `read` has all of its expected messages, or until the node makes no progress.

        Only a message that was really sent counts as progress, and only once, so the loop ends whatever the node does.
        """
        unseen = set(self._sent[key])
        attempts = empty_polls = 0
        while (
            not self._expected[key] <= read
            and empty_polls < max_empty_polls
            and attempts < 2 * max_empty_polls  # This leaves room for some errors.
            and node not in self._unresponsive
        ):
            attempts += 1
            request = Body("poll", offsets={key: positions[key]})
            reply = yield request
            if reply is None:
                self._unresponsive.add(node)
            if reply is None or not is_usable(request, reply):
                continue
            entries = entries_of(reply).get(key, [])
            empty_polls += not entries
            for offset, message in entries:
                positions[key] = max(positions[key], offset + 1)
                if message in unseen:
                    unseen.remove(message)
                    read.add(message)
                    self._finally_read[key].add(message)
                    attempts = empty_polls = 0

    def check(self, history: History, final: History) -> list[Finding]:
        """Check the shape of the replies, and then the logs that they describe."""
        replies = check_replies([*history, *final], SHAPES)
        if replies.result.verdict is Verdict.BROKEN:
            return [replies]
        findings = check_logs(Logs(history, final), self.settings)
        return [replies, *findings, check_commits(history, final, self.settings.nodes)]
