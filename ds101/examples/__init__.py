"""Small, working protocols, and the measurements and pictures of the chapters' experiments.

Protocols:

- auction.py    `AuctionHouse`: an auction in which several nodes take bids
- board.py      `OnePrimary`: a linearizable departure board with a single primary, and an available one
- check_in.py   `CheckIn`: check-in desks that replicate a passenger list without coordination
- bully.py      `Bully`: leader election with the bully algorithm
- fleet.py      `Worker` and `Balancer`: load balancing with a policy that you supply
- miner.py      `Miner`: a blockchain with the longest-chain rule
- orders.py     `Queue` and `Packer`: a message queue that decouples producers from consumers
- pages.py      `shop`: a gateway that fans out to three services
- shop.py       `Shop` and `Shopper`: five nodes that appear to be a single system

Support for experiments, so that a chapter's cells need to hold only the protocol:

- exercise.py           `Outcome`, which the check of every exercise returns
- ping_exercise.py      the check of the node that answers pings (chapter 00)
- shop_exercise.py      the check of the reader's shop (chapter 01)
- museum.py             the failing run that opens lab00
- failure_models.py     the cost of a remote call, and how failures look to other nodes (chapter 01)
- last_lemon.py         a sale by two leaders, and the check of its repair (chapter 01)
- printing.py           the throughput and availability of a print shop (chapter 02)
- network_costs.py      message loss, bandwidth and tail latency (chapter 03)
- letters.py            the check that Bob puts Ada's letters in order (chapter 03)
- bank_exercises.py     the checks of the reader's banks and teller (chapter 04)
- failed_calls.py, failed_call_pictures.py   timeouts, failure detectors, retry policies and overload (chapter 04)
- last_ticket.py        the check of the reader's stock server (chapter 05)
- ticket_price.py       replicas of a price, and the check that they agree on one order (chapter 05)
- ticket_trades.py      a run drawn with logical timestamps and cuts (chapter 05)
- replication.py        replication lag, quorums and partitions (chapters 06 and 07)
- passenger_list.py     the check of the reader's check-in desk (chapter 06)
- wrong_gate.py         the explanation of a wrong reply from a departure board (chapters 07 and 11)
- departure_board.py    the service that readers operate (chapter 07)
- simulated_board.py    its substitute on the website (chapter 07)
- gate_histories.py     the reads that each consistency model allows (chapter 06)
- converging_board.py   the check that the reader's board converges after a partition (chapter 06)
- seat_sales.py         the check that the reader's seller records each sale once (chapter 06)
- consensus.py          the Paxos value rule, and pictures of Raft logs (chapter 08)
- architectures.py      workloads for five architectures (chapter 09)
- outbox.py             a crash between a write and its event (chapter 09)
- file_caches.py        a write to a cached file (chapter 09)
- payments.py           a traced payment service (chapter 10)
- mac_exercise.py       the check of the reader's bank (chapter 10)
- partition_drill.py    the checks of the reader's replicated store (chapter 11)
- tradeoffs.py          one machine compared with several (chapter 11)
- auction_exercise.py   the check of the reader's auction house (chapter 12)
- sharding.py, sharding_pictures.py   key placement and hash rings (chapter 13)
- chord.py              lookups on a ring without a full list of members (chapter 13 until release 2.0.0)
- transactions.py       isolation levels and two-phase commit (chapter 14)
- byzantine.py          reliable broadcast with faulty nodes (chapter 15)
- real_systems/         real etcd, Valkey and PostgreSQL servers (chapter 16)
- box_rows.py           rows of labeled boxes, for drawing logs and blockchains
"""

from ds101.examples.board import OnePrimary
from ds101.examples.bully import Bully
from ds101.examples.check_in import CheckIn
from ds101.examples.fleet import Balancer, Worker
from ds101.examples.miner import Miner
from ds101.examples.orders import Packer, Queue
from ds101.examples.pages import shop
from ds101.examples.shop import Ask, Price, Shop, Shopper

__all__ = [
    "Ask",
    "Balancer",
    "Bully",
    "CheckIn",
    "Miner",
    "OnePrimary",
    "Packer",
    "Price",
    "Queue",
    "Shop",
    "Shopper",
    "Worker",
    "shop",
]
