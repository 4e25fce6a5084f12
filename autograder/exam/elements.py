"""A helper for building XML, which leaves all escaping to the standard library."""

from xml.etree.ElementTree import Element, SubElement, indent, tostring


def add(parent: Element, path: str, text: str = "", /, **attributes: str) -> Element:
    """Append nested elements, and return the innermost one, which receives the text and the attributes.

    >>> root = Element("question")
    >>> _ = add(root, "name/text", "a < b")
    >>> tostring(root)
    b'<question><name><text>a &lt; b</text></name></question>'
    """
    for tag in path.split("/"):
        parent = SubElement(parent, tag)
    parent.text = text
    parent.attrib.update(attributes)
    return parent


def serialize(root: Element) -> bytes:
    """Return an indented XML document in UTF-8."""
    indent(root)
    return b'<?xml version="1.0" encoding="UTF-8"?>\n' + tostring(root, encoding="unicode").encode() + b"\n"
