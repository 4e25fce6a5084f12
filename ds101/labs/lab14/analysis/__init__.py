"""The checks of a history, the owner of a shard, and the figures of a benchmark."""
