"""The opening picture of lab10: what a pharmacy reads from two different stores during a partition."""

from ds101.draw.picture import Picture
from ds101.draw.timeline import Bar, timeline

BAD = "Failing run: the minority side returns a stale value"
GOOD = "Correct run: the minority side refuses until the partition heals"


def cut_cable() -> Picture:
    """Draw a failing and a correct history, in which n1, n2 and n3 are partitioned from n4 and n5."""
    prescribed = Bar("doctor, at n1", 0.0, 0.1, "Write(valid)", number=1)
    withdrawn = Bar("doctor, at n1", 0.4, 0.5, "Write(withdrawn)", number=2)
    bad = [prescribed, withdrawn, Bar("pharmacy, at n5", 0.7, 0.8, "Read() → valid", look="bad")]
    bad.append(Bar("pharmacy, at n5", 1.2, 1.3, "Read() → withdrawn"))
    good = [
        prescribed,
        withdrawn,
        Bar("pharmacy, at n5", 0.6, 1.0, "Read() → refused", look="refused"),
        Bar("pharmacy, at n5", 1.2, 1.3, "Read() → withdrawn", number=3),
    ]
    pictures = [
        timeline(bars, title=title, in_page=True, to_scale=True, spans={"network partition": (0.2, 1.1)})
        for title, bars in ((BAD, bad), (GOOD, good))
    ]
    text = tuple(line for picture in pictures for line in picture.text)
    return Picture("".join(picture.svg for picture in pictures), text)
