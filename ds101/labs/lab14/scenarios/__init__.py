"""The trials, the benchmarks and the lab's own adversaries.

Besides the library's adversary, the lab has these tactics, which assume no protocol:

- The new leader or a voter restarts, and is connected to the old leader. This exposes a ballot that is not stored.
- A node with overdue timers campaigns right after a read, often on a fast network. This exposes a lease that a voter
  forgets.
- The messages that contain one write are lost around a takeover. This exposes an early read, or a gap in the log.
- A deposed leader holds uncommitted writes, or receives responses from an earlier term. This exposes a replaced entry
  that is not stored, or an old vote that counts.
- A group's leader can reach the other groups, but not its followers. This exposes a transfer that is confirmed before
  it is committed.
- A group restarts from a snapshot, or a shard returns before its departure is confirmed. This exposes an old transfer
  or confirmation that takes effect.
- One move is blocked while another one begins. This exposes a group that moves one shard at a time.
"""
