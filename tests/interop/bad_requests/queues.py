"""A share group with a topic of its own, and its members, which send their requests by hand."""
from typing import Any

from harness.waiting import poll, wait_for
from support.asking import codes

from . import topic_id

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
OPEN, CLOSE = 0, -1  # epochs of a session, and also of a member that joins or leaves
GROUP_RESOURCE = 32
SECONDS = 20


def configure(ask: Any, group: str, key: str, value: str) -> dict[str, Any]:
    resource = {"resourceType": GROUP_RESOURCE, "resourceName": group, "configs": [{"name": key, "configOperation": 0, "value": value}]}
    return ask.quietly("IncrementalAlterConfigs", 1, resources=[resource])


def settings_of(ask: Any, group: str) -> dict[str, str]:
    resource = {"resourceType": GROUP_RESOURCE, "resourceName": group, "configurationKeys": None}
    answer = ask.quietly("DescribeConfigs", 4, resources=[resource])
    return {one["name"]: one["value"] for one in answer["results"][0]["configs"] if one["name"].startswith("share.")}


def partitions_in(answer: dict[str, Any]) -> list[dict[str, Any]]:
    return [partition for topic in answer.get("responses", []) for partition in topic["partitions"]]


def deliveries(answer: dict[str, Any]) -> str:
    """Returns them as "0-4 x1, 5-5 x2". Neighbours with the same count are joined, because a broker may divide them as it likes."""
    ranges: list[list[int]] = []
    for one in (one for partition in partitions_in(answer) for one in partition["acquiredRecords"]):
        if ranges and ranges[-1][1:] == [one["firstOffset"] - 1, one["deliveryCount"]]:
            ranges[-1][1] = one["lastOffset"]
        else:
            ranges.append([one["firstOffset"], one["lastOffset"], one["deliveryCount"]])
    return ", ".join(f"{first}-{last} x{count}" for first, last, count in ranges)


def batch(first: int, last: int, *types: int) -> dict[str, Any]:
    return {"firstOffset": first, "lastOffset": last, "acknowledgeTypes": types}


class Queue:
    """The topic and the group have the same name. `settings` are those of the group, without "share."."""

    def __init__(self, ask: Any, name: str, *batches: int, partitions: int = 1, settings: dict[str, str] | None = None):
        self.ask, self.name = ask, name
        ask.quietly("CreateTopics", 7, topics=[{"name": name, "numPartitions": partitions, "replicationFactor": 1}], timeoutMs=10_000)
        wait_for(f"topic {name} has a leader", lambda: set(codes(self.end_offsets(partitions))) == {"NONE"}, SECONDS)
        self.id = topic_id(ask, name)
        for key, value in ({"auto.offset.reset": "earliest"} | (settings or {})).items():
            configure(ask, name, f"share.{key}", value)
            wait_for(f"share.{key} applies", lambda key=key, value=value: settings_of(ask, name)[f"share.{key}"] == value, SECONDS)
        self.add(*batches)

    def end_offsets(self, partitions: int) -> dict[str, Any]:
        wanted = [{"partitionIndex": index, "timestamp": -1} for index in range(partitions)]
        return self.ask.quietly("ListOffsets", 7, replicaId=-1, topics=[{"name": self.name, "partitions": wanted}])

    def add(self, *batches: int, transactional_id: str | None = None, **producer: Any) -> None:
        for size in batches:
            data = [{"name": self.name, "partitionData": [{"index": 0, "records": {"values": ["job"] * size, **producer}}]}]
            answer = self.ask.quietly("Produce", 12, acks=-1, timeoutMs=10_000, transactionalId=transactional_id, topicData=data)
            assert set(codes(answer)) == {"NONE"}, answer

    def join(self, name: str) -> Member:
        """Returns when the member has partitions, which Kafka assigns after it has initialized their state."""
        member = Member(self, name)
        wait_for(f"{name} has partitions of {self.name}", member.heartbeat, SECONDS)
        return member

    def note_start(self, what: str) -> None:
        answer = self.ask.quietly("DescribeShareGroupOffsets", 1, groups=[{"groupId": self.name, "topics": None}])
        found = sorted((one["partitionIndex"], one["startOffset"], one["lag"])
                       for topic in answer["groups"][0]["topics"] for one in topic["partitions"])  # fmt: skip
        self.ask.note(what, "DescribeShareGroupOffsets", "; ".join(f"start {start} lag {lag}" for _, start, lag in found) or "nothing")


class Member:
    """It counts the epochs of its session, which only a request without a top-level error advances."""

    def __init__(self, queue: Queue, name: str):
        self.queue, self.ask = queue, queue.ask
        self.me = {"groupId": queue.name, "memberId": name}
        self.member_epoch = self.epoch = OPEN

    def heartbeat(self) -> list[int]:
        """Returns its partitions."""
        topics = [self.queue.name]
        answer = self.ask.quietly("ShareGroupHeartbeat", 1, **self.me, memberEpoch=self.member_epoch, subscribedTopicNames=topics)
        self.member_epoch = answer["memberEpoch"]
        return [index for topic in (answer["assignment"] or {}).get("topicPartitions", []) for index in topic["partitions"]]

    def leave(self) -> None:
        self.send(None, "ShareAcknowledge", 2, {"shareSessionEpoch": CLOSE})
        self.ask.quietly("ShareGroupHeartbeat", 1, **self.me, memberEpoch=CLOSE)

    def topics(self, *batches: dict[str, Any], index: int = 0, topic: str | None = None) -> list[dict[str, Any]]:
        return [{"topicId": topic or self.queue.id, "partitions": [{"partitionIndex": index, "acknowledgementBatches": batches}]}]

    def send(self, what: str | None, api: str, version: int, changed: dict[str, Any]) -> dict[str, Any]:
        body = self.me | {"shareSessionEpoch": self.epoch} | changed
        answer = self.ask(what, api, version, **body) if what else self.ask.quietly(api, version, **body)
        if answer.get("errorCode") == "NONE":
            self.epoch = body["shareSessionEpoch"] + 1
        return answer

    def fetch(self, what: str | None, *batches: dict[str, Any], version: int = 2, **changed: Any) -> dict[str, Any]:
        """The error codes are compared unless `what` is None."""
        usual = {"maxWaitMs": 100, "minBytes": 1, "maxBytes": 1 << 20, "maxRecords": 500, "batchSize": 500}
        return self.send(what, "ShareFetch", version, usual | {"topics": self.topics(*batches)} | changed)

    def acknowledge(self, what: str | None, *batches: dict[str, Any], version: int = 2, **changed: Any) -> dict[str, Any]:
        return self.send(what, "ShareAcknowledge", version, {"topics": self.topics(*batches)} | changed)

    def take(self, what: str, **changed: Any) -> None:
        """Fetches until records come, and compares their offsets and delivery counts."""
        self.ask.note(what, "ShareFetch", poll(lambda: deliveries(self.fetch(None, **changed)), bool, SECONDS, 0) or "nothing")

    def look(self, what: str, **changed: Any) -> None:
        """Like `take`, where no records are expected."""
        self.ask.note(what, "ShareFetch", deliveries(self.fetch(None, **{"maxWaitMs": 500} | changed)) or "nothing")
