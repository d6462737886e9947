"""The members, start offsets and settings of share groups."""
from typing import Any

from support.asking import codes

from . import NO_TOPIC, PLAIN
from .groups import RANGE, SESSION, commit
from .queues import ACCEPT, CLOSE, Queue, batch, configure, settings_of

CLASSIC = "not-shared"
VALUES = {
    "auto.offset.reset": ["none", "EARLIEST", "", "by_duration", "by_duration:", "by_duration:1h", "by_duration:-PT1H",
                          "by_duration:P1DT2.5S", "by_duration:pt1h", "by_duration:P1M"],
    "isolation.level": ["read_committed", "READ_COMMITTED", "serializable"],
    "record.lock.duration.ms": ["999", "1000", "60000", "60001", "soon"],
    "delivery.count.limit": ["1", "2", "10", "11"],
    "partition.max.record.locks": ["99", "100", "4000", "4001"],
    "session.timeout.ms": ["44999", "45000", "60000", "60001"],
    "heartbeat.interval.ms": ["4999", "5000", "15000", "15001"],
    "renew.acknowledge.enable": ["false", "TRUE", "1"],
    "unknown": ["1"],
}  # fmt: skip
ANY_ID = "an ID may be any text, as in the other kinds of groups"
NO_OFFSET = "a partition that does not exist has no start offset"
STALE_LEADER = "the leader never delivers from the earlier state, which Kafka's does in some runs"
# As in kafka_errors: what Sealane responds instead, and why.
ON_PURPOSE = {
    "ShareGroupHeartbeat, a blank group id": ("NONE", ANY_ID),
    "ShareGroupHeartbeat, a member id of 37 bytes": ("NONE", ANY_ID),
    "ShareGroupHeartbeat, an epoch long past": ("NONE", "nothing is revoked, so the member only needs its new assignment"),
    **{f"DescribeShareGroupOffsets, {what}": ("INVALID_GROUP_ID", "the other requests for start offsets refuse it too")
       for what in ("no group id", "no group id and all topics")},
    "DescribeShareGroupOffsets, an unknown partition": ("NONE", NO_OFFSET),
    "DescribeShareGroupOffsets, the start offsets of an unknown partition": ("[-1]", NO_OFFSET),
    "DescribeShareGroupOffsets, no partitions": ("NONE", "an empty list is no fault of the server"),
    "DescribeShareGroupOffsets, a start offset beyond the end": ("start 50 lag 0", "a lag is not negative"),
    **{f"AlterShareGroupOffsets, a start offset of {offset}": ("NONE, INVALID_REQUEST", "the group could skip its backlog")
       for offset in (-1, -5)},
    "ShareFetch, records after a reset": ("3-9 x1", STALE_LEADER),
    "ShareFetch, records after their offsets were deleted": ("0-9 x1", STALE_LEADER),
    "DescribeConfigs, the default of share.assignment.interval.ms": ("1000", "the broker's setting has no effect"),
}


def ask_all(ask: Any) -> None:
    commit(ask, "a classic group for share requests", {"groupId": CLASSIC, "generationIdOrMemberEpoch": -1})
    heartbeats(ask)
    descriptions(ask)
    other_protocols(ask)
    offsets_of_no_share_group(ask)
    offsets(ask)
    settings(ask)


