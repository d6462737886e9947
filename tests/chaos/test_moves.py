"""Switchovers, failovers and failbacks between two clusters of three brokers, while librdkafka and Java write."""
import pytest
from harness.sites import Sites
from moving import isolation
from moving.rounds import Rounds
from moving.writer import JavaWriter


@pytest.fixture(scope="module", autouse=True)
def java_writer():
    JavaWriter.set_up()


@pytest.mark.long
@pytest.mark.serial
@pytest.mark.parametrize("count", [1, 20])
def test_no_acknowledged_record_is_lost(count, sandboxed, reader, report, request):
    rounds = Rounds(Sites(reader, brokers=3, witness=True), report)
    request.addfinalizer(rounds.end)
    rounds.start()
    for _ in range(count):
        rounds.play("switchover", rounds.switchover)
        rounds.play("failover", rounds.failover)
    isolation.play(rounds)
    rounds.judge()
    rounds.judge_outages()
