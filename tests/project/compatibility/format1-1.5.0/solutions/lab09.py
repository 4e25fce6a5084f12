from ds101.labs.lab09 import sold_twice


from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab09 import Ack, Forward, Installed, Reply, Request, Server, Transfer, kill_primaries, plot_failover


class Store(Server):
    """A key-value store that executes each request at most once."""

    def start(self):
        """Create the empty store and the deduplication table."""
        super().start()
        ### BEGIN SOLUTION
        self.data = {}
        self.latest = {}  # For each client, the number and the result of its latest request.
        ### END SOLUTION

    def execute(self, request: Request):
        """Apply the request unless it is a duplicate or superseded,
        and return a Reply. Do not send anything.

        For a superseded request, return the client's latest reply,
        or None if your callers handle that.
        """
        ### BEGIN SOLUTION
        seq, value = self.latest.get(request.client, (0, None))
        if request.seq > seq:
            seq, value = request.seq, self.data.get(request.key, "")
            if request.op == "put":
                value = request.value
            elif request.op == "append":
                value += request.value
            self.data[request.key] = value
            self.latest[request.client] = (seq, value)
        return Reply(request.client, seq, value)  # For an outdated request, this repeats the latest reply.
        ### END SOLUTION

    @on(Request)
    def serve(self, request: Request, sender):
        """If this server is the primary, execute the request and reply."""
        ### BEGIN SOLUTION
        if self.view.primary == self.id:
            self.send(sender, self.execute(request))
        ### END SOLUTION


class Replica(Store):
    """A server that acts as the primary or the backup,
    depending on its view."""

    def start(self):
        """Initialize the state that replication needs."""
        super().start()
        ### BEGIN SOLUTION
        self.queue = []  # The requests that await a reply, with their senders. Only the first has been forwarded.
        self.executed = 0  # The index of the last request that this server has executed.
        ### END SOLUTION

    @on(Request)
    def serve(self, request: Request, sender):
        """If this server is the primary,
        start to replicate the request or put it in line."""
        ### BEGIN SOLUTION
        if self.view.primary == self.id and (request, sender) not in self.queue:
            self.queue.append((request, sender))
            if len(self.queue) == 1:
                self.tick()
        ### END SOLUTION

    def tick(self):
        """Send whatever the backup has not acknowledged.
        Without a backup, serve the waiting requests."""
        ### BEGIN SOLUTION
        while self.queue and self.view.backup is None:
            self.finish_first()
        if self.queue:
            self.send(self.view.backup, Forward(self.view.number, self.executed + 1, self.queue[0][0]))

    def finish_first(self):
        """Execute the first request in the queue, and reply."""
        request, sender = self.queue.pop(0)
        self.executed += 1
        self.send(sender, self.execute(request))
        ### END SOLUTION

    @on(Forward)
    def follow(self, forward: Forward, primary):
        """As the backup, execute a request
        from the current view in the right order, and acknowledge it."""
        ### BEGIN SOLUTION
        if forward.view == self.view.number:
            if forward.index == self.executed + 1:
                self.executed += 1
                self.execute(forward.request)
            self.send(primary, Ack(forward.view, forward.index))
        ### END SOLUTION

    @on(Ack)
    def commit(self, ack: Ack, backup):
        """As the primary, finish the request that the backup has acknowledged,
        and continue with the next."""
        ### BEGIN SOLUTION
        if ack.view == self.view.number and ack.index == self.executed + 1:
            self.finish_first()
            self.tick()
        ### END SOLUTION

    def view_changed(self):
        """Decide what happens to the requests that are still waiting."""
        ### BEGIN SOLUTION
        if self.view.primary != self.id:
            self.queue = []
        ### END SOLUTION


from ds101.labs import operate


class RecoveringReplica(Replica):
    """A replica that transfers its state to each new backup."""

    def start(self):
        """Initialize the state that tracks the transfer."""
        super().start()
        ### BEGIN SOLUTION
        self.synced_view = 1  # The latest view whose transfer has finished. View 1 needs none.
        ### END SOLUTION

    def tick(self):
        """As the primary, send the state until the backup has it.
        Otherwise, behave like Replica."""
        ### BEGIN SOLUTION
        if self.view.primary == self.id and self.view.backup and self.synced_view != self.view.number:
            self.send(self.view.backup, Transfer(self.view.number, (self.data, self.latest, self.executed)))
        else:
            super().tick()
        ### END SOLUTION

    @on(Transfer)
    def install(self, transfer: Transfer, primary):
        """As the backup, adopt the primary's state, call self.ready(),
        and acknowledge the transfer."""
        ### BEGIN SOLUTION
        if transfer.view == self.view.number:
            if self.synced_view != transfer.view:
                data, latest, self.executed = transfer.state
                self.data = dict(data)
                self.latest = dict(latest)
                self.synced_view = transfer.view
                self.ready()
            self.send(primary, Installed(transfer.view))
        ### END SOLUTION

    @on(Installed)
    def resume(self, installed: Installed, backup):
        """As the primary, continue with the waiting requests."""
        ### BEGIN SOLUTION
        if installed.view == self.view.number:
            self.synced_view = installed.view
            self.tick()
        ### END SOLUTION
