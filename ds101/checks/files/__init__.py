"""Reading a history from a file, and the `ds101 judge` command that checks it.

- edn.py               a reader for EDN, the format of Jepsen's histories
- history_formats.py   parsing a file into events
- input_limits.py      the limits on such a file, and the errors that reading it can raise
- recording.py         pairing the events into operations
- event_times.py       the times of the events, and their agreement with the order of the lines
- initial_value.py     the value that a key has before its first write
- history_file.py      choosing and running the check for a file
- history_notes.py     the notes that accompany its verdict
- judge_command.py     the command's output
"""
