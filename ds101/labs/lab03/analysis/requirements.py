"""The requirements that the reference model of a probe names in its reports."""

from ds101.checks.result import Requirement

# Step 1: the Ping
NEW_NUMBER = Requirement(
    "Each probe has a number that the node has not used since its latest start.",
    "When does the probe number change? Can it ever return to an earlier value?",
)
ONE_PROBE_PER_ROUND = Requirement(
    "A running node begins exactly one probe per round.",
    "Where is the timer for the next round set, and for how long? Does every path through that handler begin a probe, "
    "and does any other handler begin one?",
)

# Step 2: the requests for help
VALID_REQUEST = Requirement(
    "A PingRequest has the current probe's target and number, and goes to a peer other than the target.",
    "From which peers do you choose the helpers? Could the target or the number be left over from another probe?",
)
ENOUGH_HELPERS = Requirement(
    "A probe without an Ack after PERIOD / 3 asks HELPERS different peers for help, or all others if there are fewer.",
    "When does the wait for a direct Ack end, and could another probe's Ack be mistaken for it? Can your choice "
    "repeat a helper, or leave out suspected peers?",
)
NO_NEEDLESS_HELP = Requirement(
    "A probe that already has an Ack asks no helpers.",
    "When the wait for a direct Ack ends, how does your node know whether one has arrived? Can a later message erase "
    "that knowledge?",
)

# Step 3: the answers
ANSWERS_PING = Requirement(
    "A node answers every Ping with an Ack to its sender, with the same origin and number.",
    "Is the sender of a Ping always its origin? Does any condition, such as a suspicion, keep your node from "
    "answering?",
)
HELPS = Requirement(
    "A helper pings the target of every PingRequest, with the requester as the origin and with the requester's number.",
    "Whose probe does the helper's Ping belong to? Does any condition, such as a suspicion, keep your node from "
    "helping?",
)
RELAYS_ACK = Requirement(
    "A helper passes the target's Ack on to the origin of the probe, however late it is.",
    "How does your node tell an Ack for its own probe from one for another node's probe? Does any condition keep it "
    "from passing the second kind on?",
)
NO_OTHER_ACK = Requirement(
    "A node sends an Ack only to answer a Ping or to pass an Ack on to its origin.",
    "Which event caused this Ack, and where do its address, origin and number come from?",
)

# Step 4: the verdict
TRUSTS_ANSWERED = Requirement(
    "When a round ends, a node trusts the target if the probe got an Ack.",
    "Does an Ack that came through a helper count too, and can a later message erase it? What do you pass to "
    "`conclude`, even if the target is already suspected?",
)
SUSPECTS_UNANSWERED = Requirement(
    "When a round ends, a node suspects the target if the probe got no Ack.",
    "Could an Ack for an earlier probe, or for another node's probe, be mistaken for the current one? What does "
    "`conclude` do with a probe that has failed?",
)
SUSPICION_NEEDS_PROBE = Requirement(
    "A node starts to suspect a peer only when a round ends without an Ack for its probe of that peer.",
    "Which handler changed this verdict, and had the round ended? Which probe's target and outcome did it use?",
)
SUSPICION_NEEDS_PROBE_OR_NEWS = Requirement(
    "A node starts to suspect a peer only when its probe of that peer fails, or when it receives that suspicion as "
    "news.",
    "Which handler changed this verdict, and had the round ended? What does your `conclude` do with a probe that got "
    "an Ack?",
)
TRUST_NEEDS_ACK = Requirement(
    "A node trusts a suspected peer again only when its current probe of that peer gets an Ack.",
    "Which message made your node trust this peer? Could it be an old copy, or belong to another probe?",
)
