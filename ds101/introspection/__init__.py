"""Inspecting and pickling the user's code and objects. This layer knows the interpreter, but nothing about nodes.

- user_code.py         the definition of the user's code
- source_location.py   the line of user code that caused an error
- cell_syntax.py       parses a cell that may contain IPython commands
- needed_files.py      the user's own files that some cells need
- course_packages.py   installed packages that are analyzed like user code
- module_names.py      makes the user's definitions importable in another process
- bytecode.py          what compiled code uses, assigns and imports
- code_shapes.py       compares functions regardless of their names and comments
- annotations.py       access to annotations that may refer to undefined names
- records.py           the fields of dataclasses and named tuples
- message_carrier.py   the base of the records that behave like the message in them
- state.py             the values that a node's attributes may hold
- iterators.py         pickling for `itertools.count` and `itertools.cycle`
- shared_variables.py  all places outside a node in which its code can keep a value
- cached_calls.py      the entries of an `lru_cache`, which are among those places
- shared_objects.py    compares the objects of libraries that those places hold
- shared_files.py      the files that handlers read and write
- substitutes.py       replacements for the clocks and generators that such code can reach
- real_inputs.py       notices the clocks and generators that have no substitute, such as a library's
- reading_flow.py      follows a reading of a clock or a generator to the conditions that it decides
- failed_code.py       what the user's code was doing when it raised an exception
- remedies.py          suggestions for a wrong name or wrong fields
- world_advice.py      advice for a handler that uses a cluster or a simulation
- code_transfer.py     sends a notebook's functions and classes to another process
- pickler.py           the pickler for code transfer and storage
- structs.py           lets that pickler send a `msgspec.Struct` class
"""
