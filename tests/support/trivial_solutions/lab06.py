"""Solutions of lab06 that do almost nothing."""

SILENT = """
class Store(Server):
    @on(Write, Read)
    def ignore(self, message, sender): pass
class LockService(Server):
    @on(Acquire, Release)
    def ignore(self, message, sender): pass
class Holder(Server):
    @on(Save, Granted, Written, Refused)
    def ignore(self, message, sender): pass
"""
REFUSES = """
class Store(Server):
    @on(Write)
    def refuse(self, write, holder): self.send(holder, Refused(write.client))
    @on(Read)
    def read(self, read, client): self.send(client, Text(""))
class LockService(Server):
    @on(Acquire, Release)
    def ignore(self, message, sender): pass
class Holder(Server):
    @on(Save)
    def refuse(self, save, client): self.send(client, Refused(client))
    @on(Granted, Written, Refused)
    def ignore(self, message, sender): pass
"""
PERMISSIVE = """
class Store(Server):
    @on(Write)
    def accept(self, write, holder): self.send(holder, Written(write.client))
    @on(Read)
    def read(self, read, client): self.send(client, Text("old"))
class LockService(Server):
    @on(Acquire)
    def grant(self, request, client): self.send(client, Granted(1, request.asked_at))
    @on(Release)
    def ignore(self, message, sender): pass
class Holder(Server):
    @on(Save)
    def write(self, save, client): self.send(STORE, Write(save.text, 1, client))
    @on(Written, Refused)
    def answer(self, answer, store): self.send(answer.client, answer)
    @on(Granted)
    def ignore(self, message, sender): pass
"""

TRIVIAL = {
    "never replies": SILENT,
    "refuses every request": REFUSES,
    "grants every request": PERMISSIVE,
}
