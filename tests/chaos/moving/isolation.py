"""`on_isolation: stop` between the running sites: who writes while the network is cut, and what an operator is told."""
import time

from harness.failures import check, line_with
from harness.waiting import wait_for

LEASE = 5  # seconds


class Isolation:
    def __init__(self, rounds):
        self.rounds, self.sites, self.links = rounds, rounds.sites, rounds.clusters

    def lease(self):
        return self.links.status(self.links.name())["lease"]

    def wait_lease(self, what, holds):
        wait_for(what, lambda: holds(self.lease()), 60)
        return line_with(self.sites.must("link", "status", f"--link={self.links.name()}"), "lease")

    def heal(self):
        self.sites.network.heal()
        return self.wait_lease("both leases", lambda lease: lease["target_left_ms"] > 0 and lease["witness_left_ms"] > 0)

    def wait_written(self):
        now = time.monotonic()
        wait_for("writers are answered", lambda: all(writer.answered_since(now) for writer in self.rounds.writers), 30)

    def check_undisturbed(self, since):
        self.wait_written()
        pause = max(writer.longest_pause(since) for writer in self.rounds.writers)
        check(pause < LEASE, f"writers waited {pause:.1f} s")
        return f"writers waited {pause:.2f} s at most"

    def begin(self, saw):
        began = time.monotonic()
        for link in self.sites.topology["links"][:2]:
            link |= {"on_isolation": "stop", "witness": "region", "lease": f"{LEASE}s"}
        self.sites.apply()
        saw(self.heal())
        saw(self.check_undisturbed(began))

    def standby_is_cut_off(self, saw):
        began = time.monotonic()
        self.sites.cut(self.links.standby, self.links.writing, "region")
        saw(self.wait_lease("the standby's lease ends", lambda lease: lease["target_left_ms"] == 0))
        saw(self.check_undisturbed(began))

    def both_are_cut_off(self, saw):
        self.sites.cut(self.links.writing, "region")
        saw(self.wait_lease("the lease ends", lambda lease: lease["state"] == "expired"))
        wait_for("writers wait", lambda: not any(one.answered_since(time.monotonic() - 1) for one in self.rounds.writers), 10)
        saw(line_with(self.links.link("waive"), "needs no lease"))
        self.wait_written()
        saw(self.heal())
        self.links.wait_following()

    def sites_are_apart(self, saw):
        """Both reach the witness, and each has a writer that does not give up."""
        sites, links, old, name = self.sites, self.links, self.links.writing, self.links.name()
        stays, moves = self.rounds.writers
        sites.cut(old, links.standby)
        moves.lead_to(links.standby)
        began = time.monotonic()
        links.link("failover", "--force")
        links.swap()
        opened = time.monotonic()
        wait_for("the new writer answers", lambda: moves.answered_since(opened), 30)
        first = next(at for at in moves.times if at > began + 1)
        last = stays.times[-1]
        check(began < last < first, f"{old} answered until {last - began:.2f} s, the other from {first - began:.2f} s")
        saw(f"{old} answered until {last - began:.1f} s after the command, {links.writing} from {first - began:.1f} s")
        code, out = sites.sealane("link", "failover", links.name(), "--force", "--yes")
        check(code != 0, f"both sides have taken over: {out}")
        saw(line_with(out, "--down"))
        stays.lead_to(links.writing)
        sites.network.heal()
        saw(line_with(sites.must("link", "rejoin", name, "--yes", "--timeout=60s"), "records kept"))
        saw(self.heal())
        links.wait_following()

    def end(self, saw):
        for link in self.sites.topology["links"][:2]:
            for key in ("on_isolation", "witness", "lease"):
                del link[key]
        self.sites.apply()
        began = time.monotonic()
        wait_for("writers outlast the last lease", lambda: self.rounds.writers[0].answered_since(began + LEASE + 1), 30)
        saw(self.check_undisturbed(began))


def play(rounds):
    story = Isolation(rounds)

    def step(name, did, body):
        with rounds.rows.case("moves", name, did) as saw:
            body(saw)

    step("leases begin", "on_isolation: stop, with a witness; apply", story.begin)
    step("the standby is cut off", "the witness votes", story.standby_is_cut_off)
    step("and the witness too", "link waive", story.both_are_cut_off)
    step("the two sites are apart", "link failover --force, on both sides", story.sites_are_apart)
    rounds.play("switchover", rounds.switchover)
    step("leases end", "on_isolation: write; apply", story.end)
