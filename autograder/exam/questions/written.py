"""Design and proof questions, which are the same for every student and are graded by hand with a rubric."""

from ds101.practice.question import Question, QuestionType
from ds101.text import counted


def _written(
    name: str, chapter: int, title: str, setting: str, prompt: str, answer: str, *rubric: tuple[int, str]
) -> QuestionType:
    steps = [f"{counted(points, 'point')}: {criterion}" for points, criterion in rubric]
    question = Question(setting, prompt, answer, steps)
    total = sum(points for points, _ in rubric)
    return QuestionType(name, chapter, title, lambda dice, screen: question, points=total, is_written=True)


TYPES = (
    _written(
        "design-payments",
        4,
        "Design: payments with retries",
        "A phone app sends payments to a server with a transactional database. Messages may be lost, delayed or "
        "duplicated, and both the app and the server may crash and restart with their storage intact.",
        "Design a protocol that executes each payment exactly once if the failures eventually stop. Say what each "
        "side stores and when, and when the server may forget it.",
        "Retry with a durable request ID, and deduplicate atomically with the payment.",
        (2, "The app stores a unique ID before the first attempt, and retries with that ID until it gets a reply."),
        (2, "The server stores the ID and the result in the payment's transaction. Give 1 if they are not atomic."),
        (1, "A duplicate gets the stored result without being executed."),
        (1, "The server forgets an ID only if it will still reject late copies, for example by sequence number."),
    ),
    _written(
        "proof-cap",
        7,
        "Proof: the CAP theorem",
        "Two nodes replicate a register, and clients may contact either one. The network may lose any number of "
        "messages between the nodes.",
        "Define consistency and availability as the CAP theorem uses them, and prove that no protocol guarantees both.",
        "A node that is cut off cannot tell whether a write has completed on the other side.",
        (1, "Consistency is linearizability."),
        (1, "Availability means that every request to a working node eventually completes. An error does not count."),
        (1, "With all messages between the nodes lost, a write at one node must complete, by availability."),
        (
            2,
            "A later read at the other node must complete too. That node cannot distinguish this run from one "
            "without the write, so it returns the initial value.",
        ),
        (1, "The read began after the write completed, so the run is not linearizable."),
    ),
    _written(
        "proof-flp",
        8,
        "Proof: the scope of FLP",
        "A colleague claims to have refuted the FLP result: their deterministic consensus protocol waits five seconds "
        "for the leader, replaces it if it is silent, and has terminated in a million tests.",
        "State the FLP result with its assumptions. Explain why neither the timeout nor the tests refute it, and how "
        "Raft can be useful despite it.",
        "FLP promises one run that never decides. Practical protocols stay safe, and terminate "
        "under extra assumptions.",
        (
            2,
            "No deterministic protocol guarantees agreement, validity and termination in an asynchronous system in "
            "which one node may crash, even if every message is delivered. Give 1 if an assumption is missing.",
        ),
        (
            2,
            "Without a bound on delays, a slow leader is indistinguishable from a crashed one, so the timeout can "
            "be wrong every time. A safe protocol can then be kept from deciding.",
        ),
        (1, "FLP says that a run without a decision exists, not that it is likely, so tests may never find it."),
        (1, "Raft is safe under any timing, and needs a live majority and a period of timely delivery to progress."),
    ),
    _written(
        "proof-election",
        8,
        "Proof: one leader per term",
        "A Raft cluster has a fixed set of n nodes, which may crash and restart. Messages may be lost, delayed or "
        "duplicated.",
        "Prove that at most one leader is elected in each term. Then give a run with three nodes that elects two "
        "leaders in one term if nodes do not store their votes durably.",
        "Two majorities share a node, which votes only once per term.",
        (1, "A leader needs votes for its term from more than n / 2 distinct nodes."),
        (2, "Two such sets together have more than n members, so they share a node."),
        (1, "That node votes for at most one candidate per term, so the two leaders are the same node."),
        (2, "n1 and n3 run in the same term. n2 votes for n1, restarts without its vote, and votes for n3."),
    ),
    _written(
        "design-scheduler",
        8,
        "Design: a single active scheduler",
        "One of three schedulers at a time should update a plan in a storage service. A scheduler may crash or pause "
        "for any length of time. You have a fault-tolerant lock service, and you can change the storage service.",
        "Design the system so that a crashed scheduler is replaced and a former scheduler cannot overwrite its "
        "successor's work. Show why checking the lease before each write is not enough.",
        "Use a lease for liveness, and a fencing token for safety.",
        (1, "The active scheduler renews a lease, and another one takes over when it expires."),
        (2, "A scheduler can pause, or its write can be delayed, between the check and the write's arrival."),
        (1, "Each new lease has a higher token, which every request to the storage carries."),
        (2, "The storage durably keeps the highest token, and rejects lower ones atomically with the write."),
    ),
    _written(
        "design-transfers",
        14,
        "Design: transfers between shards",
        "A bank keeps accounts on two shards. A transfer must change both shards or neither. Any node may crash and "
        "restart with its disk intact, and messages may be lost.",
        "Describe two-phase commit for a transfer, including what each node logs and when. Show why a participant "
        "that voted yes cannot decide after a timeout, and propose a way to shorten its wait.",
        "Log each promise before sending it, and replicate the coordinator's decision.",
        (1, "A participant logs its prepared changes before it votes yes, and keeps its locks."),
        (2, "The coordinator commits only if all vote yes, logs the decision before sending it, and resends it."),
        (2, "Two runs look the same to the participant: the other one has committed, or the other one voted no."),
        (1, "The coordinator's log is replicated with consensus, so that another node can finish the transaction."),
    ),
)
