"""Recognize beginners' mistakes in a solution's nodes, and explain each one in three lines.

The code is inspected once, which yields findings. A finding never changes a verdict. It replaces the explanation of a
failure only if the failing run shows its symptom, and otherwise it is a warning.

- finding.py     `Finding`: a mistake, its line, its remedy and the symptom that it causes
- source.py      the syntax trees of a node's classes and functions
- handlers.py    handlers and overrides that are missing, misspelled or wrongly indented
- returns.py     messages that are returned instead of being sent
- inspection.py  all findings about a node, including blocking calls and redefined or stale classes
- diagnosis.py   matching the findings with the results of a check
"""
