"""Writers that are led from one cluster to the other, and remember what they were told."""
import json
import pathlib
import subprocess
import threading
import time

from confluent_kafka import KafkaException, Producer
from harness import setting_up
from harness.kafka_jars import java

TICK = 0.005
PARTITIONS = 2
JAVA_SOURCE = pathlib.Path(__file__).with_name("MovingWriter.java")


class Writer:
    """Sends each value once. One that is not acknowledged may be there or not."""

    def __init__(self, addresses, topic, rate):
        self.addresses, self.topic, self.rate = addresses, topic, rate
        self.side = next(iter(addresses))
        self.acknowledged = {}  # value -> (cluster, partition, offset)
        self.times = []  # of acknowledgements
        self.fatal = []  # what ended a producer for good

    def take(self, value, side, partition, offset):
        self.acknowledged[value] = (side, partition, offset)
        self.times.append(time.monotonic())

    def lead_to(self, side):
        self.side = side

    def longest_pause(self, since):
        """Between two acknowledgements, of those from just before `since` on."""
        times = [at for at in self.times[-400_000:] if at >= since - 0.2]
        return max((after - before for before, after in zip(times, times[1:], strict=False)), default=0.0)

    def answered_since(self, since):
        return bool(self.times) and self.times[-1] > since


class RdkWriter(Writer):
    """librdkafka, with a producer for each cluster that is never made anew."""

    name = "librdkafka"

    def start(self):
        self.ending, self.sent = False, 0
        self.producers = {
            name: Producer({
                "bootstrap.servers": address, "acks": "all", "enable.idempotence": True, "linger.ms": 2,
                "message.timeout.ms": 3000, "request.timeout.ms": 1500, "retry.backoff.ms": 20,
                "retry.backoff.max.ms": 100, "reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 200,
                "socket.connection.setup.timeout.ms": 1000, "log_level": 0,
            }, error_cb=self.note_error)
            for name, address in self.addresses.items()
        }  # fmt: skip
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def note_error(self, error):
        if error.fatal():
            self.fatal.append(str(error))

    def deliver(self, side, value):
        def done(error, message):
            if error is None:
                self.take(value, side, message.partition(), message.offset())

        return done

    def send(self, side):
        value = f"r{self.sent}"
        try:
            self.producers[side].produce(
                self.topic, value, partition=self.sent % PARTITIONS, on_delivery=self.deliver(side, value)
            )
        except (BufferError, KafkaException):  # one that has ended fatally says so on its own
            return False
        self.sent += 1
        return True

    def run(self):
        due = time.monotonic()
        while not self.ending:
            side = self.side
            for _ in range(max(1, int(self.rate * TICK))):
                if not self.send(side):
                    break
            for producer in self.producers.values():
                producer.poll(0)
            due += TICK
            time.sleep(max(0.0, due - time.monotonic()))
        for producer in self.producers.values():
            producer.flush(5)

    def end(self):
        self.ending = True
        self.thread.join(30)


class JavaWriter(Writer):
    """Apache Kafka's own client (MovingWriter.java), likewise."""

    name = "Java"

    @staticmethod
    def set_up():
        """The class path; needs the network once."""
        return setting_up.java4_program("moving-writer", JAVA_SOURCE)

    def start(self):
        sides = [f"{name}={address}" for name, address in self.addresses.items()]
        self.process = subprocess.Popen(
            java("-cp", self.set_up(), "MovingWriter", self.topic, PARTITIONS, self.rate, *sides, memory="192m"),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
        )  # fmt: skip
        self.thread = threading.Thread(target=self.listen, daemon=True)
        self.thread.start()
        self.lead_to(self.side)

    def listen(self):
        for line in self.process.stdout:
            told = json.loads(line)
            if "fatal" in told:
                self.fatal.append(told["fatal"])
            else:
                self.take(told["value"], told["side"], told["partition"], told["offset"])

    def lead_to(self, side):
        super().lead_to(side)
        self.process.stdin.write(f"{side}\n")
        self.process.stdin.flush()

    def end(self):
        if self.process.poll() is None:
            self.process.stdin.close()
        self.thread.join(30)
        self.process.wait(10)
