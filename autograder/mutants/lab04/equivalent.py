"""Generated changes to the solutions of lab04 that introduce no bug, each with the reason."""

FIRST_TURN = "Any backend may have the first turn."
THRESHOLD = "The threshold is still between two and five periods."

EQUIVALENT = {
    "reference": {
        "Balancer.start: `1` for `0`": FIRST_TURN,
        "Balancer.forward: `4` for `3`": THRESHOLD,
        "Balancer.forward: `self.last_pong[peer] >= cutoff` for `self.last_pong[peer] > cutoff`": THRESHOLD,
    },
    "alternative 1": {
        "Balancer.start: `1` for `0`": "A backend that has not answered yet may be treated either way.",
        "Balancer.start: `1` for `0` (2)": "Adding one to every load does not change their order.",
        "Balancer.dispatch: `self.missed[backend] <= 3` for `self.missed[backend] < 3`": THRESHOLD,
        "Balancer.dispatch: `4` for `3`": THRESHOLD,
        "Retrying.start: `1` for `0`": "The first request fills the bucket before any attempt can time out.",
        "Sticky.start: `101` for `100`": "The ring still has at least 100 points per backend.",
    },
    "alternative 2": {
        "Balancer.start: `1` for `0`": FIRST_TURN,
        "Balancer.launch: `self.now() - self.heard[backend] < 5 * self.PERIOD` for "
        "`self.now() - self.heard[backend] <= 5 * self.PERIOD`": THRESHOLD,
        "Balancer.postpone: without `return False`": "The method then returns None, which is also false.",
    },
}
