from ds101.labs.lab02 import lost_reply


from ds101 import Cluster, Node, on
from ds101.labs import NotYet, check
from ds101.labs.lab02 import RETRY, SERVER, Cancel, Cancelled, Charge, Charges, Deadline, Done, Failed, GiveUpDue, Read, Refused, Reply, Request, RetryDue, Unknown


class Server(Node):
    """A server that executes each operation at most once
    and remembers one answer per client."""

    def start(self):
        """Load the state from storage,
        which is empty the first time that the server starts."""
        ### BEGIN SOLUTION
        saved = self.storage.get("state", {"charges": {}, "answers": {}})
        self.charges = dict(saved["charges"])  # The number of charges for each card.
        self.answers = dict(saved["answers"])  # The latest answer for each client.
        ### END SOLUTION

    @on(Request)
    def execute(self, request: Request, sender):
        """Charge the card and send a Reply if the operation is new.

        Resend the saved answer for a duplicate.
        Ignore the request if its client has sent a higher number.
        """
        ### BEGIN SOLUTION
        if self.is_new(request):
            self.charges[request.card] = self.charges.get(request.card, 0) + 1
            self.keep(request, Reply(request.number, request.card, self.charges[request.card]))
        self.answer(request, sender)

    def is_new(self, request):
        """Return whether the number is higher than any that this client has sent before."""
        known = self.answers.get(request.client)
        return known is None or request.number > known.number

    def keep(self, request, answer):
        """Store the charges and the answer in one atomic write."""
        self.answers[request.client] = answer
        self.storage["state"] = {"charges": self.charges, "answers": self.answers}

    def answer(self, request, sender):
        """Send the saved answer if it belongs to this operation."""
        kept = self.answers[request.client]
        if kept.number == request.number:
            self.send(sender, kept)
        ### END SOLUTION

    @on(Cancel)
    def cancel(self, request: Cancel, sender):
        """Record the operation as canceled and send Cancelled
        if the operation is new.

        Resend the saved answer for a known operation.
        Ignore the message if its client has sent a higher number.
        """
        ### BEGIN SOLUTION
        if self.is_new(request):
            self.keep(request, Cancelled(request.number))
        self.answer(request, sender)
        ### END SOLUTION

    @on(Read)
    def read(self, request: Read, reader):
        """Answer with Charges,
        the number of times that the card has been charged."""
        ### BEGIN SOLUTION
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))
        ### END SOLUTION


