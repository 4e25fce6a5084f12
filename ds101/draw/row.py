"""`Row`, one line in a report's list of steps.

>>> row = Row("n1   adds 3", number=4, who="n1", what="adds 3")
>>> row, row.number, row.what
('n1   adds 3', 4, 'adds 3')
"""

SUMMARY = "summary"  # The kind of a row that stands for omitted or repeated steps.
PREFORMATTED = "preformatted"  # The kind of a row whose text includes its own label, and is shown as it is.


class Row(str):
    """A line of text that also keeps its columns, so that no report has to find them in the text again.

    Attributes:
        kind: The kind of event that the row describes, such as "deliver" or "log", or `SUMMARY` or `PREFORMATTED`.
        number: The number of the step, as in the debugger, or None if the row is not the execution of a handler.
        time: The time of the event, or an empty string if the run has no clock.
        who: The node, or the sender and the receivers of a message.
        what: The message, the timer or a description of the event.
        aside: What happened to the message, such as a delay or a loss.
        changes: The changes to the node's attributes.
        remarks: The annotations at the end of the row, such as the lead that points to it.
    """

    kind: str
    number: int | None
    time: str
    who: str
    what: str
    aside: str
    changes: tuple[str, ...]
    remarks: tuple[str, ...]

    # Every column has a default, because `pickle` and `copy` pass only the text, and restore the attributes afterward.
    def __new__(
        cls,
        text: str,
        *,
        kind: str = "",
        number: int | None = None,
        time: str = "",
        who: str = "",
        what: str = "",
        aside: str = "",
        changes: tuple[str, ...] = (),
        remarks: tuple[str, ...] = (),
    ) -> Row:
        row = super().__new__(cls, text)
        row.kind = kind
        row.number = number
        row.time = time
        row.who = who
        row.what = what
        row.aside = aside
        row.changes = changes
        row.remarks = remarks
        return row
