"""The lab's parts and properties."""

from ds101.labs.lab03.properties import task1_fixed_timeout as task1
from ds101.labs.lab03.properties import task2_adaptive_timeout as task2
from ds101.labs.lab03.properties import task3_probes as task3
from ds101.labs.lab03.properties import task4_swim as task4
from ds101.labs.lab03.techniques import RULED_OUT
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

LAB = Lab(
    "lab03",
    "Failure detection",
    ("FixedDetector", "AdaptiveDetector", "Prober", "Swim"),
    judge_in_stages,
    builds_on={"AdaptiveDetector": ("FixedDetector",), "Swim": ("Prober",)},
    checks=(
        *(task1.completeness, task1.accuracy),
        *(task2.eventual_accuracy, task2.detection_time),
        *(task3.completeness, task3.accuracy, task3.message_complexity),
        *(task4.dissemination, task4.refutation, task4.convergence, task4.probing),
    ),
    ruled_out=RULED_OUT,
)
