"""ShareFetch and ShareAcknowledge: sessions, acknowledgements, and which records a member gets with which delivery count."""
import contextlib
import time
from typing import Any

from support.asking import Asker

from . import NO_ID
from .queues import ACCEPT, CLOSE, GAP, OPEN, REJECT, RELEASE, RENEW, Member, Queue, batch

RECORD_LIMIT = 1
BOTH = ("ShareFetch", "ShareAcknowledge")
NOT_THE_SERVER = "the mistake is in the request, not in the server"
NAMES_ALL = "the response also names a partition with nothing to report"
NO_MARKERS = "the broker passes markers and, with read_committed, aborted records, and does not leave that to the client"
LAST_ALONE = "only a record's last delivery is throttled"
# As in kafka_errors: what Sealane responds instead, and why.
ON_PURPOSE = {
    **{f"{api}, no group id": ("INVALID_REQUEST", "no group has that name") for api in BOTH},
    **{f"{api}, a member id of 37 bytes": ("SHARE_SESSION_NOT_FOUND", "a member may join with that ID") for api in BOTH},
    **{f"{api}, ranges with one offset in common": ("NONE, INVALID_REQUEST", "they overlap") for api in BOTH},
    **{f"{api}, {what}": ("NONE, INVALID_RECORD_STATE", "a correct client sends this after a failover or a change of the leader")
       for api in BOTH for what in ("a record that was never delivered", "held records and more")},
    **{f"{api}, an unknown topic": ("NONE, UNKNOWN_TOPIC_ID", NOT_THE_SERVER) for api in BOTH},
    "ShareFetch, a mode of 9": ("INVALID_REQUEST", NOT_THE_SERVER),
    "ShareFetch, an unknown group": ("NONE, UNKNOWN_TOPIC_OR_PARTITION", "clients retry it, and a failover may have lost a new group"),
    "ShareAcknowledge, no ranges": ("NONE", NAMES_ALL),
    "ShareFetch, no bytes": ("NONE", NAMES_ALL),
    "ShareFetch, no records": ("NONE", NAMES_ALL),
    "ShareAcknowledge, the session of another connection": ("SHARE_SESSION_NOT_FOUND", "a session belongs to its connection"),
    "ShareFetch, a batch with more records than locks": ("0-99 x1", "the limit of locks is exact"),
    "ShareFetch, delivery 4 of 5": ("0-7 x4", LAST_ALONE),
    "ShareFetch, delivery 5 of 5": ("0-0 x5", LAST_ALONE),
    **{f"ShareFetch, {level} after an abort and a commit": ("3-4 x1", NO_MARKERS) for level in ("read_committed", "read_uncommitted")},
    **{f"DescribeShareGroupOffsets, {what}": (found, "the start offset is stored before the first delivery") for what, found in {
        "records that are held": "start 0 lag 10", "latest after the first fetch": "start 3 lag 0",
        "by_duration:PT1H after the first fetch": "start 3 lag 0",
    }.items()},
    **{f"DescribeShareGroupOffsets, {what}": (found, "the start offset includes the last acknowledgement") for what, found in {
        "a released record": "start 1 lag 7", "one batch is done": "start 5 lag 5", "two batches are done": "start 10 lag 2",
        "every record is done": "start 12 lag 0", "records at their delivery limit": "start 4 lag 0", "deleted records": "start 15 lag 0",
    }.items()},
}  # fmt: skip


def ask_all(ask: Any) -> None:
    for version in (1, 2):
        sessions(ask, version)
        bad_acknowledgements(ask, version)
    bad_fetches(ask)
    outcomes(ask)
    renewals(ask)
    ends_of_locks(ask)
    connections(ask)
    sizes(ask)
    delivery_limits(ask)
    first_offsets(ask)
    transactions(ask)
    deletions(ask)


