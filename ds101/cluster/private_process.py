"""The process of a node that stays running as a service, possibly on a computer that several people share."""

from ds101.cluster.node_process import NodeProcess


class PrivateNodeProcess(NodeProcess):
    """A node process that serves only its own cluster, and reports the size of its storage file."""

    accepts_plain_sockets = False

    def write(self, key: str, data: bytes | None) -> None:
        super().write(key, data)
        self.channel.send("stored", self.journal.size)
