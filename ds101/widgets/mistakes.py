"""The diagnosis of beginners' mistakes that comes before the verdict of a chapter's exercise."""

from ds101.model.node import Node


def show_mistakes(node_class: type[Node]) -> None:
    """Print each beginner's mistake in a node class, such as a returned message, with its line and its remedy.

    Nothing is printed if there is none. Call this before the node runs, since a mistake may end the run with an error.

    Args:
        node_class: The class that the reader wrote.
    """
    from ds101.world.mistakes.causes import mistakes_in

    if text := mistakes_in(node_class):
        print(text, end="\n\n")
