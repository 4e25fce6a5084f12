"""Write the same events in each history format. The writers are independent of the library's own EDN writer."""

import json
from collections.abc import Callable
from typing import Any

Event = dict[str, Any]


def events(*rows: tuple[Any, str, str, Any]) -> list[Event]:
    """Build events from (process, type, f, value) rows."""
    return [dict(zip(("process", "type", "f", "value"), row, strict=True)) for row in rows]


def done(f: str, value: Any, process: Any = 0, outcome: str = "ok") -> list[Event]:
    """Build the invocation and the completion of one operation."""
    return events((process, "invoke", f, None if f == "read" else value), (process, outcome, f, value))


def edn_value(value: Any) -> str:
    if isinstance(value, list):
        return f"[{' '.join(map(edn_value, value))}]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{edn_value(key)} {edn_value(item)}" for key, item in value.items()) + "}"
    spelled = json.dumps(value)
    return {"null": "nil", "NaN": "##NaN", "Infinity": "##Inf", "-Infinity": "##-Inf"}.get(spelled, spelled)


def edn_event(event: Event) -> str:
    fields = (f":{key} {f':{value}' if key in ('type', 'f') else edn_value(value)}" for key, value in event.items())
    return "{" + ", ".join(fields) + "}"


def log_line(event: Event) -> str:
    error = f"\t{edn_value(event['error'])}" if "error" in event else ""
    return f"{edn_value(event['process'])}\t:{event['type']}\t:{event['f']}\t{edn_value(event['value'])}{error}"


FORMATS: dict[str, Callable[[list[Event]], str]] = {
    "edn lines": lambda history: "\n".join(map(edn_event, history)),
    "edn vector": lambda history: "; a comment\n[" + ",\r\n ".join(map(edn_event, history)) + "]",
    "edn records": lambda history: "(" + " ".join(f"#jepsen.history.Op{edn_event(e)}" for e in history) + ")",
    "json lines": lambda history: "\n".join(json.dumps(event, ensure_ascii=False) for event in history),
    "json array": lambda history: json.dumps(history, indent=1, separators=(",", " : ")),
    "json objects": lambda history: "".join(json.dumps(event, indent=2) for event in history),
    "text": lambda history: "\r".join(map(log_line, history)),
    "log": lambda history: "".join(f"INFO  jepsen.util - {log_line(event)}\n" for event in history),
}
