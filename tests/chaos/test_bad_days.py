"""Single brokers and mirrors with bad settings, certificates, requests, disks and sources. The cases are in parts/."""
import pytest
from harness.setting_up import need_command
from parts import disk, drills, failover, kills, network, nights, settings, source, tls

PARTS = [
    pytest.param(kills.run, id="kills"),
    pytest.param(source.run, id="source", marks=pytest.mark.long),
    pytest.param(failover.run, id="failover"),
    pytest.param(failover.planned, id="switchover"),
    pytest.param(nights.run, id="compound_failures", marks=pytest.mark.long),
    pytest.param(drills.run, id="drills"),
    pytest.param(drills.certificates, id="drill_certificates", marks=pytest.mark.long),
    pytest.param(network.run, id="network", marks=pytest.mark.long),
    pytest.param(network.slow, id="slow_peers", marks=pytest.mark.long),
    pytest.param(disk.run, id="disk", marks=pytest.mark.long),
    pytest.param(disk.full, id="full_disk", marks=[pytest.mark.root, pytest.mark.long]),
    pytest.param(settings.run, id="settings", marks=pytest.mark.long),
    pytest.param(tls.run, id="tls", marks=pytest.mark.long),
]


@pytest.mark.parametrize("part", PARTS)
def test_bad_day(part, workspace, report):
    need_command("kcat")
    need_command("openssl")
    part(workspace, report)
