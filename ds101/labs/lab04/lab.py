"""The lab's parts and properties."""

from ds101.labs.lab04.properties.task1_health_checks import health_checks, one_reply, round_robin
from ds101.labs.lab04.properties.task2_least_outstanding import least_outstanding, tail_latency
from ds101.labs.lab04.properties.task3_retries import backoff, retry_budget, storm_recovery
from ds101.labs.lab04.properties.task4_consistent_hashing import balance, minimal_disruption
from ds101.labs.lab04.techniques import RULED_OUT
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab04",
    "Load balancing",
    ("Balancer", "LeastLoaded", "Retrying", "Sticky"),
    judge_in_stages,
    builds_on={"LeastLoaded": ("Balancer",), "Retrying": ("Balancer", "LeastLoaded"), "Sticky": ("Balancer",)},
    checks=(
        *(one_reply, health_checks, round_robin),
        *(least_outstanding, tail_latency),
        *(retry_budget, backoff, storm_recovery),
        *(minimal_disruption, balance),
    ),
    ruled_out=RULED_OUT,
)
