"""Match submitted files to the notebooks of a lab that has several.

Content decides before the file's name does, because a notebook that is graded as the wrong one would simply score zero.

Each notebook has its own `Source`. They are graded in turn, and their results are recorded under the key
`LAB/NOTEBOOK`.
"""

from collections import Counter
from collections.abc import Mapping

from nbformat import NotebookNode

from autograder.grading.assignments.edits import collapse_whitespace, name_of
from autograder.grading.assignments.source import Source
from autograder.grading.parsing.names import named_notebook
from autograder.notebooks.parse import UnreadableNotebook, read_notebook

Features = set[tuple[str, str]]


def match_notebooks(files: Mapping[str, bytes], source: Source) -> dict[str, set[str]]:
    """Return the names of the lab's notebooks that each file is a copy of. Empty notebooks are left out.

    A file has several names if the student pasted several notebooks into it, and none if it cannot be identified.
    """
    names = [path.stem for path in (source.course.folder("source") / source.lab).glob("*.ipynb")]
    features = {name: features_of(released) for name, released in source.parts.items()}
    counts = Counter(feature for each in features.values() for feature in each)
    distinctive = {name: {feature for feature in each if counts[feature] == 1} for name, each in features.items()}
    matches = {}
    for path, content in files.items():
        named = named_notebook(path, names)
        try:
            notebook = read_notebook(content)
        except UnreadableNotebook:
            matches[path] = {named} - {""}
            continue
        if named or any(cell.source.strip() for cell in notebook.cells):
            matches[path] = _identify(features_of(notebook), named, distinctive)
    return matches


def _identify(features: Features, named: str, distinctive: Mapping[str, Features]) -> set[str]:
    shares = {name: len(features & own) / len(own) for name, own in distinctive.items() if features & own}
    contained = {name for name, share in shares.items() if share > 0.5}
    if named and (named in shares or not contained or not distinctive.get(named, True)):
        return contained | {named}
    return contained or set(sorted(shares, key=shares.__getitem__)[-1:])


def features_of(notebook: NotebookNode) -> Features:
    """Return what identifies a notebook: the names of its cells, and the text of those that are not answers."""
    provided = (cell for cell in notebook.cells if not cell.metadata.get("nbgrader", {}).get("solution"))
    names = {("name", name_of(cell)) for cell in notebook.cells if name_of(cell)}
    return names | {("text", collapse_whitespace(cell.source)) for cell in provided if cell.source.strip()}
