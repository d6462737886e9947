"""Producers' ids and transactions."""
from typing import Any

from . import NO_TOPIC, PLAIN
from .groups import RANGE, SESSION
from .records import ONE, written


def ask_all(ask: Any) -> None:
    init(ask)
    of_nobody(ask)
    for version in (3, 4, 5):
        of_a_producer(ask, version)
        after_a_commit(ask, version)
    fenced(ask)
    offsets_of_a_rebalancing_group(ask)
    described(ask)


def init(ask: Any) -> None:
    for version in (0, 3, 5):
        ask("an empty transactional id", "InitProducerId", version, transactionalId="", transactionTimeoutMs=60_000)
    for version in (0, 3, 5):
        ask("a time-out of 0", "InitProducerId", version, transactionalId="i", transactionTimeoutMs=0)
        ask("a time-out below 0", "InitProducerId", version, transactionalId="i", transactionTimeoutMs=-1)
        ask("a time-out of a month", "InitProducerId", version, transactionalId="i", transactionTimeoutMs=2_000_000_000)
    known = {"transactionalId": "i-1", "transactionTimeoutMs": 60_000}
    ask("a producer id without an epoch", "InitProducerId", 4, **known, producerId=5, producerEpoch=-1)
    ask("an epoch without a producer id", "InitProducerId", 4, **known, producerId=-1, producerEpoch=5)
    ask("a producer that nobody knows", "InitProducerId", 4, **known, producerId=500, producerEpoch=5)
    ask("another producer's id", "InitProducerId", 4, **known, producerId=501, producerEpoch=5)
    ask("another producer's id", "InitProducerId", 3, **known, producerId=501, producerEpoch=5)
    ask("no transactional id, but a producer", "InitProducerId", 4, **{**known, "transactionalId": None}, producerId=500, producerEpoch=5)


def producer(ask: Any, name: str) -> dict[str, Any]:
    """With the next epoch."""
    got = ask.quietly("InitProducerId", 4, transactionalId=name, transactionTimeoutMs=60_000)
    return {"transactionalId": name, "producerId": got["producerId"], "producerEpoch": got["producerEpoch"]}


def old_names(who: dict[str, Any]) -> dict[str, Any]:
    return {f"v3AndBelow{key[0].upper()}{key[1:]}": value for key, value in who.items()}


def add(ask: Any, what: str, who: dict[str, Any], topic: str = PLAIN, partition: int = 0, version: int = 3) -> None:
    ask(what, "AddPartitionsToTxn", version, v3AndBelowTopics=[{"name": topic, "partitions": [partition]}], **old_names(who))


def commit_offsets(ask: Any, what: str, who: dict[str, Any], version: int = 3, topic: str = PLAIN, **more: Any) -> None:
    topics = [{"name": topic, "partitions": [{"partitionIndex": 0, "committedOffset": 1}]}]
    ask(what, "TxnOffsetCommit", version, **{"groupId": "txn", **who, "topics": topics, **more})


def of_nobody(ask: Any) -> None:
    nobody = {"transactionalId": "nobody", "producerId": 500, "producerEpoch": 0}
    for what, who in (("nobody's", nobody), ("no transactional id", {**nobody, "transactionalId": ""})):
        for version in (0, 3):
            add(ask, what, who, version=version)
        ask(what, "AddOffsetsToTxn", 4, **who, groupId="txn")
        for version in (0, 4, 5):
            ask(what, "EndTxn", version, **who, committed=True)
        for version in (0, 3, 5):
            commit_offsets(ask, what, who, version)


