"""Any request of the protocol, as Apache Kafka's own classes write it (clients/ask)."""
import json
import subprocess
import time
from collections.abc import Iterator
from typing import Any

from harness.kafka_jars import class_path, java
from harness.setting_up import CLIENTS, TOOLS, java_classes, maven

SOURCE = CLIENTS / "ask" / "Ask.java"
END_SECONDS = 30
# What clients ask again after, because it is over soon.
PASSING = {"COORDINATOR_LOAD_IN_PROGRESS", "COORDINATOR_NOT_AVAILABLE", "CONCURRENT_TRANSACTIONS", "NOT_ENOUGH_REPLICAS"}
PATIENCE_SECONDS = 10


def set_up_asking() -> None:
    java_classes("ask", SOURCE, maven("kafka-tools4"))


def codes(answer: Any) -> Iterator[str]:
    """All error codes of an answer, outer ones first, and which records they are about."""
    if isinstance(answer, dict):
        yield from (answer[key] for key in ("errorCode", "partitionErrorCode", "acknowledgeErrorCode") if key in answer)
        if "batchIndexErrorMessage" in answer:
            yield f"record {answer['batchIndex']}"
        for value in answer.values():
            yield from codes(value)
    elif isinstance(answer, list):
        for value in answer:
            yield from codes(value)


class Asker:
    """Asks one broker, over one connection, and keeps the error codes of every answer."""

    def __init__(self, address: str):
        self.address = address
        classes = f"{TOOLS / 'ask' / 'classes'}:{class_path()}"
        self.process = subprocess.Popen(
            java("-cp", classes, "Ask", address, memory="128m"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.seen: list[tuple[str, str]] = []

    def __call__(self, what: str, api: str, version: int, **body: Any) -> dict[str, Any]:
        answer = self.quietly(api, version, **body)
        said = answer.get("end") or ", ".join(codes(answer)) or "no error"
        self.seen.append((f"{api} {version}, {what}", said))
        return answer

    def note(self, what: str, api: str, found: Any) -> None:
        """Compares a value that is no error code."""
        self.seen.append((f"{api}, {what}", str(found)))

    def quietly(self, api: str, version: int, **body: Any) -> dict[str, Any]:
        """What is needed for a question, but none itself."""
        end = time.monotonic() + PATIENCE_SECONDS
        while True:
            answer = self.exchange(api, version, body)
            if PASSING.isdisjoint(codes(answer)) or time.monotonic() > end:
                return answer
            time.sleep(0.05)

    def exchange(self, api: str, version: int, body: dict[str, Any]) -> dict[str, Any]:
        self.process.stdin.write(json.dumps({"api": api, "version": version, "body": body}) + "\n")
        self.process.stdin.flush()
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError(f"{api} {version} cannot be asked: {body}")
        return json.loads(line)

    def close(self) -> None:
        self.process.stdin.close()
        self.process.wait(END_SECONDS)