def heartbeats(ask: Any) -> None:
    whole = {"groupId": "members", "memberId": "ann", "memberEpoch": 0, "subscribedTopicNames": [PLAIN]}

    def say(what: str, **changed: Any) -> Any:
        return ask(what, "ShareGroupHeartbeat", 1, **whole | changed)

    say("no group id", groupId="")
    say("a blank group id", groupId=" ")
    say("no member id", memberId="")
    say("a member id of 37 bytes", memberId="m" * 37, groupId="members-0")
    say("an empty rack", rackId="")
    say("no subscription", subscribedTopicNames=None)
    say("an empty subscription", subscribedTopicNames=[])
    say("an unknown topic", subscribedTopicNames=[NO_TOPIC], groupId="members-1")
    say("an invalid topic", subscribedTopicNames=["a b"], groupId="members-2")
    say("an unknown group", memberEpoch=3)
    say("leaving an unknown group", memberEpoch=CLOSE)
    say("an epoch of -2", memberEpoch=-2)
    say("a classic group with offsets", groupId=CLASSIC)
    say("an epoch in a classic group", groupId=CLASSIC, memberEpoch=3)
    first = say("the first")
    ask.note("the first response", "ShareGroupHeartbeat", (first["memberId"], first["heartbeatIntervalMs"]))
    say("a later epoch", memberEpoch=first["memberEpoch"] + 5)
    say("an unknown member", memberId="nobody", memberEpoch=first["memberEpoch"])
    say("an unknown member leaves", memberId="nobody", memberEpoch=CLOSE)
    say("joining again")
    for member in ("bob", "cy"):
        say(f"{member} joins", memberId=member)
        epoch = say(f"after {member} has joined", memberEpoch=say(f"joining again after {member}")["memberEpoch"])["memberEpoch"]
    say("an epoch long past", memberEpoch=first["memberEpoch"])
    say("a full group", memberId="dee")
    say("a member of a full group joins again", memberId="bob")
    say("unsubscribing", memberEpoch=epoch, subscribedTopicNames=[])
    ask.note("the epoch after leaving", "ShareGroupHeartbeat", say("leaving", memberEpoch=CLOSE)["memberEpoch"])
    say("after leaving", memberEpoch=epoch)


def descriptions(ask: Any) -> None:
    queue = Queue(ask, "described", partitions=4)

    def note(what: str) -> None:
        group = ask.quietly("ShareGroupDescribe", 1, groupIds=[queue.name], includeAuthorizedOperations=True)["groups"][0]
        members = sorted(
            (one["memberId"], one["clientId"], one["clientHost"], one["rackId"], one["subscribedTopicNames"],
             [(topic["topicName"], len(topic["partitions"])) for topic in one["assignment"]["topicPartitions"]])
            for one in group["members"]
        )  # fmt: skip
        ask.note(what, "ShareGroupDescribe", (group["groupState"], group["assignorName"], group["authorizedOperations"], members))
        listed = ask.quietly("ListGroups", 5, typesFilter=["Share"])["groups"]
        ask.note(what, "ListGroups", [one for one in listed if one["groupId"] == queue.name])

    for what, groups in {
        "no groups": [], "no group id": [""], "an unknown group": ["nobody"], "a classic group": [CLASSIC],
        "a group twice": ["members"] * 2,
    }.items():  # fmt: skip
        ask(what, "ShareGroupDescribe", 1, groupIds=groups)
    ann = queue.join("ann")
    note("one share member")
    bob = queue.join("bob")
    ask.note("two members and four partitions", "ShareGroupHeartbeat", sorted(ann.heartbeat() + bob.heartbeat()))
    note("two share members")
    ann.leave()
    bob.leave()
    note("no share members")


def other_protocols(ask: Any) -> None:
    queue = Queue(ask, "taken")
    ann, group = queue.join("ann"), {"groupId": queue.name}
    for what in ("a share group with members", "an empty share group"):
        ask(what, "JoinGroup", 9, **group, memberId="", protocolType="consumer", protocols=RANGE, **SESSION)
        ask(what, "Heartbeat", 4, **ann.me, generationId=1)
        ask(what, "SyncGroup", 5, **ann.me, generationId=1, protocolType="consumer", protocolName="range")
        ask(what, "LeaveGroup", 5, **group, members=[{"memberId": "ann"}])
        ask(what, "ConsumerGroupHeartbeat", 1, **ann.me, memberEpoch=0, rebalanceTimeoutMs=10_000, subscribedTopicNames=[PLAIN],
            topicPartitions=[])  # fmt: skip
        commit(ask, what, {**group, "generationIdOrMemberEpoch": -1})
        ask(what, "OffsetFetch", 9, groups=[{**group, "topics": None}])
        ask(what, "OffsetDelete", 0, **group, topics=[{"name": PLAIN, "partitions": [{"partitionIndex": 0}]}])
        ask(what, "DescribeGroups", 6, groups=[queue.name])
        ask(what, "ConsumerGroupDescribe", 1, groupIds=[queue.name])
        ask(what, "DeleteGroups", 2, groupsNames=[queue.name])
        ann.leave()
    ask("a deleted group", "ShareGroupDescribe", 1, groupIds=[queue.name])


