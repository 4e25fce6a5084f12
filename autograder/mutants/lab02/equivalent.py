"""lab02: generated changes that introduce no bug, each with the reason."""

NUMBERS = "The numbers differ, but they still increase."
SET_BEFORE_USE = "The attribute is set when an operation begins, before it is read."
NEXT_RETRY = "The next timer sends the message a moment later."
RELEARNED = "The client learns the current incarnation number from another refusal."
ORDER = "Both statements run before the handler returns."

EQUIVALENT = {  # By design.
    "reference": {
        "Client.start: `1` for `0`": NUMBERS,
        "Client.start: without `self.passenger = None`": SET_BEFORE_USE,
        "Client.start: without `self.card = ''`": SET_BEFORE_USE,
        "Client.start: without `self.gives_up = False`": SET_BEFORE_USE,
        "Client.start: `True` for `False`": SET_BEFORE_USE,
        "Client.start: without `self.meant_for = 0`": SET_BEFORE_USE,
        "Client.start: `1` for `0` (3)": SET_BEFORE_USE,
        "Client.begin: `2` for `1`": NUMBERS,
        "Client.give_up: without `self.ask()`": NEXT_RETRY,
        "Client.be_refused: without `self.incarnation = max(self.incarnation, refused.incarnation)`": RELEARNED,
        "Client.be_refused: without `self.ask()`": NEXT_RETRY,
        "Client.be_refused: without `self.tell(Unknown())`": "The client reports Unknown at the deadline.",
        "VolatileServer.start: `1` for `0`": NUMBERS,
        "VolatileServer.start: `2` for `1`": NUMBERS,
        "VolatileServer.start: `self.storage['incarnation'] = self.incarnation` one step later": ORDER,
    },
    "alternative 1": {
        "Client.start: without `self.operation: Operation | None = None`": SET_BEFORE_USE,
        "Client.start: `1` for `0`": NUMBERS,
        "Client.begin: `2` for `1`": NUMBERS,
        "Client.begin: `Operation(self.last, passenger, charge.card, type(self.incarnation)())` for "
        "`Operation(self.last, passenger, charge.card, self.incarnation)`": RELEARNED,
        "Client.begin: `Try(self.last, type(0)(), charge.within / TRIES)` for "
        "`Try(self.last, 0, charge.within / TRIES)`": "Both expressions are 0.",
        "Client.attempt: `timer.count <= REQUEST_TRIES` for "
        "`timer.count < REQUEST_TRIES`": "The client makes one more attempt before it cancels.",
        "Client.receive_refusal: `refused.incarnation >= self.incarnation` for "
        "`refused.incarnation > self.incarnation`": "The assignment does not change the value.",
        "Client.receive_refusal: `operation is None` for "
        "`operation is None or operation.number != refused.number`": RELEARNED,
        "Client.receive_refusal: without `self.send_attempt(is_request=True)`": NEXT_RETRY,
        "VolatileServer.start: `1` for `0`": NUMBERS,
        "VolatileServer.start: `11` for `10`": NUMBERS,
        "VolatileServer.start: `self.storage['incarnation'] = self.incarnation` one step later": ORDER,
    },
    "alternative 2": {
        "Accounts.refuses: without `return False`": "None is also false.",
        "Accounts.serve: `account.number == request.number` for "
        "`account.number == request.number and account.answer is not None`": "Only number 0 has no answer.",
        "VolatileServer.start: `1` for `0`": NUMBERS,
        "VolatileServer.start: `2` for `1`": NUMBERS,
        "Client.start: `1` for `0`": NUMBERS,
        "Client.start: without `self.operations: dict[int, dict[str, str]] = {}`": SET_BEFORE_USE,
        "Client.start: without `self.addressed_to = 0`": SET_BEFORE_USE,
        "Client.start: `1` for `0` (3)": SET_BEFORE_USE,
        "Client.start: without `self.is_cancelled = False`": SET_BEFORE_USE,
        "Client.start: `True` for `False`": SET_BEFORE_USE,
        "Client.begin: `2` for `1`": NUMBERS,
        "Client.begin: without `self.ask()`": NEXT_RETRY,
        "Client.receive_refusal: without `self.newest = max(self.newest, refused.incarnation)`": RELEARNED,
        "Client.receive_refusal: without `self.end(refused.number, Unknown())`": "The client "
        "reports Unknown at the deadline.",
    },
}
