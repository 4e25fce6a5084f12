"""The programming model: nodes, messages, and their validation and encoding. It does not depend on any runtime.

- node.py              `Node` and the `on` decorator
- messages.py          `Message` and `Timer`
- storage.py           durable storage, which survives a crash
- stable_text.py       the text of a value in traces and in the debugger
- program.py           the classes behind the names in a trace, for reports
- addresses.py         the addresses of clients' calls, as a property sees them
- sent.py              `Sent`, an item of `view.sent` and `run.sent`
- property_values.py   keeping one property from changing what another sees
- adapted_events.py    the copies of events that the user's code gets from a trace
- student_state.py     the attributes and storage keys that a student sees, without those of a lab
- constants.py         the globals and class attributes that a node must not change
- shared_attributes.py the rule that two attributes must not be the same container
- size_limits.py       the limits on the size of a solution's data during a check
- encoding_cache.py    reusing the bytes of a large immutable value that is stored again
- frozen.py            read-only lists, dicts and sets
- loans.py             the copies that a handler reads from storage, and how a lost change is noticed
- node_validation.py   checks that run when a node class is defined
- untyped_values.py    the encoding of fields that are annotated with `Any` or `object`
- field_codecs.py      validation and JSON encoding of message fields
- codec_base.py        `FieldCodec`, which field_codecs.py builds for each annotation
- unions.py            the encoding of union types
- mode.py              `Mode`, every difference between a lab's runs and the library's
- known_names.py       checks for node, client and type names in queries and fault rules
- arguments.py         checks for times, functions and options
- attribute_names.py   the attributes that a node's code can set
- type_discovery.py    finds the message types and sentinels that a node's code uses
- crashes.py           turns an exception into a `Crash`, and a `Crash` into a sentence
"""
