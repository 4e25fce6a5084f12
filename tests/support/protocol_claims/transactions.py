"""The claims of chapter 14."""

from dataclasses import replace

from ds101.examples.transactions import BANKS
from protocol_claims.case import Fault
from protocol_claims.claim import claim, no, only
from protocol_claims.runs import sender_of

ISOLATION_MODEL = no(
    Fault.CRASH | Fault.LOSS | Fault.DUPLICATION, "no node crashes and every message arrives exactly once"
)
TWO_BANKS = only([3], 'self.send("bank2", Prepare(transfer.euros))')


@claim("14", "SnapshotDatabase", "The lost update is gone.", ISOLATION_MODEL, bug={"self.commits[since:]": "[]"})
@claim(
    "14",
    "LockingDatabase",
    "these rules guarantee serializability",
    ISOLATION_MODEL,
    bug={"if self.queues[request.key][0] == client:": "if True:"},
)
def no_deposit_is_lost(chapter, database, case):
    deposits = {name: 2**number for number, name in enumerate(case.names)}

    def adds_up(view):
        statuses = {name: view.state(name)["status"] for name in deposits}
        committed = sum(euros for name, euros in deposits.items() if statuses[name] == "committed")
        return "waiting" not in statuses.values() and view.state("db")["balance"] == 100 + committed

    atms = {name: chapter.deposit(euros) for name, euros in deposits.items()}
    return case.search({"db": database, **atms}, up_to=3, eventually_always=[adds_up])


def transfer(chapter, coordinator, euros=10):
    ada = sender_of("coordinator", chapter.Transfer(euros))
    return {"ada": ada, "coordinator": coordinator, **dict.fromkeys(chapter.BANKS, chapter.Participant)}


@claim(
    "14",
    "RecoveringCoordinator",
    "A vote or a decision must also survive a crash.",
    "Aborting is then always safe, provided that the coordinator logs the abort too.",
    TWO_BANKS,
    bug={"'commit' if 'commit' in self.wal else 'abort'": "'abort'"},
)
def banks_reach_one_outcome(chapter, coordinator, case):
    def atomic(view):  # The invariant in the chapter fails with an error if a bank is down.
        records = {record for bank in chapter.BANKS if view.is_up(bank) for record in view.state(bank)["wal"]}
        return not {"commit", "abort"} <= records

    # Duplicates make the logs grow without limit, so only the simulation can try them.
    once = replace(case, faults=case.faults & ~Fault.DUPLICATION)
    for euros, up_to, variant in [(10, 3, once), (10, 0, case), (500, 0, case)]:
        result = variant.search(transfer(chapter, coordinator, euros), up_to=up_to, invariants=[atomic], crashes=2)
        if not result:
            break
    return result


@claim(
    "14",
    "RecoveringCoordinator",
    no(Fault.PERMANENT_CRASH, "Recovery ends the blocking only once the coordinator is back."),
    no(Fault.LOSS, "A complete implementation also resends the decision"),
    *(no(Fault.RESTART, "a participant that restarts in doubt restores its locks", at=bank) for bank in BANKS),
    no(Fault.DUPLICATION, "Our code runs one transaction"),
    TWO_BANKS,
    bug={"if self.wal:\n            self.recover()": "pass"},
)
def no_bank_stays_in_doubt(chapter, coordinator, case):
    def is_decided(run):
        outcomes = {tuple(run.states[bank]["wal"][-1:]) for bank in chapter.BANKS}
        return len(outcomes) == 1 and outcomes != {("prepared",)}

    return case.simulate(transfer(chapter, coordinator), is_decided, unit=0.001)