def describe(ask: Any, what: str, group: str, topic: str | None, *partitions: int, version: int = 1) -> None:
    topics = [{"topicName": topic, "partitions": partitions}] if topic is not None else None
    answer = ask(what, "DescribeShareGroupOffsets", version, groups=[{"groupId": group, "topics": topics}])
    found = [one["startOffset"] for group in answer.get("groups", []) for topic in group["topics"] for one in topic["partitions"]]
    ask.note(f"the start offsets of {what}", "DescribeShareGroupOffsets", found)


def alter(ask: Any, what: str, group: str, topic: str, *starts: tuple[int, int]) -> None:
    partitions = [{"partitionIndex": index, "startOffset": offset} for index, offset in starts]
    ask(what, "AlterShareGroupOffsets", 0, groupId=group, topics=[{"topicName": topic, "partitions": partitions}])


def delete(ask: Any, what: str, group: str, *topics: str) -> None:
    ask(what, "DeleteShareGroupOffsets", 0, groupId=group, topics=[{"topicName": topic} for topic in topics])


def offsets_of_no_share_group(ask: Any) -> None:
    for what, group in ("no group id", ""), ("an unknown group", "not-yet"), ("a classic group", CLASSIC):
        describe(ask, f"{what} and all topics", group, None)
        describe(ask, what, group, PLAIN, 0)
        delete(ask, what, group, PLAIN)
        alter(ask, what, group, PLAIN, (0, 0))
    ask("a group that a reset has created", "ShareGroupDescribe", 1, groupIds=["not-yet"])
    alter(ask, "an unknown group and topic", "not-ever", NO_TOPIC, (0, 0))
    ask("a group whose reset has failed", "ShareGroupDescribe", 1, groupIds=["not-ever"])
    ask("no groups", "DescribeShareGroupOffsets", 1, groups=[])


def offsets(ask: Any) -> None:
    queue = Queue(ask, "reset", 10)
    name, ann = queue.name, queue.join("ann")
    ann.take("records before a reset")
    ann.acknowledge(None, batch(6, 7, ACCEPT))
    alter(ask, "a group with members", name, name, (0, 3))
    delete(ask, "a group with members", name, name)
    ann.leave()
    describe(ask, "an unknown topic", name, NO_TOPIC, 0)
    describe(ask, "an unknown partition", name, name, 7)
    describe(ask, "a topic that the group has not read", name, PLAIN, 0)
    describe(ask, "no partitions", name, name)
    alter(ask, "an unknown topic", name, NO_TOPIC, (0, 3))
    alter(ask, "an unknown partition", name, name, (7, 3))
    alter(ask, "no partitions", name, name)
    ask("no topics", "AlterShareGroupOffsets", 0, groupId=name, topics=[])
    for offset in (-1, -5, 50):
        alter(ask, f"a start offset of {offset}", name, name, (0, offset))
    queue.note_start("a start offset beyond the end")
    alter(ask, "a known and an unknown partition", name, name, (0, 3), (7, 3))
    queue.note_start("a reset")
    describe(ask, "a reset", name, name, 0, version=0)
    ann = queue.join("ann")
    ann.take("records after a reset")
    ann.leave()
    delete(ask, "no topics", name)
    delete(ask, "an unknown topic", name, NO_TOPIC)
    delete(ask, "a topic that the group has not read", name, PLAIN)
    delete(ask, "an empty group", name, name)
    delete(ask, "a second time", name, name)
    queue.note_start("deleted offsets")
    queue.join("ann").take("records after their offsets were deleted")


def settings(ask: Any) -> None:
    for key, value in sorted(settings_of(ask, "defaults").items()):
        ask.note(f"the default of {key}", "DescribeConfigs", value)
    for key, values in VALUES.items():
        for value in values:
            ask.note(f"share.{key}={value}", "IncrementalAlterConfigs", ", ".join(codes(configure(ask, "settings", f"share.{key}", value))))
    queue = Queue(ask, "heartbeats", settings={"heartbeat.interval.ms": "7000"})
    join = {"groupId": queue.name, "memberId": "ann", "memberEpoch": 0, "subscribedTopicNames": [queue.name]}
    ask.note("the group's interval", "ShareGroupHeartbeat", ask.quietly("ShareGroupHeartbeat", 1, **join)["heartbeatIntervalMs"])