def sessions(ask: Any, version: int) -> None:
    ann = Queue(ask, f"sessions{version}", 5).join("ann")
    for send in ann.fetch, ann.acknowledge:
        for what, changed in {
            "no session": {"shareSessionEpoch": 1}, "closing no session": {"shareSessionEpoch": CLOSE}, "no group id": {"groupId": ""},
            "a null group id": {"groupId": None}, "no member id": {"memberId": ""}, "a null member id": {"memberId": None},
            "a member id of 37 bytes": {"memberId": "m" * 37},
        }.items():  # fmt: skip
            send(what, version=version, **{"shareSessionEpoch": 1} | changed)
    ann.acknowledge("opening a session", version=version)
    ann.fetch("acknowledging while opening", batch(0, 0, ACCEPT), version=version)
    ann.take(f"the first records of version {version}", version=version)
    for send in ann.fetch, ann.acknowledge:
        for what, epoch in ("a later epoch", ann.epoch + 1), ("an epoch of -2", -2):
            send(what, version=version, shareSessionEpoch=epoch)
        send("the right epoch after a wrong one", version=version, topics=[])
        send("the same epoch again", version=version, shareSessionEpoch=ann.epoch - 1)
    ann.fetch("opening an open session", version=version, shareSessionEpoch=OPEN)
    ann.acknowledge("a record of the session before", batch(0, 0, ACCEPT), version=version)
    ann.fetch("closing with an acknowledgement", batch(1, 1, ACCEPT), version=version, shareSessionEpoch=CLOSE)
    ann.fetch("a closed session", version=version, shareSessionEpoch=2)
    ann.take(f"after ShareFetch {version} has closed the session", version=version)
    ann.acknowledge("closing with an acknowledgement", batch(2, 2, ACCEPT), version=version, shareSessionEpoch=CLOSE)
    ann.take(f"after ShareAcknowledge {version} has closed the session", version=version)


def bad_acknowledgements(ask: Any, version: int) -> None:
    queue = Queue(ask, f"acknowledgements{version}", 10)
    ann, bob = queue.join("ann"), queue.join("bob")
    ann.take(f"records to acknowledge in version {version}")
    bob.look(f"records that another member holds in version {version}")
    ann.acknowledge(None, batch(0, 0, ACCEPT), batch(5, 5, ACCEPT))
    for member, what, *batches in (
        (ann, "no type", batch(1, 1)),
        (ann, "a type of 9", batch(1, 1, 9)),
        (ann, "a type of -1", batch(1, 1, -1)),
        (ann, "a renewal without its flag", batch(1, 1, RENEW)),
        (ann, "too few types", batch(1, 3, ACCEPT, ACCEPT)),
        (ann, "too many types", batch(1, 1, ACCEPT, ACCEPT)),
        (ann, "a range that descends", batch(3, 1, ACCEPT)),
        (ann, "ranges that descend", batch(3, 3, ACCEPT), batch(1, 1, ACCEPT)),
        (ann, "ranges that overlap", batch(1, 3, ACCEPT), batch(2, 4, ACCEPT)),
        (ann, "ranges with one offset in common", batch(1, 2, ACCEPT), batch(2, 3, ACCEPT)),
        (ann, "a negative offset", batch(-5, -5, ACCEPT)),
        (ann, "an accepted record below the start offset", batch(0, 0, ACCEPT)),
        (ann, "an accepted record above the start offset", batch(5, 5, ACCEPT)),
        (ann, "held records and an accepted one", batch(4, 6, ACCEPT)),
        (ann, "a record that was never delivered", batch(50, 50, ACCEPT)),
        (ann, "held records and more", batch(8, 50, ACCEPT)),
        (bob, "a record of another member", batch(1, 1, ACCEPT)),
    ):
        member.acknowledge(what, *batches, version=version)
        member.fetch(what, *batches, version=version, maxWaitMs=0)
    ann.acknowledge("no ranges", version=version)
    ann.acknowledge("an unknown partition", version=version, topics=ann.topics(batch(1, 1, ACCEPT), index=7))
    ann.acknowledge("an unknown topic", version=version, topics=ann.topics(batch(1, 1, ACCEPT), topic=NO_ID))
    ann.leave()
    bob.take(f"the records that refused acknowledgements have left in version {version}")


