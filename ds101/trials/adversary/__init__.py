"""An adversary for any replicated store that needs a majority. It knows nothing about the store's protocol.

- service.py         `Service`, which describes the store's interface
- generator.py       `Adversary`, which generates the trials
- base_director.py   what all directors share
- director.py        the tactics of one trial
- retry_director.py  the tactics of a trial that insists on every unanswered request
- load_director.py   the tactics of a trial in which many clients keep retrying at once
- walks.py           `Walks`, in which a random scheduler chooses each event, for any protocol
- style.py           how often one trial uses each tactic
- crashes.py         the storage writes after which nodes crash
- replays.py         the old messages that nodes receive again
- clients.py         the requests that the clients choose
- knowledge.py       what the adversary learns about the nodes from one trial to the next
- availability.py    the check that a connected majority replies
"""
