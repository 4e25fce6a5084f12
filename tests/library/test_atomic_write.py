"""A file is replaced in one step or not at all, and no temporary file remains."""

import os
import stat
from pathlib import Path

import pytest

from ds101.atomic_write import atomic_write, save_file, write_file


@pytest.fixture
def path(tmp_path: Path) -> Path:
    (tmp_path / "grades.csv").write_bytes(b"old")
    return tmp_path / "grades.csv"


def contents(folder: Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.iterdir()}


def test_the_old_version_stays_until_the_block_ends(path):
    with atomic_write(path) as temporary:
        temporary.write_bytes(b"new")
        assert path.read_bytes() == b"old"
    assert contents(path.parent) == {path.name: b"new"}


@pytest.mark.parametrize("error", [OSError, ValueError, KeyboardInterrupt])
def test_an_error_or_an_interruption_leaves_only_the_old_version(path, error):
    def write_half():
        with atomic_write(path) as temporary:
            temporary.write_bytes(b"ne")
            raise error

    with pytest.raises(error):
        write_half()
    assert contents(path.parent) == {path.name: b"old"}


def test_a_failed_replacement_leaves_no_temporary_file(tmp_path):
    (tmp_path / "folder").mkdir()
    with pytest.raises((IsADirectoryError, PermissionError)):
        write_file(tmp_path / "folder", b"new")
    assert os.listdir(tmp_path) == ["folder"]


def test_missing_folders_are_created(tmp_path):
    write_file(tmp_path / "labs/lab01/notes.txt", b"new")
    assert contents(tmp_path / "labs/lab01") == {"notes.txt": b"new"}


@pytest.mark.needs("posix")
def test_a_private_file_is_private_even_if_a_killed_run_left_a_public_one(path):
    leftover = path.with_name(".grades.csv.part")
    leftover.write_bytes(b"ne")
    leftover.chmod(0o644)
    with atomic_write(path) as temporary:
        temporary.touch(0o600)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert contents(path.parent) == {path.name: b""}


@pytest.mark.needs("posix")
@pytest.mark.parametrize("link", ["copy.csv", ".copy.csv.part"])
def test_a_symbolic_link_is_not_followed(path, link):
    path.with_name(link).symlink_to(path)
    write_file(path.with_name("copy.csv"), b"new")
    assert contents(path.parent) == {path.name: b"old", "copy.csv": b"new"}


@pytest.mark.needs("posix")
def test_a_file_that_the_user_names_keeps_its_permissions_and_its_links(path):
    path.chmod(0o600)
    path.with_name("link.csv").symlink_to(path)
    save_file(path.with_name("link.csv"), "né\ud800")
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert contents(path.parent) == dict.fromkeys([path.name, "link.csv"], "né?".encode())


@pytest.mark.needs("posix")
def test_a_pipe_is_written_and_not_replaced():
    reader, writer = os.pipe()
    with open(reader, "rb") as pipe:
        with open(writer, "wb"):
            save_file(f"/dev/fd/{writer}", b"new")
        assert pipe.read() == b"new"


def test_an_error_names_the_users_file_and_not_the_temporary_one(tmp_path):
    with pytest.raises(FileNotFoundError) as caught:
        save_file(tmp_path / "missing/trace.json", b"new")
    assert caught.value.filename == str(tmp_path / "missing/trace.json")


def test_concurrent_processes_do_not_disturb_each_other(path, monkeypatch):
    with atomic_write(path, concurrent=True) as slow:
        slow.write_bytes(b"slow")
        monkeypatch.setattr(os, "getpid", os.getppid)
        with atomic_write(path, concurrent=True) as fast:
            fast.write_bytes(b"fast")
        assert path.read_bytes() == b"fast"
    assert contents(path.parent) == {path.name: b"slow"}


def test_a_temporary_file_elsewhere_spares_a_neighbor_with_the_default_name(path, tmp_path_factory):
    path.with_name(".grades.csv.part").write_bytes(b"mine")
    with atomic_write(path, temporary=tmp_path_factory.mktemp("staging") / "part") as temporary:
        temporary.write_bytes(b"new")
    assert contents(path.parent) == {path.name: b"new", ".grades.csv.part": b"mine"}