def bad_fetches(ask: Any) -> None:
    queue = Queue(ask, "fetches")
    ann = queue.join("ann")
    ann.look("an empty partition")
    for what, changed in {
        "no topics": {"topics": []}, "an unknown topic": {"topics": ann.topics(topic=NO_ID)},
        "an unknown partition": {"topics": ann.topics(index=7)}, "a negative partition": {"topics": ann.topics(index=-1)},
        "a mode of 9": {"shareAcquireMode": 9}, "a negative wait": {"maxWaitMs": -1}, "no bytes": {"maxBytes": 0},
        "no records": {"maxRecords": 0}, "negative records": {"maxRecords": -1}, "no batch size": {"batchSize": 0},
        "an unknown group": {"groupId": "nobody"}, "an unknown member": {"memberId": "stranger"},
        "forgetting while opening": {"forgottenTopicsData": [{"topicId": NO_ID, "partitions": [0]}]},
    }.items():  # fmt: skip
        ann.fetch(what, shareSessionEpoch=OPEN, **{"maxWaitMs": 500} | changed)
    ann.fetch(None, shareSessionEpoch=OPEN)
    ann.fetch("forgetting a partition", topics=[], forgottenTopicsData=[{"topicId": queue.id, "partitions": [0]}])
    queue.add(3)
    ann.look("a forgotten partition", topics=[])
    ann.take("a partition that is added again")
    queue.add(3)
    ann.take("a partition that only the session names", topics=[])
    queue.add(3)
    Member(queue, "stranger").take("a member that has not joined")


def outcomes(ask: Any) -> None:
    queue = Queue(ask, "outcomes", 5, 5)
    ann, bob = queue.join("ann"), queue.join("bob")
    ann.take("two batches")
    queue.note_start("records that are held")
    ann.acknowledge("one type for each record", batch(0, 4, ACCEPT, RELEASE, REJECT, GAP, RELEASE))
    queue.note_start("a released record")
    bob.take("released records")
    ann.acknowledge("a record that it has released", batch(1, 1, ACCEPT))
    bob.acknowledge("two ranges", batch(1, 1, ACCEPT), batch(4, 4, REJECT))
    queue.note_start("one batch is done")
    queue.add(2)
    ann.fetch("an acknowledgement", batch(5, 9, ACCEPT), maxRecords=0, maxWaitMs=0)
    queue.note_start("two batches are done")
    bob.take("a later batch")
    bob.acknowledge("a whole batch", batch(10, 11, ACCEPT))
    queue.note_start("every record is done")


def renewals(ask: Any) -> None:
    renews = {"isRenewAck": True, "maxWaitMs": 0, "minBytes": 0, "maxBytes": 0, "maxRecords": 0, "batchSize": 0}
    queue = Queue(ask, "renewals", 5)
    ann = queue.join("ann")
    ann.take("records to renew")
    queue.add(5)
    ann.acknowledge("a renewal", batch(0, 4, RENEW), isRenewAck=True)
    ann.acknowledge("a renewal among other types", batch(0, 2, ACCEPT, RENEW, RENEW), isRenewAck=True)
    ann.acknowledge("the flag without a renewal", batch(1, 1, ACCEPT), isRenewAck=True)
    ann.fetch("a renewal", batch(2, 4, RENEW), **renews)
    for field in ("maxWaitMs", "minBytes", "maxBytes", "maxRecords"):
        ann.fetch(f"a renewal with {field}", batch(2, 4, RENEW), **renews | {field: 1})
    ann.take("after renewals", shareSessionEpoch=OPEN)
    ann.acknowledge("renewed records", batch(2, 4, ACCEPT))
    ann = Queue(ask, "no-renewals", 5, settings={"renew.acknowledge.enable": "false"}).join("ann")
    ann.take("records that cannot be renewed")
    ann.acknowledge("a renewal that the group forbids", batch(0, 4, RENEW), isRenewAck=True)
    ann.fetch("a renewal that the group forbids", batch(0, 4, RENEW), **renews)


def ends_of_locks(ask: Any) -> None:
    queue = Queue(ask, "locks", 3, settings={"record.lock.duration.ms": "2000"})
    ann, bob = queue.join("ann"), queue.join("bob")
    ann.take("records with a short lock")
    ask.note("the group's lock", "ShareFetch", ann.fetch(None, maxRecords=0, maxWaitMs=0)["acquisitionLockTimeoutMs"])
    ask.note("the group's lock", "ShareAcknowledge", ann.acknowledge(None)["acquisitionLockTimeoutMs"])
    bob.take("records whose lock has expired")
    ann.acknowledge("a record whose lock has expired", batch(0, 0, ACCEPT))
    queue = Queue(ask, "leaving", 3)
    ann, bob = queue.join("ann"), queue.join("bob")
    ann.take("records of a member that will leave")
    ask.quietly("ShareGroupHeartbeat", 1, **ann.me, memberEpoch=CLOSE)
    bob.look("records of a member that has left with an open session")
    ann.acknowledge("a member that has left", batch(0, 0, ACCEPT))


