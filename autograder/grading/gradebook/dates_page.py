"""Write the page of due dates that students get with the bundle."""

from datetime import timedelta, timezone

from autograder.grading.gradebook.deadlines import DeadlineRule, Deadlines
from ds101.text import plural

PENALTY_RULES = (
    "A submission is on time until the end of the grace period or, if there is none, until the deadline. These times\n"
    "are exact, so 23:59 means 23:59:00. Days are periods of 24 hours that are counted from that moment. The\n"
    "penalty is a percentage of the points that you earned, including extra credit, and is rounded to 0.01 points."
)
FREE_DAYS = (
    "You have {} for the whole course. Each one cancels the penalty for one day. They are spent\n"
    "automatically, in the order of the deadlines, and only if they lower your penalty."
)


def format_due_dates(deadlines: Deadlines, late_days: int = 0) -> str:
    """Return a Markdown page of due dates for all students. It does not mention extensions."""
    rules = {lab: rule for (lab, student), rule in sorted(deadlines.rules.items()) if not student}
    if not rules:
        return ""
    items, shown = "", list(rules.values())
    for lab, rule in rules.items():
        sections = {section: own for (name, section), own in deadlines.sections.items() if name == lab}
        for section, own in sections.items():
            items += f"- **{lab}**: {section}: {_format_rule(own, late_days)}\n"
        items += f"- **{lab}**: {'All other sections: ' if sections else ''}{_format_rule(rule, late_days)}\n"
        shown += sections.values()
    has_penalty = any(rule.percent and rule.max_percent for rule in shown)
    notes = [PENALTY_RULES] if has_penalty else []
    if has_penalty and late_days:
        notes.append(FREE_DAYS.format(f"{late_days} free late {plural(late_days, 'day')}"))
    return f"# Due dates\n\n{items}" + "".join(f"\n{note}\n" for note in notes)


def _format_rule(rule: DeadlineRule, late_days: int) -> str:
    due = rule.due.astimezone(rule.local_zone)
    time = f"{due:%H:%M:%S}" if due.second else f"{due:%H:%M}"
    # The offset identifies the moment even in the hour that occurs twice when daylight saving time ends.
    zone = ", ".join(dict.fromkeys([str(rule.local_zone), str(timezone(due.utcoffset() or timedelta()))]))
    sentences = [f"{due:%A, %B} {due.day}, {due:%Y}, at {time} ({zone})."]
    has_penalty = rule.percent and rule.max_percent
    if minutes := rule.grace / timedelta(minutes=1):
        sentences.append(f"The grace period is {minutes:.12g} {plural(minutes, 'minute')}.")
    elif has_penalty:
        sentences.append("There is no grace period.")
    if has_penalty:
        sentences.append(
            f"The late penalty is {rule.percent:.12g}% of the grade per day or partial day after the "
            f"{'grace period' if minutes else 'deadline'}, up to a maximum of {rule.max_percent:.12g}%."
        )
        if rule.max_late_days < late_days:
            sentences.append(f"You can use at most {rule.max_late_days} of your free late days.")
    else:
        sentences.append("The autograder applies no late penalty.")
    return " ".join(sentences)
