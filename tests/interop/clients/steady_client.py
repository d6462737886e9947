"""Applications that run until they are killed; tests/interop/support/applications.py has the contract.

    steady_client.py confluent-kafka|kafka-python ROLE...
"""
import itertools
import os
import sys
import threading
import time

import confluent_kafka
import kafka

ENV = os.environ
TLS = ENV.get("TLS_DIR")


class Application:
    def __init__(self, role):
        self.role, self.name = role, f"{ENV['NAME']}-{role}"

    def say(self, *words):
        os.write(1, (" ".join(map(str, (self.role, *words))) + "\n").encode())

    def produce(self, send):
        """Calls `send`, which returns an error or None, ten times a second."""
        for i in itertools.count():
            if error := send(f"{self.name} {i}".encode()):
                self.say("failed", i, error)
            else:
                self.say("ok", i)
            time.sleep(0.1)

    def run(self):
        try:
            self.consume() if self.role.startswith("consumer") else self.produce(self.sender())
        except (confluent_kafka.KafkaException, kafka.errors.KafkaError) as error:
            self.say("fatal", repr(error))


class Confluent(Application):
    def settings(self, **more):
        settings = {"bootstrap.servers": ENV["BOOTSTRAP"]} | {key.replace("_", "."): value for key, value in more.items()}
        if TLS:
            settings |= {"security.protocol": "SSL", "ssl.ca.location": f"{TLS}/ca.pem",
                         "ssl.certificate.location": f"{TLS}/client.pem", "ssl.key.location": f"{TLS}/client.key"}  # fmt: skip
        return settings

    def sender(self):
        transactional = self.role == "transactions"
        identity = {"transactional_id": self.name} if transactional else {"enable_idempotence": True}
        producer = confluent_kafka.Producer(self.settings(**identity))

        def send(value):
            errors = []
            producer.produce(ENV["TOPIC"], value, on_delivery=lambda error, _: errors.append(error))
            producer.flush()
            return errors[0]

        def transact(value):
            producer.begin_transaction()
            try:
                producer.produce(ENV["TOPIC"], value)
                producer.commit_transaction()
            except confluent_kafka.KafkaException as error:
                if not error.args[0].txn_requires_abort():
                    raise
                producer.abort_transaction()
                return error
            return None

        if transactional:
            producer.init_transactions()
        return transact if transactional else send

    def consume(self):
        protocol = "consumer" if self.role == "consumer-848" else "classic"
        consumer = confluent_kafka.Consumer(self.settings(group_id=self.name, group_protocol=protocol, auto_offset_reset="earliest"))
        consumer.subscribe([ENV["FEED"]])
        while True:
            message = consumer.poll()
            if message.error() and message.error().fatal():
                raise confluent_kafka.KafkaException(message.error())
            self.say(*(("error", message.error()) if message.error() else ("read", message.partition(), message.offset())))


class KafkaPython(Application):
    @staticmethod
    def settings():
        settings = {"bootstrap_servers": ENV["BOOTSTRAP"].split(",")}
        if TLS:
            settings |= {"security_protocol": "SSL", "ssl_cafile": f"{TLS}/ca.pem",
                         "ssl_certfile": f"{TLS}/client.pem", "ssl_keyfile": f"{TLS}/client.key"}  # fmt: skip
        return settings

    def sender(self):
        producer = kafka.KafkaProducer(**self.settings())

        def send(value):
            try:
                producer.send(ENV["TOPIC"], value).get()
            except kafka.errors.KafkaError as error:
                return repr(error)
            return None

        return send

    def consume(self):
        consumer = kafka.KafkaConsumer(ENV["FEED"], group_id=self.name, auto_offset_reset="earliest", **self.settings())
        while True:
            try:
                for message in consumer:
                    self.say("read", message.partition, message.offset)
            except kafka.errors.KafkaError as error:
                if not error.retriable:
                    raise
                self.say("error", repr(error))


if __name__ == "__main__":
    library = {"confluent-kafka": Confluent, "kafka-python": KafkaPython}[sys.argv[1]]
    for one in sys.argv[2:]:
        threading.Thread(target=library(one).run).start()
