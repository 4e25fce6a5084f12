from ds101.labs.lab03 import false_alarm


from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab03 import Ack, AckTimeout, Detector, Heartbeat, Ping, PingRequest, Round, Silence


class FixedDetector(Detector):
    """A failure detector that suspects a peer
    after TIMEOUT seconds without a heartbeat."""

    def start(self):
        """Begin to watch every peer, and schedule the first round."""
        ### BEGIN SOLUTION
        for peer in self.peers:
            self.set_timer(Silence(peer), after=self.TIMEOUT)
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Round)
    def beat(self, timer: Round):
        """Send a heartbeat to every peer, and schedule the next round."""
        ### BEGIN SOLUTION
        self.broadcast(Heartbeat())
        self.set_timer(timer, after=self.PERIOD)
        ### END SOLUTION

    @on(Heartbeat)
    def hear(self, heartbeat: Heartbeat, peer):
        """Trust the peer, and measure its silence from now on."""
        ### BEGIN SOLUTION
        self.trust(peer)
        self.set_timer(Silence(peer), after=self.timeout_for(peer))

    def timeout_for(self, peer):
        """Return the length of the silence after which this peer is suspected."""
        return self.TIMEOUT
        ### END SOLUTION

    @on(Silence)
    def time_out(self, timer: Silence):
        """Handle the timeout of timer.peer.
        If you set no Silence timers, write `pass`."""
        ### BEGIN SOLUTION
        self.suspect(timer.peer)
        ### END SOLUTION


from ds101.labs import operate


class AdaptiveDetector(FixedDetector):
    """A failure detector that increases a peer's timeout
    after each false suspicion."""

    def start(self):
        """Give every peer its initial timeout,
        and then start like a FixedDetector, with super().start()."""
        ### BEGIN SOLUTION
        self.timeouts = dict.fromkeys(self.peers, self.TIMEOUT)
        super().start()
        ### END SOLUTION

    @on(Heartbeat)
    def hear(self, heartbeat: Heartbeat, peer):
        """Increase the peer's timeout if it was suspected.
        Then trust it, and measure its silence from now on."""
        ### BEGIN SOLUTION
        if self.is_suspected(peer):
            self.timeouts[peer] *= 2
        super().hear(heartbeat, peer)

    def timeout_for(self, peer):
        """Return this peer's current timeout."""
        return self.timeouts[peer]
        ### END SOLUTION


class Prober(Detector):
    """A failure detector that probes one peer per round,
    and asks helpers before it suspects that peer."""

    def start(self):
        """Initialize the state, and schedule the first round."""
        ### BEGIN SOLUTION
        self.order = self.random.sample(self.peers, len(self.peers))
        self.number, self.target, self.answered = 0, None, False
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Round)
    def probe(self, timer: Round):
        """Conclude the previous probe, if any.
        Then ping the next target, and set both timers."""
        ### BEGIN SOLUTION
        if self.target is not None:
            self.conclude(self.target, self.answered)
        self.number += 1
        self.target = self.order[self.number % len(self.order)]
        self.answered = False
        self.send(self.target, Ping(self.id, self.number, self.outgoing_news()))
        self.set_timer(AckTimeout(), after=self.PERIOD / 3)
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(AckTimeout)
    def ask_helpers(self, timer: AckTimeout):
        """Send a PingRequest to each helper,
        unless the probe has been answered."""
        ### BEGIN SOLUTION
        if not self.answered:
            others = [peer for peer in self.peers if peer != self.target]
            for helper in self.random.sample(others, min(self.HELPERS, len(others))):
                self.send(helper, PingRequest(self.target, self.number))
        ### END SOLUTION

    @on(PingRequest)
    def help_probe(self, request: PingRequest, origin):
        """Ping the request's target on behalf of the origin."""
        ### BEGIN SOLUTION
        self.send(request.target, Ping(origin, request.number, self.outgoing_news()))
        ### END SOLUTION

    @on(Ping)
    def answer(self, ping: Ping, sender):
        """Reply to the sender with an Ack."""
        self.merge_news(ping.news)
        ### BEGIN SOLUTION
        self.send(sender, Ack(ping.origin, ping.number, self.outgoing_news()))
        ### END SOLUTION

    @on(Ack)
    def receive_ack(self, ack: Ack, sender):
        """Pass the Ack on if its origin is another node.
        Otherwise, record whether it answers the current probe."""
        self.merge_news(ack.news)
        ### BEGIN SOLUTION
        if ack.origin != self.id:
            self.send(ack.origin, ack)
        elif ack.number == self.number:
            self.answered = True
        ### END SOLUTION

    def conclude(self, target, answered):
        """Trust the target if it answered the probe,
        and suspect it otherwise."""
        ### BEGIN SOLUTION
        if answered:
            self.trust(target)
        else:
            self.suspect(target)
        ### END SOLUTION


class Swim(Prober):
    """A Prober that spreads its verdicts with its probes,
    and refutes suspicions about itself."""

    def start(self):
        """Create the table, and then start like a Prober."""
        ### BEGIN SOLUTION
        self.table = dict.fromkeys([self.id, *self.peers], (0, False))
        super().start()
        ### END SOLUTION

    def outgoing_news(self):
        """Return the table, as a dict from node names
        to (incarnation, suspected) tuples."""
        ### BEGIN SOLUTION
        return self.table
        ### END SOLUTION

    def merge_news(self, news):
        """Keep the newer entry for each peer and update the verdict.
        Refute a suspicion about this node."""
        ### BEGIN SOLUTION
        for node, entry in news.items():
            incarnation, suspected = max(self.table[node], entry)
            if node == self.id:
                self.table[node] = (incarnation + 1 if suspected else incarnation, False)
            else:
                self.table[node] = (incarnation, suspected)
                super().conclude(node, not suspected)
        ### END SOLUTION

    def conclude(self, target, answered):
        """If the probe failed, suspect the target's current incarnation."""
        ### BEGIN SOLUTION
        if not answered:
            self.merge_news({target: (self.table[target][0], True)})
        ### END SOLUTION