class Client(Node):
    """A ticket reader that retries each charge
    and reports Done, Failed or Unknown by the deadline."""

    def start(self):
        """Start with no operation in progress.
        The first operation will have the number 1."""
        ### BEGIN SOLUTION
        self.number = 0  # The sequence number of the latest operation.
        self.passenger = None  # The waiting passenger, or None if no operation is in progress.
        self.card = ""  # The card to charge.
        self.gives_up = False  # Whether the operation is being canceled.
        self.incarnation = 0  # The server's latest known incarnation.
        self.meant_for = 0  # The incarnation that this operation is addressed to.
        ### END SOLUTION

    @on(Charge)
    def begin(self, charge: Charge, passenger):
        """Start an operation with the next sequence number:
        send the request and set the timers."""
        ### BEGIN SOLUTION
        self.number += 1
        self.passenger, self.card = passenger, charge.card
        self.gives_up, self.meant_for = False, self.incarnation
        self.set_timer(GiveUpDue(self.number), after=0.75 * charge.within)
        self.set_timer(Deadline(self.number), after=charge.within)
        self.ask()

    def ask(self):
        """Send the request, or the cancellation after giving up, and schedule a retry."""
        if self.gives_up:
            self.send(SERVER, Cancel(self.id, self.number, self.meant_for))
        else:
            self.send(SERVER, Request(self.id, self.number, self.card, self.meant_for))
        self.set_timer(RetryDue(self.number), after=RETRY)
        ### END SOLUTION

    @on(RetryDue)
    def retry(self, due: RetryDue):
        """Retry the current operation, which has not been answered yet."""
        ### BEGIN SOLUTION
        self.ask()
        ### END SOLUTION

    @on(GiveUpDue)
    def give_up(self, due: GiveUpDue):
        """Stop requesting the operation
        and start asking the server to cancel it."""
        ### BEGIN SOLUTION
        self.gives_up = True
        self.ask()
        ### END SOLUTION

    @on(Deadline)
    def stop_waiting(self, due: Deadline):
        """Report the outcome of an operation
        that has reached its deadline without an answer."""
        ### BEGIN SOLUTION
        self.tell(Unknown())

    def tell(self, outcome):
        """Report the outcome to the passenger and end the operation."""
        self.send(self.passenger, outcome)
        self.passenger = None
        for timer in (RetryDue, GiveUpDue, Deadline):
            self.cancel_timer(timer(self.number))

    def concerns_me(self, answer):
        """Return whether the answer belongs to the operation in progress."""
        return self.passenger is not None and answer.number == self.number
        ### END SOLUTION

    @on(Reply)
    def succeed(self, reply: Reply, server):
        """Report Done if the reply belongs to the operation in progress."""
        ### BEGIN SOLUTION
        if self.concerns_me(reply):
            self.tell(Done(reply.card, reply.charges))
        ### END SOLUTION

    @on(Cancelled)
    def fail(self, cancelled: Cancelled, server):
        """Report Failed if the server canceled the operation in progress."""
        ### BEGIN SOLUTION
        if self.concerns_me(cancelled):
            self.tell(Failed())
        ### END SOLUTION

    @on(Refused)
    def be_refused(self, refused: Refused, server):
        """Learn the server's incarnation number (Task 3).

        If the operation in progress has not been addressed to any incarnation
        yet, retry it with this one. If it was addressed to an earlier
        incarnation, report Unknown.
        """
        ### BEGIN SOLUTION
        self.incarnation = max(self.incarnation, refused.incarnation)
        if not self.concerns_me(refused) or refused.incarnation <= self.meant_for:
            return
        if self.meant_for == 0:
            self.meant_for = refused.incarnation
            self.ask()
        else:
            self.tell(Unknown())
        ### END SOLUTION


from ds101.labs import operate


class VolatileServer(Node):
    """A server that keeps its state in memory
    and refuses messages for other incarnations."""

    def start(self):
        """Take and store a new incarnation number,
        and start with no charges and no saved answers."""
        ### BEGIN SOLUTION
        self.incarnation = self.storage.get("incarnation", 0) + 1
        self.storage["incarnation"] = self.incarnation
        self.charges, self.answers = {}, {}
        ### END SOLUTION

    @on(Request)
    def execute(self, request: Request, sender):
        """Handle the request as in Task 1
        if it is addressed to this incarnation, and refuse it otherwise."""
        ### BEGIN SOLUTION
        if request.incarnation != self.incarnation:
            self.refuse(request, sender)
            return
        if self.is_new(request):
            charges = self.charges[request.card] = self.charges.get(request.card, 0) + 1
            self.answers[request.client] = Reply(request.number, request.card, charges)
        self.answer_again(request, sender)

    def refuse(self, request, sender):
        """Reject the message and report the current incarnation number."""
        self.send(sender, Refused(request.number, self.incarnation))

    def is_new(self, request):
        """Return whether the number is higher than any that this client has sent to this incarnation."""
        last = self.answers.get(request.client)
        return last is None or request.number > last.number

    def answer_again(self, request, sender):
        """Send the saved answer if it belongs to this operation."""
        last = self.answers[request.client]
        if last.number == request.number:
            self.send(sender, last)
        ### END SOLUTION

    @on(Cancel)
    def cancel(self, request: Cancel, sender):
        """Handle the cancellation as in Task 1
        if it is addressed to this incarnation, and refuse it otherwise."""
        ### BEGIN SOLUTION
        if request.incarnation != self.incarnation:
            self.refuse(request, sender)
            return
        if self.is_new(request):
            self.answers[request.client] = Cancelled(request.number)
        self.answer_again(request, sender)
        ### END SOLUTION

    @on(Read)
    def read(self, request: Read, reader):
        """Answer with Charges,
        the number of times that this incarnation has charged the card."""
        ### BEGIN SOLUTION
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))
        ### END SOLUTION
