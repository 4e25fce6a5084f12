"""The lecture slides that `ds101 slides` builds from the chapters.

- command.py     the command, which writes one deck per chapter
- blocks.py      a chapter's notebook as a sequence of paragraphs, lists, figures and code cells
- prose.py       rendering Markdown, and choosing the sentences that belong on a slide
- listings.py    the protocol code of a cell, divided into short listings
- outputs.py     the figures, animations and results that a cell has saved
- recording.py   recordings of the live simulations, which cannot run without a kernel
- outline.py     the rules that turn blocks into slides
- page.py        a slide, and the self-contained HTML file with `deck.css` and `deck.js`
"""
