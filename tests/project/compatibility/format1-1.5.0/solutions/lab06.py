from ds101.labs.lab06 import late_text


from ds101 import Cluster, on
from ds101.labs import NotYet, check
from ds101.labs.lab06 import LOCK, STORE, Acquire, Granted, LeaseOver, Read, Refused, Release, RenewalDue, Save, Server, Text, Write, Written


class Store(Server):
    """A store for one string that refuses writes with a stale fencing token,
    even after a crash."""

    @on(Write)
    def write(self, request: Write, holder):
        """Store the text and reply Written,
        or reply Refused if the token is stale. Both name request.client."""
        ### BEGIN SOLUTION
        if request.token < self.storage.get("token", 0):
            self.send(holder, Refused(request.client))
            return
        self.storage["token"] = request.token
        self.storage["text"] = request.text
        self.send(holder, Written(request.client))
        ### END SOLUTION

    @on(Read)
    def read(self, request: Read, client):
        """Reply with a Text that contains the most recently accepted text."""
        ### BEGIN SOLUTION
        self.send(client, Text(self.storage.get("text", "")))
        ### END SOLUTION


from ds101.labs.lab06.pictures import lease_timeline


class LockService(Server):
    """A service that leases the lock to one client at a time,
    in FIFO order."""

    def start(self):
        """Initialize the service. After a crash,
        a client may still hold a lease that was granted earlier."""
        ### BEGIN SOLUTION
        self.holder = "unknown"
        self.waiting = {}  # Maps each waiting client, in FIFO order, to its latest asked_at.
        self.set_timer(LeaseOver(), after=self.LEASE)
        ### END SOLUTION

    @on(Acquire)
    def acquire(self, request: Acquire, client):
        """Renew the holder's lease with the same token.
        Queue any other client, and grant the lock if it is unheld.

        A waiting client keeps its position when it retries.
        A grant repeats the asked_at of its latest request.
        """
        ### BEGIN SOLUTION
        if client == self.holder:
            self.grant(client, request.asked_at)
        else:
            self.waiting[client] = request.asked_at
            if self.holder is None:
                self.next_turn()
        ### END SOLUTION

    @on(Release)
    def release(self, release: Release, client):
        """End the current turn,
        unless the message belongs to an earlier turn."""
        ### BEGIN SOLUTION
        if release.token == self.storage.get("token"):
            self.next_turn()
        ### END SOLUTION

    @on(LeaseOver)
    def take_back(self, timer: LeaseOver):
        """End the current turn: the holder has not renewed its lease in time,
        so the lock is free."""
        ### BEGIN SOLUTION
        self.next_turn()

    def next_turn(self):
        """Grant the lock, with a new token, to the client that has waited longest."""
        self.holder = next(iter(self.waiting), None)
        if self.holder is not None:
            self.storage["token"] = self.storage.get("token", 0) + 1
            self.grant(self.holder, self.waiting.pop(self.holder))

    def grant(self, client, asked_at):
        """Grant a lease that starts now."""
        self.send(client, Granted(self.storage["token"], asked_at))
        self.set_timer(LeaseOver(), after=self.LEASE)
        ### END SOLUTION


class Holder(Server):
    """A node that writes for its clients only while it is certain
    that it holds the lock."""

    def start(self):
        """Start without a lease, and request the lock."""
        ### BEGIN SOLUTION
        self.token, self.until = 0, 0.0  # The lease's token, and its expiry on this node's clock.
        self.ask(RenewalDue())
        ### END SOLUTION

    @on(RenewalDue)
    def ask(self, timer: RenewalDue):
        """Send Acquire, whether or not this node holds the lock,
        and repeat after RENEWAL seconds."""
        ### BEGIN SOLUTION
        self.send(LOCK, Acquire(self.now()))
        self.set_timer(timer, after=self.RENEWAL)
        ### END SOLUTION

    @on(Granted)
    def hold(self, granted: Granted, service):
        """Trust the lease until LEASE / DRIFT seconds after it was requested.
        Grants may arrive out of order."""
        ### BEGIN SOLUTION
        until = granted.asked_at + self.LEASE / self.DRIFT
        if until > self.until:
            self.token, self.until = granted.token, until
        ### END SOLUTION

    @on(Save)
    def save(self, request: Save, client):
        """Send the store a Write for this client if the lease is valid.
        Otherwise, reply Refused."""
        ### BEGIN SOLUTION
        if self.now() < self.until:
            self.send(STORE, Write(request.text, self.token, client))
        else:
            self.send(client, Refused(client))
        ### END SOLUTION

    @on(Written, Refused)
    def report(self, answer: Written | Refused, store):
        """Relay the store's reply to the client that it names."""
        ### BEGIN SOLUTION
        self.send(answer.client, answer)
        ### END SOLUTION
