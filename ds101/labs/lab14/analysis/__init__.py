"""The checks of a history and of the nodes' state, and the figures of a benchmark."""
