"""The files that a notebook needs are found without running it."""

import pytest

from ds101.introspection.needed_files import needed_files

FILES = {
    "framing.py": "import json, sizes",
    "sizes.py": "import framing",
    "wire/__init__.py": "",
    "wire/codec/header.py": "from .. import limits",
    "wire/limits.py": "this is not valid Python",
    "wire/unused.py": "",
    "table.json": "{}",
}


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("import json  # import framing", ""),
        ("import framing(", ""),
        ("!ls\nfrom framing import *", "framing.py sizes.py"),
        ("def encode():\n    import sizes", "framing.py sizes.py"),
        ("%run framing.py", "framing.py sizes.py"),
        ("importlib.import_module('sizes')", "framing.py sizes.py"),
        ("from wire.codec import header", "wire/__init__.py wire/codec/header.py wire/limits.py"),
        ("sys.path.insert(0, 'wire')\nimport limits", "wire/limits.py"),
        ("open('table.json')", "table.json"),
        ("open('table.json', 'w')", ""),
    ],
)
def test_exactly_the_needed_files_are_found(tmp_path, source, expected):
    for name, content in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content, encoding="utf-8")
    assert needed_files([source], tmp_path) == expected.split()
