"""What the chapters claim about their protocols, with a check for each claim.

A claim covers every size from one to seven and every `Fault`, unless `only` or `no` quotes the words of the chapter
that leave some out. The size is the number of servers or, if the code fixes that number, the number of clients.
The `bug` of a claim is an edit of the chapter's code that its check must find. A class that a chapter imports is edited
by rebinding its name.
"""

from protocol_claims import agreement, basics, replication, services, transactions
from protocol_claims.claim import CLAIMS

__all__ = ["CLAIMS", "agreement", "basics", "replication", "services", "transactions"]
