"""A canonical form for values, so that equal states can be hashed, compared and counted however they were built.

A canonical value is None, a str, an int, bytes, or a tuple that begins with a tag. Sets and dicts are sorted, because
equal ones may iterate in different orders and therefore pickle differently. The values 1, 1.0 and True remain distinct.
Aliasing is preserved, so a list that is referenced from two places is still one list after decoding.

>>> codec = Codec()
>>> codec.encode({"b": {3, 1}, "a": [True, 1, 0.5]})
('d', 'a', ('l', ('b', 1), 1, ('f', 0.5)), 'b', ('s', 1, 3))
>>> codec.decode(codec.encode({"b": {3, 1}, "a": [True, 1, 0.5]}))
{'a': [True, 1, 0.5], 'b': {1, 3}}
>>> row = [0]
>>> codec.encode([row, row])
('l', ('l', 0), ('=', 1))

- encoding.py   `Codec`, which converts a value to its canonical form
- snapshot.py   a variant of that form for copies that must behave exactly like the original
- decoding.py   builds a fresh value from a canonical form
- set_order.py  builds a set that iterates in an unusual order
- set_history.py  sets whose order depends on their history, and copies of them in a chosen order
- set_uses.py   notices where the user's code reads the order of a set, and imposes another one
- binary.py     canonical values as bytes that mean the same in every process
- form.py       the tags, and renaming nodes within a canonical value
"""

from ds101.canonical.encoding import ByNumber, Codec
from ds101.canonical.form import CanonicalValue

__all__ = ["ByNumber", "CanonicalValue", "Codec"]
