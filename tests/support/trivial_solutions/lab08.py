"""Solutions of lab08 that do almost nothing, and must earn no points."""

SILENT = """
class Controller(Member):
    @on(Join, Leave, GetConfiguration)
    def hear(self, message, sender): pass
class ShardServer(Member):
    @on(Update, Configuration, InstallShard, ShardInstalled, Lock, Decided)
    def hear(self, message, sender): pass
class Bank(ShardServer): pass
"""
REFUSES = """
class Controller(Member):
    @on(Join, Leave, GetConfiguration)
    def tell(self, message, sender): self.send(sender, Configuration(0, [FIRST] * self.SHARDS))
class ShardServer(Member):
    @on(Update)
    def refuse(self, request, client): self.send(client, Refused())
class Bank(ShardServer): pass
"""
FIRST_ONLY = """
class Controller(Member):
    @on(Join, Leave, GetConfiguration)
    def tell(self, message, sender): self.send(sender, Configuration(0, [FIRST] * self.SHARDS))
class ShardServer(Member):
    @on(Update)
    def answer(self, request, client):
        balances = {account: self.OPENING_BALANCE for account in request.amounts}
        self.send(client, Balances(balances) if self.id == FIRST else NotMine())
class Bank(ShardServer): pass
"""

TRIVIAL = {"never replies": SILENT, "refuses every request": REFUSES, "always reports the opening balance": FIRST_ONLY}
