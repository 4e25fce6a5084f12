"""The question types, in the order of the chapters.

- failures.py       availability, and what a client can conclude after a timeout
- clocks.py         Lamport clocks, vector clocks, concurrent events and consistent cuts
- histories.py      linearizability and sequential consistency
- quorums.py        read and write quorums, and Byzantine quorums
- consensus.py      the Paxos value rule and Raft elections
- ring.py           consistent hashing
- transactions.py   isolation anomalies and two-phase commit

Most generators first draw the answer, and then draw situations until one has that answer. This keeps the answers
balanced, whereas most random histories, for example, are not linearizable.
"""

from autograder.exam.question import QuestionType
from autograder.exam.questions import clocks, consensus, failures, histories, quorums, ring, transactions

TYPES = (
    QuestionType("availability", 2, "Availability", failures.availability),
    QuestionType("timeout", 4, "Timeouts and retries", failures.timeout),
    QuestionType("lamport-clock", 5, "Lamport clocks", clocks.lamport_clock),
    QuestionType("vector-clock", 5, "Vector clocks", clocks.vector_clock),
    QuestionType("concurrent-events", 5, "Concurrent events", clocks.concurrent_events),
    QuestionType("consistent-cut", 5, "Consistent cuts", clocks.consistent_cut),
    QuestionType("linearizability", 6, "Linearizability", histories.linearizability),
    QuestionType("possible-reads", 6, "Possible results of a read", histories.possible_reads),
    QuestionType("quorums", 7, "Read and write quorums", quorums.read_write_quorums),
    QuestionType("paxos-value", 8, "Paxos", consensus.paxos_value),
    QuestionType("raft-election", 8, "Raft elections", consensus.raft_election),
    QuestionType("hash-ring", 13, "Consistent hashing", ring.hash_ring),
    QuestionType("anomaly", 14, "Isolation anomalies", transactions.anomaly),
    QuestionType("two-phase-commit", 14, "Two-phase commit", transactions.two_phase_commit),
    QuestionType("byzantine-quorums", 15, "Byzantine quorums", quorums.byzantine_quorums),
)
