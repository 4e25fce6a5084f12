"""The reports of a test: a short text for the terminal, and one self-contained HTML page.

Any text here may come from the program under test, so all of it is shortened, stripped of control characters and, on
the page, escaped.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from html import escape

from ds101.checks.files.judge_command import MAX_LINE_LENGTH
from ds101.checks.plain_steps import ASIDE_PREFIX
from ds101.checks.render import VERDICT_SYMBOLS, html_of, text_of
from ds101.checks.result import CheckResult, TitledResult
from ds101.draw import as_html
from ds101.draw.row import Row
from ds101.draw.style import DARK, LIGHT, variables
from ds101.maelstrom.challenges import runs_of
from ds101.maelstrom.command_line import command_line
from ds101.maelstrom.excerpt import excerpt
from ds101.maelstrom.run import Run
from ds101.maelstrom.workloads.base import Finding
from ds101.text import counted, duration, join_names, plain, plural, truncate
from ds101.verdict import Verdict

MAX_STEPS = 40  # per finding
MAX_FAULTS = 200
MAX_PICTURE_LENGTH = 300_000  # characters of SVG
MAX_STDERR_LENGTH = 50_000  # characters per node
MAX_TOTAL_STDERR_LENGTH = 500_000
DIAGRAM_WIDTH = 1100  # pixels
TERMINAL_COLORS = re.compile(r"\x1b\[[0-9;]*m")

STYLE = f"""
:root{{color-scheme:light dark;{variables(LIGHT)}}}
@media (prefers-color-scheme:dark){{:root{{{variables(DARK)}}}}}
body{{max-width:{DIAGRAM_WIDTH + 40}px;margin:24px auto;padding:0 16px;font:15px/1.5 system-ui,sans-serif;
background:var(--card);color:var(--ink);overflow-wrap:anywhere}}
h1{{font-size:24px}} h2{{font-size:19px;margin-top:32px}} h3{{font-size:16px;margin-bottom:0}}
h1.holds{{color:var(--t2)}} h1.broken{{color:var(--bad)}} h1.inconclusive{{color:var(--t3)}}
section{{border-left:4px solid var(--t3);padding-left:16px;margin:20px 0}}
section.holds{{border-color:var(--t2);margin:6px 0}} section.broken{{border-color:var(--bad)}}
pre{{background:var(--band);padding:10px;border-radius:6px;font-size:13px;max-height:32em;overflow:auto}}
pre.wrapped{{white-space:pre-wrap}} summary{{cursor:pointer}} .note{{color:var(--soft)}}
td{{padding:2px 24px 2px 0;vertical-align:top;overflow-wrap:break-word}} td:first-child{{white-space:nowrap}}
"""


def text_report(run: Run) -> str:
    """Return the findings, the measurements and the verdict, for a terminal."""
    blocks = _findings_text(_standard(run))
    if extra := _extra(run):
        blocks += [[f"{_extra_heading(run)}. {_extra_note(run)}"], *_findings_text(extra)]
    width = max(map(len, run.measurements), default=0)
    blocks.append([f"  {label:<{width}}  {value}" for label, value in run.measurements.items()])
    blocks.append([_verdict(run)])
    return "\n\n".join("\n".join(map(_line, block)) for block in blocks if block)


def html_report(run: Run) -> str:
    """Return a complete page, which has no scripts and loads no other file."""
    faults = [
        (
            duration(fault.began),
            "until the end" if fault.ended is None else f"to {duration(fault.ended)}",
            fault.description,
        )
        for fault in run.faults
    ]
    parts = [
        '<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">',
        '<meta name="viewport" content="width=device-width,initial-scale=1">',
        f"<title>{_html(run.settings.workload)}: {run.verdict.value}</title><style>{STYLE}</style></head><body>",
        f'<h1 class="{run.verdict.value}">{_html(_verdict(run))}</h1>',
        f'<pre class="wrapped">{_html(command_line(run.settings))}</pre>',
        _note(
            "This command repeats the test with the same seed. A real program has its own threads and its own clock, "
            "so its run cannot be replayed exactly, and a failure may take several runs to appear again."
        ),
        _challenge_note(run),
        "<h2>Findings</h2>",
        *_findings_html(run, _standard(run)),
        f"<h2>{_html(_extra_heading(run))}</h2>{_note(_extra_note(run))}" if _extra(run) else "",
        *_findings_html(run, _extra(run)),
        "<h2>Measurements</h2>",
        _table(run.measurements.items()) or _note("Nothing was measured."),
        "<h2>Faults</h2>",
        _table(faults[:MAX_FAULTS]) or _note("No faults were injected."),
        _note(f"The table omits the last {counted(len(faults) - MAX_FAULTS, 'fault')}.") if faults[MAX_FAULTS:] else "",
        "<h2>Standard error</h2>",
        _stderr_html(run),
        "</body></html>\n",
    ]
    return "\n".join(filter(None, parts))


def _challenge_note(run: Run) -> str:
    settings = run.settings
    if settings.challenge is None:
        return ""
    count = len(runs_of(settings))
    scope = f"Challenge {settings.challenge} has {count} runs, and this page covers one. " if count > 1 else ""
    return _note(f"{scope}This run had the settings of: {command_line(replace(settings, challenge=None))}")


def _verdict(run: Run) -> str:
    subject = f"{VERDICT_SYMBOLS[run.verdict]} The {run.settings.workload} test"
    if run.verdict is Verdict.HOLDS:
        return f"{subject} passed."
    names = [f'"{finding.name}"' for finding in run.findings if finding.result.verdict is run.verdict]
    checks = f"the {plural(len(names), 'check')} {join_names(names)}" if names else "a lack of checks"
    return f"{subject} {'failed' if run.verdict is Verdict.BROKEN else 'is inconclusive because of'} {checks}."


def _standard(run: Run) -> list[Finding]:
    return [finding for finding in run.findings if not finding.is_extra]


def _extra(run: Run) -> list[Finding]:
    return [finding for finding in run.findings if finding.is_extra]


def _extra_heading(run: Run) -> str:
    return f"Extra checks for challenge {run.settings.challenge}" if run.settings.challenge else "Extra checks"


def _extra_note(run: Run) -> str:
    if run.settings.challenge:
        return "Maelstrom does not test these, but the challenge asks for them, so they count."
    return "Maelstrom does not test these, so it may accept a program that fails them."


def _passed(findings: Sequence[Finding]) -> list[Finding]:
    return [finding for finding in findings if finding.result.verdict is Verdict.HOLDS]


def _problems(findings: Sequence[Finding]) -> list[Finding]:
    """Return the broken findings, followed by the inconclusive ones."""
    verdicts = Verdict.BROKEN, Verdict.INCONCLUSIVE
    return [finding for verdict in verdicts for finding in findings if finding.result.verdict is verdict]


def _findings_text(findings: Sequence[Finding]) -> list[list[str]]:
    passed = [line for finding in _passed(findings) for line in _summary(finding)]
    return [passed, *(_finding_text(finding) for finding in _problems(findings))]


def _findings_html(run: Run, findings: Sequence[Finding]) -> list[str]:
    passed = [
        f'<section class="holds">{"<br>".join(map(_html, _summary(each)))}</section>' for each in _passed(findings)
    ]
    return [*(_finding_html(run, finding) for finding in _problems(findings)), *passed]


def _summary(finding: Finding) -> list[str]:
    """Return one line for a property that holds, followed by its notes."""
    result = _presentable(finding)
    extent = f" ({result.headline})" if result.headline else ""
    return [f"{VERDICT_SYMBOLS[result.verdict]} {result.sentence}{extent}", *_notes(result)]


def _notes(result: CheckResult) -> list[str]:
    return [f"  {note}" for note in result.note.splitlines()]


def _presentable(finding: Finding) -> CheckResult:
    """Return a finding's result with its name in the first line, and with all text and the picture bounded."""
    result = finding.result
    prefix = ASIDE_PREFIX if finding.name == "protocol" else ""  # These are lines of output, so they get no numbers.
    steps = [_step(step, prefix) for step in result.steps[:MAX_STEPS]]
    if omitted := result.steps[MAX_STEPS:]:
        steps.append(f"… {counted(len(omitted), 'more step')}")
    picture = result.picture if result.verdict is Verdict.BROKEN else None
    return TitledResult(
        result.verdict,
        _line(result.headline),
        tuple(steps),
        sentence=_line(": ".join(filter(None, (finding.name, result.title)))),
        hint=_line(result.hint),
        draw=(lambda _: picture) if picture and len(picture.svg) <= MAX_PICTURE_LENGTH else None,
        note=truncate(result.note, MAX_LINE_LENGTH),
    )


