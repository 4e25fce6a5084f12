"""Images in Markdown cells: pasted attachments, inline data, and files submitted with the notebook."""

import base64
import re
from collections.abc import Mapping
from hashlib import sha256
from pathlib import PurePosixPath
from typing import Any
from urllib.parse import unquote

from nbformat import NotebookNode, from_dict

SVG = "image/svg+xml"  # safe here because it is only ever shown through <img>, where scripts do not run
TYPES = {".png": "image/png", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".gif": "image/gif"}
TYPES |= {".webp": "image/webp", ".svg": SVG}
MAX_EMBEDDED = 4 << 20  # bytes of submitted image files that are attached to one notebook
BASE64 = re.compile(r"[A-Za-z0-9+/=\s]*")
NAME = re.compile(r"[^/\\<>\"\x00-\x1f\ud800-\udfff]{1,255}")
IMG_TAG = re.compile(r"""<img\s[^<>]{0,500}?\bsrc=["']([^"'<>]+)["'][^<>]{0,500}>""", re.IGNORECASE)
IMAGE_LINK = re.compile(r"(!\[[^\[\]\n]{0,300}\])\(((?:[^()\n]|\([^()\n]*\))+)\)")
DATA_URI = re.compile(r"data:(image/[a-z+]+);base64,(.*)", re.DOTALL)


def attached_pictures(attachments: Any) -> dict[str, dict[str, str]]:
    """Return the attachments of a cell that are images, as base64 by name and MIME type."""
    bundles = attachments.items() if isinstance(attachments, dict) else ()
    return {name: images for name, bundle in bundles if NAME.fullmatch(name) and (images := _images(bundle))}


def embed_images(notebook: NotebookNode, files: Mapping[str, bytes]) -> None:
    """Turn every image in a Markdown cell into an attachment whose name is derived from its content.

    JupyterLab calls each pasted image "image.png", so cells could not be merged under their original names.

    Args:
        notebook: The notebook to change in place.
        files: The files submitted with it, which its cells may refer to by relative path.
    """
    budget = MAX_EMBEDDED
    for cell in notebook.cells:
        if cell.cell_type != "markdown":
            continue
        pasted, renamed = cell.pop("attachments", {}), {}
        source = IMG_TAG.sub(lambda tag: f"![image]({tag[1]})", cell.source)
        links = {}
        for target in dict.fromkeys(link[2] for link in IMAGE_LINK.finditer(source)):
            path = target.partition(' "')[0].strip(" <>").removeprefix("attachment:").removeprefix("./")
            bundle = pasted.get(path) or pasted.get(path := unquote(path))
            if not bundle and (inline := DATA_URI.fullmatch(path)):
                bundle = _images({inline[1]: inline[2]})
            mime = TYPES.get(PurePosixPath(path).suffix.lower())
            if not bundle and mime and path in files and len(files[path]) <= budget:
                budget -= len(files[path])
                bundle = {mime: base64.b64encode(files[path]).decode()}
            if bundle:
                name = sha256("".join(bundle.values()).encode()).hexdigest()[:16]
                links[target], renamed[name] = f"attachment:{name}", bundle
        cell.source = _relink(source, links)
        if renamed:
            cell.attachments = from_dict(renamed)


def _relink(source: str, links: dict[str, str]) -> str:
    return IMAGE_LINK.sub(lambda link: f"{link[1]}({links.get(link[2], link[2])})", source)


def _images(bundle: Any) -> dict[str, str]:
    """Return the images in a MIME bundle. Only base64 is accepted, because it is written into an attribute."""
    if not isinstance(bundle, dict):
        return {}
    images = {}
    for mime in TYPES.values():
        data = bundle.get(mime)
        text = "".join(map(str, data)) if isinstance(data, list) else data
        if isinstance(text, str) and BASE64.fullmatch(text):
            images[mime] = text
        elif isinstance(text, str) and mime == SVG:
            images[mime] = base64.b64encode(text.encode("utf-8", "replace")).decode()
    return images
