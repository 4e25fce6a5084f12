"""The recorded files of earlier releases are data, so pytest must not import them in search of doctests."""

collect_ignore_glob = ["compatibility/format*"]
