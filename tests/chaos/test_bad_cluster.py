"""Three brokers with wrong identities, a lost quorum, and reassignments that cannot finish. The cases are in cluster/."""
import pytest
from cluster import bad_identity, bad_moves, bad_quorum
from harness.isolated_cluster import IsolatedCluster


@pytest.mark.long
@pytest.mark.parametrize("part", [bad_identity, bad_quorum, bad_moves], ids=["identity", "quorum", "moves"])
def test_bad_cluster(part, sandboxed, start_cluster, report):
    part.run(start_cluster(IsolatedCluster, brokers=3, megabytes=64, spares=2), report)
