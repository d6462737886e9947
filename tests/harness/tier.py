"""A bucket for a cluster's tier, and where a tiered partition's two logs start."""
import struct

from .questions import Reader
from .s3 import S3Server
from .waiting import wait_for
from .wire import LIST_OFFSETS
from .workspace import Workspace

EARLIEST, LATEST, EARLIEST_LOCAL, LATEST_TIERED = -2, -1, -4, -5
BUCKET = "tier"
SHORTEST_DELETE_DELAY_MS = 10_000


class TierBucket:
    """A running MinIO with an empty bucket, and a key for its objects. The server ends with the stage."""

    def __init__(self, stage):
        self.server = stage.start(S3Server("minio", stage.work / "bucket"))
        self.server.create_bucket(BUCKET)
        self.url, self.key = f"s3://{BUCKET}/live", stage.work / "tier.key"
        space = Workspace(stage.binaries, stage.work)
        space.must("backup", "init", f"s3://{BUCKET}/unused", *self.server.flags(), f"--key-file={self.key}")

    def settings(self, interval_ms, endpoint=None):
        """Returns the lines for a broker's file."""
        return (
            f"sealane.tier.url: {self.url}\nsealane.tier.endpoint: {endpoint or self.server.endpoint}\n"
            f"sealane.tier.credentials.file: {self.server.credentials}\nsealane.tier.key.file: {self.key}\n"
            f"remote.log.manager.task.interval.ms: {interval_ms}\n"
        )

    def objects(self):
        """Yields the contents of every object."""
        for key, _ in self.server.versions(BUCKET):
            yield self.server.must("GET", f"/{BUCKET}/{key}")


def list_offset(wire, topic, partition, timestamp):
    """Asks a partition's leader with ListOffsets 9, the first version that knows all the special timestamps."""
    name = bytes([len(topic) + 1]) + topic.encode()
    body = b"\0" + struct.pack(">ib", -1, 0) + b"\x02" + name + b"\x02" + struct.pack(">iiq", partition, -1, timestamp) + b"\0\0\0"
    response = Reader(wire.request(LIST_OFFSETS, 9, body))
    response.tags()
    response.take("i"), response.varint(), response.compact_text(), response.varint()
    _, error, _, offset = response.take("ihqq")
    if error:
        raise RuntimeError(f"ListOffsets of {topic}-{partition} returns error {error}")
    return offset


def leaders_offsets(cluster, topic, timestamp):
    """Returns the offset of each partition, in their order. It asks again while leaders change."""

    def ask():
        offsets = []
        for part in sorted((part for part in cluster.partitions() if part.topic == topic), key=lambda part: part.number):
            with cluster.nodes[part.leader].wire(timeout=20) as wire:
                offsets.append(list_offset(wire, topic, part.number, timestamp))
        return offsets

    return wait_for(f"the leaders of {topic} respond", ask)


def local_bytes(node, topic):
    """Returns the size of the topic's segments on this broker's disk."""
    return sum(segment.stat().st_size for segment in node.data.glob(f"{topic}-*/*.log"))


def wait_only_in_tier(cluster, topic, seconds=30):
    """Waits until local retention has deleted all the topic's records from every running broker."""

    def state():
        starts, ends = (leaders_offsets(cluster, topic, which) for which in (EARLIEST_LOCAL, LATEST))
        return starts, ends, [local_bytes(node, topic) for node in cluster.running]

    def is_done():
        starts, ends, sizes = state()
        return starts == ends and not any(sizes)

    wait_for(f"only the tier has {topic}", is_done, seconds, lambda: f"local starts, ends and bytes: {state()}", pause=0.1)
