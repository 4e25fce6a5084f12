"""Animated views of a run: a ring of nodes with messages in flight, next to a space-time diagram.

A view is a single piece of HTML with the run embedded in it, so it plays without a kernel, a network or a widget.
If scripts are blocked, a static diagram is shown instead.

- trace_columns.py  a compact, columnar form of a trace that is saved with the notebook
- roles.py          the rule that recognizes a leader or a similar role from a node's attributes
- timeouts.py       the timeout that is drawn as an arc around each node
- replicated_logs.py  each node's role, term and log in a run of Raft
- player.py         `Player`, which `trace.play()` returns
- live.py           `Live`, which `world.live()` returns
- link.py           the channel between a page and its kernel, with a replaceable transport
- widget_link.py    the default transport, an invisible Jupyter widget
- source.py         the interface that simulations and clusters provide to `Live`
- script.py         the user's actions, recorded as a Python script
- animated_svg.py   a self-contained animation, for `trace.svg(animated=True)`
- web/              the JavaScript viewer: model.js decodes the run, layout.js places the nodes, ring.js, sides.js and
  lanes.js draw them with pen.js, scene.js assembles the picture, view.js adds the controls, logs.js adds the
  replicated logs, actions.js has a live view's menus, live.js and link.js talk to the kernel,
  and keep.js preserves the notebook's active cell and its shortcut for saving
"""

from ds101.live.live import Live
from ds101.live.player import Player

__all__ = ["Live", "Player"]