def of_a_producer(ask: Any, version: int) -> None:
    """All that goes wrong in one transaction; `version` of EndTxn."""
    me = producer(ask, f"t-{version}")
    name = f"EndTxn {version}'s producer"
    ask("nothing was begun: commit", "EndTxn", version, **me, committed=True)
    me = producer(ask, f"t-{version}")
    ask("nothing was begun: abort", "EndTxn", version, **me, committed=False)
    me = producer(ask, f"t-{version}")
    add(ask, f"{name}: an unknown topic", me, NO_TOPIC)
    add(ask, f"{name}: an unknown partition", me, PLAIN, 7)
    for what, changed in (
        ("another producer", {"producerId": me["producerId"] + 1000}),
        ("an old epoch", {"producerEpoch": me["producerEpoch"] - 1}),
        ("an epoch of tomorrow", {"producerEpoch": me["producerEpoch"] + 1}),
    ):
        who = {**me, **changed}
        for add_version in (1, 3):
            add(ask, f"{name}: {what}", who, version=add_version)
        ask(f"{name}: {what}", "AddOffsetsToTxn", 4, **who, groupId="txn")
        ask(f"{name}: {what}", "AddOffsetsToTxn", 1, **who, groupId="txn")
        ask(f"{what}", "EndTxn", version, **who, committed=True)
    ask(f"{name}: no group", "AddOffsetsToTxn", 4, **me, groupId="")
    records = {**ONE, "producerId": me["producerId"], "epoch": me["producerEpoch"], "sequence": 0, "transactional": True}
    ask(f"{name}: a partition that was not added", "Produce", 9, acks=-1, timeoutMs=3000, topicData=written(PLAIN, records, 1),
        transactionalId=me["transactionalId"])  # fmt: skip
    commit_offsets(ask, f"{name}: a group that was not added", me)
    add(ask, f"{name}: a partition", me)
    ask(f"{name}: the group", "AddOffsetsToTxn", 4, **me, groupId="txn")
    commit_offsets(ask, f"{name}: an unknown topic", me, topic=NO_TOPIC)
    commit_offsets(ask, f"{name}: an unknown member", me, memberId="m", generationIdOrMemberEpoch=3)
    commit_offsets(ask, f"{name}: no group", me, groupId="")
    ask("a transaction", "EndTxn", version, **me, committed=True)


def after_a_commit(ask: Any, version: int) -> None:
    """While its markers are being written all else is to come again, which the asker does; nobody is fenced."""
    name = f"EndTxn {version}'s producer, right after a commit"

    def committed() -> dict[str, Any]:
        me = producer(ask, f"after-{version}")
        ask.quietly("AddPartitionsToTxn", 3, v3AndBelowTopics=[{"name": PLAIN, "partitions": [0, 1]}], **old_names(me))
        ended = ask.quietly("EndTxn", version, **me, committed=True)
        # From version 5 on each transaction has an epoch of its own.
        return {**me, **{key: ended[key] for key in ("producerId", "producerEpoch") if key in ended}}

    for what in ("aborts", "commits"):
        ask(f"{what} right after a commit", "EndTxn", version, **committed(), committed=what == "commits")
    add(ask, name, committed())
    ask(name, "AddOffsetsToTxn", 4, **committed(), groupId="txn")
    ask(name, "InitProducerId", 4, **committed(), transactionTimeoutMs=60_000)


def offsets_of_a_rebalancing_group(ask: Any) -> None:
    """Its members have joined, and wait for what each of them gets."""
    joined = {"groupId": "rebalancing", "protocolType": "consumer", "protocols": RANGE, **SESSION}
    member = ask.quietly("JoinGroup", 9, memberId="", **joined)["memberId"]
    generation = ask.quietly("JoinGroup", 9, memberId=member, **joined)["generationId"]
    me = producer(ask, "of-a-member")
    ask.quietly("AddOffsetsToTxn", 4, **me, groupId="rebalancing")
    for version in (3, 5):
        commit_offsets(ask, "while the group rebalances", me, version, groupId="rebalancing", memberId=member,
                       generationIdOrMemberEpoch=generation)
    ask.quietly("EndTxn", 4, **me, committed=True)


def fenced(ask: Any) -> None:
    """A second producer with the transactional id of the first."""
    old = producer(ask, "twice")
    producer(ask, "twice")
    for version in (1, 3):
        add(ask, "a fenced producer", old, version=version)
    for version in (1, 3, 5):
        ask("a fenced producer", "EndTxn", version, **old, committed=True)
    records = {**ONE, "producerId": old["producerId"], "epoch": old["producerEpoch"], "sequence": 0, "transactional": True}
    ask("a fenced producer", "Produce", 9, acks=-1, timeoutMs=3000, topicData=written(PLAIN, records), transactionalId="twice")
    again = {"transactionTimeoutMs": 60_000, **old}
    for version in (3, 4):
        ask("a fenced producer", "InitProducerId", version, **again)


def described(ask: Any) -> None:
    ask("nobody's", "DescribeTransactions", 0, transactionalIds=["nobody"])
    ask("no transactional id", "DescribeTransactions", 0, transactionalIds=[""])
    ask("a state that is none", "ListTransactions", 1, stateFilters=["Sleeping"])
    ask("a pattern that is none", "ListTransactions", 2, transactionalIdPattern="[a")
    marker = {"producerId": 500, "producerEpoch": 0, "transactionResult": False, "coordinatorEpoch": 0}
    for what, topic, partition in (("an unknown topic", NO_TOPIC, 0), ("an unknown partition", PLAIN, 7)):
        topics = [{"name": topic, "partitionIndexes": [partition]}]
        ask(what, "WriteTxnMarkers", 1, markers=[{**marker, "topics": topics}])
