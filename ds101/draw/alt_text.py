"""The alternative text of a space-time diagram."""

from collections.abc import Sequence

from ds101.draw.diagram import DiagramModel, MessagePath, Step
from ds101.draw.notes import format_sides
from ds101.draw.repeats import Fold
from ds101.draw.selection import Gap, Selection
from ds101.text import counted, duration, plain

FAULTS = ("crash", "restart", "pause", "resume", "partition", "heal")


def default_title(model: DiagramModel) -> str:
    """Return the title of a diagram for which the caller gave none."""
    return f"Space-time diagram of {', '.join(plain(lane) for lane in model.lanes) or 'an empty trace'}"


def alt_text(model: DiagramModel, selection: Selection, message_paths: Sequence[MessagePath]) -> str:
    """Describe the lanes, the number of messages, the faults, and anything that the diagram omits."""
    lost = sum(1 for message_path in message_paths if message_path.lost is not None)
    messages = counted(len(message_paths), "message")
    sentences = [f"Time runs downward. Lanes from left to right: {', '.join(plain(lane) for lane in model.lanes)}."]
    sentences.append(f"{messages}, {lost} of them lost." if lost else f"{messages}.")
    for item in selection.items:
        if isinstance(item, Step):
            sentences += [_fault(item)] if item.head.kind in FAULTS else []
        elif isinstance(item, Fold):
            sentences.append(f"{counted(len(item.hidden), 'repeated event')} folded.")
        elif isinstance(item, Gap):
            sentences.append(f"{item.description[0].upper()}{item.description[1:]}.")
    return " ".join(sentences)


def _fault(step: Step) -> str:
    descriptions = {"partition": f"partition {format_sides(step.head.body)}", "heal": "partition healed"}
    subject = f"{plain(step.lane)} " if step.lane else ""
    return f"{subject}{descriptions.get(step.head.kind, step.head.kind)} at {duration(step.at)}."
