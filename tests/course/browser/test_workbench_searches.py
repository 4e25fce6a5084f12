"""While the student works on the next task, the workbench tests the last one with more seeds."""

import pytest
from jupyterlab_session import choose
from playwright.sync_api import expect
from rare_bugs import rare_server, search_processes, solution
from survivors import LONG_TIMEOUT, survivors, wait_until
from workbench_session import OpenLab

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]
ENDLESS = "sum(iter(int, 1))"  # This keeps a search running until it is canceled.


def running_search(lab, server):
    expect(lab.search).to_contain_text("Testing Task 1 with more seeds")
    wait_until(lambda: search_processes(server[0]), LONG_TIMEOUT)
    return search_processes(server[0])


def test_a_bug_that_the_first_seed_misses_turns_up_during_the_next_task(server, address, page, clone):
    lab = OpenLab(page, address, clone, "lab02")
    lab.enter("class Server")
    lab.check(rare_server(3))
    lab.expect_state("complete")
    expect(lab.panel).not_to_contain_text("To be sure")
    lab.check()
    client = lab.enter("class Client")
    page.keyboard.type("  ")
    expect(lab.search).to_contain_text("Seed 3 found a bug in Task 1.")
    expect(lab.search).to_be_in_viewport()
    expect(client.locator(".cm-content")).to_be_focused()

    lab.search.get_by_role("button", name="Show the bug").click()
    expect(lab.task).to_contain_text("Task 1")
    expect(lab.panel.locator(".ds101-card").first).to_contain_text("777")
    lab.enter("class Server")
    lab.check(rare_server(3, trial=1).replace("777", "888"))
    expect(lab.panel.locator(".ds101-card").first).to_contain_text("888")

    lab.check(rare_server(2, action=ENDLESS))
    processes = running_search(lab, server)
    page.keyboard.type(" ")
    expect(lab.search).to_be_hidden()
    assert survivors(processes) == []


@pytest.fixture(params=["fork", "spawn"])
def start_method(request, monkeypatch):
    monkeypatch.setenv("DS101_START_METHOD", request.param)


@pytest.mark.soak
def test_a_search_ends_with_its_kernel_its_tab_and_its_page(start_method, server, address, page, clone):
    lab = OpenLab(page, address, clone, "lab02")
    lab.enter("class Server")
    lab.check(rare_server(2, action=ENDLESS))
    processes = running_search(lab, server)
    choose(page, "Kernel", "kernelmenu:restart")
    page.get_by_role("dialog").get_by_role("button", name="Confirm Kernel Restart").click()
    expect(lab.search).to_be_hidden()
    assert survivors(processes) == []

    for leave in (lambda: choose(page, "File", "application:close"), lambda: page.goto("about:blank")):
        lab.load()
        lab.enter("class Server")
        lab.check()
        processes = running_search(lab, server)
        expect(page.locator(".lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)
        leave()
        assert survivors(processes) == []


@pytest.fixture
def hub_user(monkeypatch):
    monkeypatch.setenv("JUPYTERHUB_USER", "ada")


@pytest.mark.soak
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
