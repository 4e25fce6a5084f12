"""Compile the modules that typical runs import. archives.py runs this in Pyodide, whose Python they must match.

Bytecode for every module would exceed the download limit. The browser compiles the others when it imports them.
"""

import json
import marshal
import re
import site
import sys
import zipimport
from functools import cache
from importlib.util import MAGIC_NUMBER
from pathlib import Path
from zipfile import ZipFile

HEADER = MAGIC_NUMBER + b"\x01" + bytes(11)  # This flag tells Python not to check the source for changes (PEP 552).
TYPICAL_RUNS = """
from ds101 import Node, on, widgets
from ds101.browser import dependencies, playground
from ds101.examples import Ask
from ds101.examples.shop_exercise import acts_as_one_shop
from ds101.labs import check, check_exercise
display(playground.simulate(globals()), playground.model_check(globals()).counterexample)
def total_order(log): return log
check("lab05", total_order)
class SilentShop(Node):
    @on(Ask)
    def answer(self, ask, sender): pass
check_exercise(SilentShop, acts_as_one_shop)
"""


def main(example: str) -> None:
    """Replace `packages.zip` with its bytecode, and write that of the standard library to `stdlib.zip`."""
    packages = Path(site.getsitepackages()[0])
    with ZipFile("packages.zip") as archive:
        archive.extractall(packages)
    sys.dont_write_bytecode = False
    zipimport._compile_source = cache(zipimport._compile_source)  # It would run three times for each module.
    from ds101.browser import Kernel

    if error := json.loads(Kernel(lambda _: None).run(example + TYPICAL_RUNS))["error"]:
        raise RuntimeError(f"TYPICAL_RUNS in bytecode.py failed: {error}")
    with ZipFile("packages.zip", "w") as archive:
        for path in packages.rglob("*.pyc"):
            if not re.search(r"/lab\d\d/", str(path)):  # Only one page needs these.
                archive.writestr(str(path.relative_to(packages)), HEADER + path.read_bytes()[len(HEADER) :])
    specs = [spec for module in list(sys.modules.values()) if (spec := getattr(module, "__spec__", None))]
    with ZipFile("stdlib.zip", "w") as archive:
        for path, spec in {spec.origin: spec for spec in specs if ".zip/" in str(spec.origin)}.items():
            archive.writestr(path.partition(".zip/")[2] + "c", HEADER + marshal.dumps(spec.loader.get_code(spec.name)))