def connections(ask: Any) -> None:
    queue = Queue(ask, "connections", 3)
    ann, bob = queue.join("ann"), queue.join("bob")
    with contextlib.closing(Asker(ask.address)) as other:
        ann.ask = other
        ann.take("records on a second connection")
        ann.ask = ask
        ann.acknowledge("the session of another connection", batch(0, 0, RELEASE))
    ask.seen += other.seen
    bob.take("records of a closed connection")


def sizes(ask: Any) -> None:
    ann = Queue(ask, "sizes", *[10] * 8).join("ann")
    ann.take("fewer records than a batch has", maxRecords=3)
    ann.take("a batch and a half", maxRecords=15)
    ann.take("fewer bytes than a batch has", maxBytes=1)
    ann.take("an exact limit within a batch", maxRecords=3, shareAcquireMode=RECORD_LIMIT)
    ann.take("an exact limit across batches", maxRecords=12, shareAcquireMode=RECORD_LIMIT)
    ann.take("the rest of a batch", maxRecords=5, shareAcquireMode=RECORD_LIMIT)
    ann.take("fewer bytes than MinBytes", minBytes=100_000)
    ann = Queue(ask, "window", 50, 50, 50, settings={"partition.max.record.locks": "100"}).join("ann")
    ann.take("more records than locks")
    ann.acknowledge(None, batch(50, 99, ACCEPT))
    ann.look("a full window whose first records are held")
    ann.acknowledge(None, batch(0, 49, ACCEPT))
    ann.take("a window that has moved")
    Queue(ask, "large", 150, settings={"partition.max.record.locks": "100"}).join("ann").take("a batch with more records than locks")


def delivery_limits(ask: Any) -> None:
    queue = Queue(ask, "twice", 4, settings={"delivery.count.limit": "2"})
    ann = queue.join("ann")
    for delivery in (1, 2):
        ann.take(f"delivery {delivery} of 2")
        ann.acknowledge(None, batch(0, 3, RELEASE))
    ann.look("records at their delivery limit")
    queue.note_start("records at their delivery limit")
    ann = Queue(ask, "five-times", 8).join("ann")
    for delivery in range(1, 6):
        ann.take(f"delivery {delivery} of 5")
        ann.acknowledge(None, shareSessionEpoch=CLOSE)


def first_offsets(ask: Any) -> None:
    for name, reset in ("latest", "latest"), ("recent", "by_duration:PT1H"):
        queue = Queue(ask, name, settings={"auto.offset.reset": reset})
        queue.add(3, time=1000)
        ann = queue.join("ann")
        queue.note_start(f"{reset} before the first fetch")
        ann.look(f"old records with {reset}", maxWaitMs=2000)
        queue.note_start(f"{reset} after the first fetch")
        queue.add(2, time=int(time.time() * 1000))
        ann.take(f"new records with {reset}")


def transactions(ask: Any) -> None:
    for level in ("read_uncommitted", "read_committed"):
        queue = Queue(ask, level, settings={"isolation.level": level})
        producer = ask.quietly("InitProducerId", 5, transactionalId=level, transactionTimeoutMs=60_000, producerId=-1, producerEpoch=-1)
        ann = queue.join("ann")
        for commits in (False, True):
            number, epoch = producer["producerId"], producer["producerEpoch"]
            queue.add(2, transactional_id=level, transactional=True, producerId=number, epoch=epoch, sequence=0)
            if not commits:
                (ann.look if level == "read_committed" else ann.take)(f"{level} and an open transaction")
            producer = ask.quietly("EndTxn", 5, transactionalId=level, producerId=number, producerEpoch=epoch, committed=commits)
        ann.take(f"{level} after an abort and a commit")


def deletions(ask: Any) -> None:
    queue = Queue(ask, "deletions", 5, 5, 5)
    ann = queue.join("ann")
    ann.take("records that will be deleted", maxRecords=5)
    ask.quietly("DeleteRecords", 2, topics=[{"name": queue.name, "partitions": [{"partitionIndex": 0, "offset": 10}]}], timeoutMs=10_000)
    ann.take("records after deleted ones")
    ann.acknowledge("a held record that was deleted", batch(0, 4, ACCEPT))
    ann.acknowledge("a record after deleted ones", batch(10, 14, ACCEPT))
    queue.note_start("deleted records")
