"""The workbench's searches with more seeds end with their kernel, and wait for a click on a hub."""

import pytest
from jupyterlab_session import choose, restart_kernel
from playwright.sync_api import expect
from rare_bugs import rare_server, search_processes, solution
from survivors import LONG_TIMEOUT, survivors
from workbench_session import ENDLESS_SEARCH, OpenLab

pytestmark = [pytest.mark.soak, pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]


@pytest.fixture(params=["fork", "spawn"])
def start_method(request, monkeypatch):
    monkeypatch.setenv("DS101_START_METHOD", request.param)


def test_a_search_ends_with_its_kernel_its_tab_and_its_page(start_method, server, address, page, clone):
    lab = OpenLab(page, address, clone, "lab02")
    lab.enter("class Server")
    lab.check(rare_server(2, action=ENDLESS_SEARCH))
    processes = lab.running_search(server[0])
    restart_kernel(page)
    expect(lab.search).to_be_hidden()
    assert survivors(processes) == []

    for leave in (lambda: choose(page, "File", "application:close"), lambda: page.goto("about:blank")):
        lab.load()
        lab.enter("class Server")
        lab.check()
        processes = lab.running_search(server[0])
        expect(page.locator(".lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)
        leave()
        assert survivors(processes) == []


@pytest.fixture
def hub_user(monkeypatch):
    monkeypatch.setenv("JUPYTERHUB_USER", "ada")


def test_on_a_hub_a_button_starts_the_searches_and_a_complete_lab_says_so(hub_user, server, address, page, clone):
    lab = OpenLab(page, address, clone, "lab02")
    for name in ("Server", "Client", "VolatileServer"):
        lab.enter(f"class {name}")
        lab.check(solution(name))
        lab.expect_state("complete")
    expect(lab.search).to_contain_text("The search for bugs is not finished.")
    assert search_processes(server[0]) == []
    lab.search.get_by_role("button", name="Test Task 1, Task 2 and Task 3 with more seeds").click()
    expect(lab.search).to_contain_text("Next: Task 2 and Task 3.")
    expect(lab.search).to_contain_text("Every search has ended.", timeout=3 * LONG_TIMEOUT * 1000)
