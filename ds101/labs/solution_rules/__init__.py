"""The rules for what a solution may contain.

- name_clashes.py   renaming a student's message type that has the name of one of the harness's
- borrowed_code.py  detecting a solution that uses or copies library code that solves a task
"""
