"""Real etcd, Valkey and PostgreSQL servers for the experiments of chapter 16.

The servers need Linux and a separate installation. A recorded `Run` can be loaded anywhere, including in a browser.
Only the names that this package exports are supported.

- etcd.py       `Etcd` and its client
- sentinel.py   `Valkey`, which runs Valkey or Redis with Sentinel, and its client
- postgres.py   `Postgres` and its transactions
- failover.py   the experiment that loses acknowledged writes, and the check of the exercise
- run.py        `Run`: the commands, replies and history of one experiment
- servers.py    starting, partitioning and stopping the servers
- programs.py   finding the installed programs
- network.py    the relays between the servers
- folders.py    temporary folders, and the removal of whatever a killed kernel has left behind
"""

from ds101.examples.real_systems.etcd import Etcd
from ds101.examples.real_systems.failover import check_failover, lost_writes, run_failover
from ds101.examples.real_systems.postgres import Postgres
from ds101.examples.real_systems.run import Run
from ds101.examples.real_systems.sentinel import Valkey, ValkeyClient

__all__ = ["Etcd", "Postgres", "Run", "Valkey", "ValkeyClient", "check_failover", "lost_writes", "run_failover"]
