"""What the leaders of a topic answer. Each is asked once for all its partitions, so that thousands of them
take milliseconds, and what is timed is the brokers and not the question."""

import struct
import time

from driver.daemons import PARTITIONS
from harness import questions
from harness.failures import Failed
from harness.wire import Wire

LOOK = 0.002  # between two questions
LATEST, NO_EPOCH = -1, -1
LIST_OFFSETS_VERSION = 4
PARTITION = struct.Struct(">ihqqi")  # number, error, timestamp, offset, leader epoch


def _led_by(peer, topic, partitions):
    """Address of each leader -> numbers of its partitions. A broker alone leads all of them."""
    if len(peer.nodes) == 1:
        return {peer.nodes[0].bootstrap: range(partitions)}
    with Wire(peer.running()[0].bootstrap, timeout=5) as wire:
        found = questions.metadata(wire, only=topic)[2]
    led = {}
    for part in found:
        led.setdefault(peer.nodes[part.leader - 1].bootstrap if part.leader > 0 else "", []).append(part.number)
    if "" in led or len(found) < partitions:
        raise RuntimeError(f"{partitions - len(found) + len(led.get('', []))} partitions of {topic} have no leader")
    return led


def _end_offsets(address, topic, numbers):
    name = struct.pack(">h", len(topic)) + topic.encode()
    body = struct.pack(">ibi", -1, 0, 1) + name + struct.pack(">i", len(numbers))
    body += b"".join(struct.pack(">iiq", number, NO_EPOCH, LATEST) for number in numbers)
    with Wire(address, timeout=30) as wire:
        answer = wire.request(questions.LIST_OFFSETS, LIST_OFFSETS_VERSION, body)
    answers = list(PARTITION.iter_unpack(answer[4 + 4 + len(name) + 4:]))  # behind throttle time, topics, count
    refused = [(number, error) for number, error, *_ in answers if error]
    if refused:
        raise RuntimeError(f"{len(refused)} partitions are not served, {topic}-{refused[0][0]}: error {refused[0][1]}")
    return sum(offset for _, _, _, offset, _ in answers)


def records_in(peer, topic, partitions=PARTITIONS):
    """The sum of the end offsets, asked of every leader; an exception when one of them does not answer."""
    return sum(_end_offsets(address, topic, numbers)
               for address, numbers in _led_by(peer, topic, partitions).items())


def wait_led(peer, topic, partitions=PARTITIONS, records=0, patience=60):
    """Until every leader answers for its partitions, which hold that many records: metadata may name a
    leader before it knows of that itself."""
    began = time.monotonic()
    deadline = began + patience
    while True:
        try:
            found = records_in(peer, topic, partitions)
            if found >= records:
                return
            missing = f"{found:,} of {records:,.0f} records are there"
        except (OSError, RuntimeError, struct.error) as reason:
            missing = str(reason) or type(reason).__name__
        if time.monotonic() > deadline:
            raise Failed(f"{topic} is not served after {patience} s: {missing}")
        time.sleep(max(LOOK, (time.monotonic() - began) / 50))  # asking takes the brokers' processors too
