"""Coverage is computed from cell tags, and topics that a finished chapter omits are reported as missing."""

from pathlib import Path

import pytest

from ds101.errors import NotebookError
from ds101.notebooks.coverage import coverage

PLAN = """
finished = ["01"]

["01"]
D1 = "one system"
C10 = "transparency"

["02"]
B1 = "scaling"
D1 = "one system"
"""
CELL = "```{code-cell}\n:tags: [id-%s]\n\n1\n```\n"


@pytest.fixture
def root(tmp_path: Path) -> Path:
    (tmp_path / "course/source").mkdir(parents=True)
    (tmp_path / "course/coverage.toml").write_text(PLAN, encoding="utf-8")
    write(tmp_path, "01", "D1", "C10", "D1")
    write(tmp_path, "02", "C10")
    return tmp_path


def write(root: Path, chapter: str, *ids: str) -> None:
    (root / f"course/source/{chapter}-x.md").write_text(
        "\n".join(["# X\n", *(CELL % id_ for id_ in ids)]), encoding="utf-8"
    )


def test_every_topic_lists_the_cells_that_are_tagged_with_it(root):
    assert {topic.id: topic.cells for topic in coverage(root)} == {
        "D1": ("01 cell 2", "01 cell 4"),
        "C10": ("01 cell 3", "02 cell 2"),
        "B1": (),
    }


def test_topics_are_missing_only_from_finished_chapters(root):
    assert [topic.missing for topic in coverage(root)] == [(), (), ()]
    write(root, "01", "D1")
    assert {topic.id: topic.missing for topic in coverage(root)} == {"D1": (), "C10": ("01",), "B1": ()}
    assert "MISSING in 01" in str(coverage(root)[1])


@pytest.mark.parametrize(
    ("ids", "plan", "message"),
    [
        (["D1", "Z9"], PLAN, "01 cell 3 has the tag id-Z9, but course/coverage.toml has no such topic"),
        (["D1"], PLAN.replace('["01"]', '["01", "03"]', 1), "chapter 03 is finished, but there is no such chapter"),
        (["D1"], PLAN + 'C10 = "opacity"', "describes C10 in two ways"),
    ],
)
def test_a_plan_and_tags_that_contradict_each_other_are_an_error(root, ids, plan, message):
    write(root, "01", *ids)
    (root / "course/coverage.toml").write_text(plan, encoding="utf-8")
    with pytest.raises(NotebookError, match=message):
        coverage(root)
