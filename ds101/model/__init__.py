"""The programming model: nodes, messages, and their validation and encoding. It does not depend on any runtime.

- node.py              `Node` and the `on` decorator
- messages.py          `Message` and `Timer`
- storage.py           durable storage, which survives a crash
- state.py             the values that a node's attributes may hold
- stable_text.py       the text of a value in traces and in the debugger
- student_state.py     the attributes and storage keys that a student sees, without those of a lab
- constants.py         the globals and class attributes that a node must not change
- frozen.py            read-only lists, dicts and sets
- node_validation.py   checks that run when a node class is defined
- untyped_values.py    the encoding of fields that are annotated with `Any` or `object`
- field_codecs.py      validation and JSON encoding of message fields
- codec_base.py        `FieldCodec`, which field_codecs.py builds for each annotation
- unions.py            the encoding of union types
- records.py           the fields of dataclasses and named tuples
- known_names.py       checks for node, client and type names in queries and fault rules
- arguments.py         checks for times, functions and options
- attribute_names.py   the attributes that a node's code can set
- annotations.py       access to annotations that may refer to undefined names
- type_discovery.py    finds the message types and sentinels that a node's code uses
- code_transfer.py     sends a notebook's functions and classes to another process
- course_packages.py   installed packages that are analyzed like user code
- code_names.py        the global names in a code object
- module_names.py      makes the user's definitions importable in another process
- pickler.py           the pickler for code transfer and storage
- source_location.py   the line of user code that caused an error
- crashes.py           turns an exception into a `Crash`, and a `Crash` into a sentence
- remedies.py          suggestions for a misspelled or undefined name
"""
