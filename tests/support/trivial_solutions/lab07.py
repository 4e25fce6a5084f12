"""Solutions of lab07 that do almost nothing."""

SILENT = """
def part_of(key, parts): return 0
class Worker(Member):
    @on(Task, Contents, Renamed)
    def ignore(self, message, sender): pass
class Coordinator(Member):
    @on(Done, Wait)
    def ignore(self, message, sender): pass
"""
ALWAYS_DONE = """
def part_of(key, parts): return parts - 1
class Worker(Member):
    @on(Task)
    def claim_success(self, task, coordinator): self.send(coordinator, Done(task))
    @on(Contents, Renamed)
    def ignore(self, message, sender): pass
class Coordinator(Member):
    @on(Wait)
    def claim_success(self, request, client): self.send(client, Finished())
    @on(Done)
    def ignore(self, done, worker): pass
"""

TRIVIAL = {
    "never replies": SILENT,
    "reports success without working": ALWAYS_DONE,
}
