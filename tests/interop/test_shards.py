"""How many shards a broker runs."""
import os

import pytest

SHARDS = "sealane_shards_in_use"


def test_brokers_under_test_run_several_shards(workspace):
    assert workspace.broker("one").start().metric(SHARDS) > 1


@pytest.mark.parametrize(("cpus", "setting", "shards"), [(2, 0, 1), (64, 0, 8), (1, 9, 9)])
def test_the_shards_follow_the_cpus_unless_they_are_set(workspace, cpus, setting, shards):
    broker = workspace.broker("one", extra=f"sealane.shards: {setting}\n")
    broker.env = os.environ | {"SEALANE_CPUS": str(cpus)}
    assert broker.start().metric(SHARDS) == shards


def test_a_fraction_of_a_cpu_is_refused(workspace):
    broker = workspace.broker("one")
    broker.env = os.environ | {"SEALANE_CPUS": "500m"}
    broker.spawn()
    assert "SEALANE_CPUS is '500m'; set a whole number" in broker.wait_refusal()[1]
