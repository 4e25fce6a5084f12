"""The networks that the broadcast workload suggests to the nodes. Each maps every node to its neighbors.

>>> TOPOLOGIES["line"](["n0", "n1", "n2"])
{'n0': ['n1'], 'n1': ['n0', 'n2'], 'n2': ['n1']}
"""

from collections.abc import Callable, Sequence
from functools import partial
from math import ceil, sqrt

Topology = dict[str, list[str]]


def grid(nodes: Sequence[str]) -> Topology:
    """Fill the smallest possible square row by row, and list the neighbors below, above, to the right and left."""
    width = ceil(sqrt(len(nodes)))
    node_at = {divmod(index, width): node for index, node in enumerate(nodes)}
    topology = {}
    for (row, column), node in node_at.items():
        places = [(row + 1, column), (row - 1, column), (row, column + 1), (row, column - 1)]
        topology[node] = [node_at[place] for place in places if place in node_at]
    return topology


def tree(nodes: Sequence[str], children: int) -> Topology:
    """Fill a tree level by level, and list each node's parent before its children."""
    topology: Topology = {node: [] for node in nodes}
    for index, node in enumerate(nodes[1:]):
        parent = nodes[index // children]
        topology[node].append(parent)
        topology[parent].append(node)
    return topology


def total(nodes: Sequence[str]) -> Topology:
    """Connect every node to every other node."""
    return {node: [other for other in nodes if other != node] for node in nodes}


TOPOLOGIES: dict[str, Callable[[Sequence[str]], Topology]] = {
    "grid": grid,
    "line": partial(tree, children=1),
    "total": total,
    "tree": partial(tree, children=2),
    "tree2": partial(tree, children=2),
    "tree3": partial(tree, children=3),
    "tree4": partial(tree, children=4),
}
