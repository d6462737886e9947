"""One broker of Apache Kafka and one of Sealane, which reads the very file of the other."""
import re

from harness.command import Stage
from harness.kafka_jars import KafkaBroker
from harness.processes import free_ports
from harness.services import Broker


def start_kafka(stage: Stage, settings: str = "") -> KafkaBroker:
    kafka = KafkaBroker(stage.work)
    with kafka.properties.open("a") as file:
        file.write(settings)
    kafka.format()
    stage.start(kafka.daemon)
    kafka.wait_ready()
    return kafka


def start_sealane(stage: Stage, kafka: KafkaBroker) -> str:
    """With the other's file, but for ports and folder; returns its address."""
    text = kafka.properties.read_text().replace("kafka-data", "sealane-data")
    for old in dict.fromkeys(re.findall(r"127\.0\.0\.1:(\d+)", text)):
        text = text.replace(old, str(free_ports(1)[0]))
    broker = Broker(stage.binaries / "sealane-broker", "sealane", stage.work)
    broker.config = stage.work / "server.properties"
    broker.config.write_text(text)
    stage.start(broker)
    return re.search(r"listeners=PLAINTEXT://([\d.:]+)", text).group(1)
