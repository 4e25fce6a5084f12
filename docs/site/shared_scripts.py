"""A Sphinx extension that moves the scripts of saved outputs into files, which all pages share.

In a notebook, each animation and widget carries its own copy of the viewer. One run of a script starts all of its
outputs, so a page needs it only once, after the last of them.
"""

import hashlib
import re
from collections import Counter
from pathlib import Path
from typing import Any

OUTPUT_SCRIPT = re.compile(r"(?<=</div>)<script>(\((?:async )?\(\) ?=> ?\{.*?)</script>", re.S)


def setup(app: Any) -> dict[str, bool]:
    """Register the extension. Sphinx calls this function."""
    app.connect("html-page-context", _share_scripts)
    return {"parallel_read_safe": True, "parallel_write_safe": True}


def _share_scripts(app: Any, page: str, template: str, context: dict[str, Any], doctree: Any) -> None:
    remaining = Counter(OUTPUT_SCRIPT.findall(context.get("body", "")))

    def replace(match: re.Match[str]) -> str:
        script = match[1]
        remaining[script] -= 1
        if remaining[script]:
            return ""
        path = f"_static/outputs/{hashlib.sha256(script.encode()).hexdigest()[:12]}.js"
        Path(app.outdir, path).parent.mkdir(parents=True, exist_ok=True)
        Path(app.outdir, path).write_text(script, encoding="utf-8")
        return f'<script charset="utf-8" src="{context["pathto"](path, resource=True)}"></script>'

    if remaining:
        context["body"] = OUTPUT_SCRIPT.sub(replace, context["body"])
