"""Apply the findings of `ds101.world.mistakes` to a lab's check, so that a beginner's mistake takes three lines.

A finding never changes a verdict. It replaces the explanation of a failure only if the failing run shows its symptom,
and otherwise it is a warning.

- inspection.py      all findings about a solution's node, including the lab's types that it defines again
- outside_inputs.py  the notes about the system clock, other random generators and the keyboard
- replies.py         a client's reply that was sent to a node
- diagnosis.py       matching the findings with the results of a check
"""