def _finding_text(finding: Finding) -> list[str]:
    result = _presentable(finding)
    return [*text_of(result).split("\n"), *_notes(result)]


def _finding_html(run: Run, finding: Finding) -> str:
    result = _presentable(finding)
    parts = [html_of(result), *map(_note, result.note.splitlines())]
    if result.verdict is Verdict.BROKEN and finding.operations:
        trace, notes = excerpt(run.trace, finding.operations)
        parts += ["<h3>The messages behind this failure</h3>", _note(" ".join(notes))]
        if trace:
            parts.append(as_html(trace, fold=False, at_most=None, width=DIAGRAM_WIDTH))
    return f'<section class="{result.verdict.value}">{"".join(parts)}</section>'


def _stderr_html(run: Run) -> str:
    logs = {node: log for node, log in run.stderr.items() if log}
    limit = min(MAX_STDERR_LENGTH, MAX_TOTAL_STDERR_LENGTH // max(1, len(logs)))
    parts = []
    for node, log in logs.items():
        lines = TERMINAL_COLORS.sub("", log[-limit:]).replace("\r\n", "\n").removesuffix("\n").split("\n")
        text = "\n".join(plain(line.replace("\t", "    ")) for line in lines)
        extent = f"the last {counted(limit, 'character')}" if len(log) > limit else counted(len(lines), "line")
        parts.append(f"<details><summary>{_html(node)} ({extent})</summary><pre>{escape(text)}</pre></details>")
    if len(logs) < run.settings.node_count:
        parts.append(_note("The other nodes wrote nothing." if logs else "No node wrote to its standard error."))
    return "\n".join(parts)


def _table(rows: Iterable[Sequence[str]]) -> str:
    body = "".join(f"<tr>{''.join(f'<td>{_html(cell)}</td>' for cell in row)}</tr>" for row in rows)
    return body and f"<table>{body}</table>"


def _note(text: str) -> str:
    return f'<p class="note">{_html(text)}</p>'


def _step(step: str, prefix: str) -> str:
    """Bound the text of a step, which keeps its kind if it is a `Row`."""
    text = _line(prefix + step.removeprefix(prefix))
    return Row(text, **vars(step)) if isinstance(step, Row) else text


def _line(text: str) -> str:
    return plain(truncate(text, MAX_LINE_LENGTH))


def _html(text: str) -> str:
    return escape(_line(text))
