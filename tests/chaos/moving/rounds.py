"""The rounds of test_moves.py, and what must be true of each and in the end."""
import json
import re
import signal
import time

from harness.failures import check, line_with
from harness.waiting import wait_for

from moving.replication import TOPIC, Replication
from moving.writer import PARTITIONS, JavaWriter, RdkWriter

RATE = 1000  # records a second of each writer
STRANDED = 200  # records, at least, that the standby does not have when the writing cluster dies
OUTAGE = 5.0  # seconds without an acknowledgement, at p95
COPIED = 1.1  # on the way home, of what the new writer has got since it took over


class Rounds:
    def __init__(self, sites, report):
        self.sites, self.rows = sites, report
        self.clusters = Replication(sites)
        at = self.clusters.at
        pair = {name: at[name] for name in ("korea", "tokyo")}
        self.writers = [kind(pair, TOPIC, RATE) for kind in (RdkWriter, JavaWriter)]
        self.running = []
        self.outages = {"switchover": [], "failover": []}
        self.lost, self.ratios = 0, []
        self.ends = {}  # where the last move made each partition writable

    def start(self):
        self.clusters.make()
        for writer in self.writers:
            writer.start()
            self.running.append(writer)
            wait_for(f"{writer.name} writes", lambda writer=writer: writer.answered_since(0), 60)

    def end(self):
        while self.running:
            self.running.pop().end()

    def acknowledged(self):
        return {value: at for writer in self.writers for value, at in list(writer.acknowledged.items())}

    def answers(self):
        return sum(len(writer.acknowledged) for writer in self.writers)

    def moved(self, kind, began):
        """Leads the writers to the new side."""
        self.clusters.swap()
        told = time.monotonic()
        for writer in self.writers:
            writer.lead_to(self.clusters.writing)
        for writer in self.writers:
            what = f"{writer.name} is answered after the move, {writer.fatal[:1]}"
            wait_for(what, lambda writer=writer: writer.answered_since(told), 20)
            self.outages[kind].append(writer.longest_pause(began))

    def switchover(self):
        began, old = time.monotonic(), self.clusters.writing
        out = self.clusters.link("switchover")
        self.moved("switchover", began)
        carried = self.clusters.copied(old, self.clusters.writing)
        self.ends = {partition: position for partition, (_, position) in carried.items()}
        return f"{line_with(out, 'clients may write')}; {line_with(out, f'{old} follows')}"

    def failover(self):
        """The list of what only the old writer has must hold every record that it had acknowledged."""
        clusters, old = self.clusters, self.clusters.writing
        self.sites.must("link", "pause", f"{old}->{clusters.standby}")
        before = self.answers()
        wait_for("stranded records", lambda: self.answers() >= before + STRANDED)
        began = time.monotonic()
        self.sites.send(self.sites.brokers[old], signal.SIGKILL)
        out = clusters.link("failover")
        self.ends = {int(p): int(at) for p, at in re.findall(rf"{TOPIC}-(\d+) writable from offset (\d+)", out)}
        check(len(self.ends) == PARTITIONS, f"failover does not say where: {out}")
        self.moved("failover", began)
        self.sites.must("topic", "create", f"{TOPIC}.{len(self.ratios)}", f"--cluster={clusters.writing}")  # the way back has it first
        link = f"{old}->{clusters.writing}"
        self.sites.start(old, with_mirrors=False)
        clusters.wait_fenced(link)
        truth = {
            value for value, (side, partition, offset) in self.acknowledged().items()
            if side == old and offset >= self.ends[partition]
        }  # fmt: skip
        lines = self.sites.must("salvage", "read", link).splitlines()
        told = {json.loads(line)["value"] for line in lines if line.startswith("{")}
        check(truth <= told, f"{len(truth - told)} acknowledged records are not on the list")
        self.lost += len(truth)
        return f"{len(truth)} acknowledged records only {old} had, {len(told)} on the list"

    def come_home(self, before):
        """The old writer follows; only the difference is copied."""
        clusters = self.clusters
        way = (clusters.writing, clusters.standby)
        clusters.swap()  # the command names the link as it was before the move
        clusters.link("rejoin")
        clusters.swap()
        clusters.wait_following()
        wait_for("the difference is copied", lambda: self.is_beyond(clusters.copied(*way)), 60)
        after = clusters.copied(*way)
        copied = sum(records - before.get(p, (0, 0))[0] for p, (records, _) in after.items())
        behind = sum(position - self.ends[p] for p, (_, position) in after.items())
        self.ratios.append(copied / max(1, behind))
        check(copied <= COPIED * behind, f"{copied} records copied, {behind} were new")
        return f"{copied} records copied, {behind} were new"

    def is_beyond(self, copied):
        return len(copied) == PARTITIONS and all(position > self.ends[p] for p, (_, position) in copied.items())

    def play(self, kind, move):
        with self.rows.case("moves", kind, "") as saw:
            before = self.clusters.copied(self.clusters.standby, self.clusters.writing)
            saw(move())
            saw(self.come_home(before))

    def judge(self):
        """Both hold the same; what was acknowledged is there or kept; the aggregate has each once."""
        clusters = self.clusters
        self.end()
        with self.rows.case("moves", "in the end", "everything is read") as saw:
            link = f"{clusters.writing}->{clusters.standby}"
            wait_for("no lag", lambda: clusters.status(link)["lag"] == 0, 60)
            log = clusters.values(clusters.writing, TOPIC)
            check(sorted(log) == sorted(clusters.values(clusters.standby, TOPIC)), "the two logs differ")
            topics = self.sites.must("topic", "list", "--cluster=korea") + self.sites.must(
                "topic", "list", "--cluster=tokyo"
            )
            kept = set()
            for topic in set(re.findall(r"salvage\.\S+", topics)):
                for cluster in ("korea", "tokyo"):
                    kept.update(clusters.values(cluster, topic))
            there = set(log)
            gone = set(self.acknowledged()) - there - kept
            check(not gone, f"{len(gone)} acknowledged records are lost, such as {sorted(gone)[:3]}")
            check(len(log) == len(there), f"{len(log) - len(there)} records are there twice")
            for writer in self.writers:
                check(not writer.fatal, f"{writer.name} ended fatally: {writer.fatal[:1]}")
            wait_for("the aggregate", lambda: there <= set(clusters.values("region", TOPIC)), 60)
            region = clusters.values("region", TOPIC)
            check(len(region) == len(set(region)), f"{len(region) - len(set(region))} twice in the aggregate")
            saw(f"{len(log)} records, {len(kept)} kept, 0 lost, 0 doubled")
            saw(f"{self.lost} acknowledged records were only at a lost cluster; each was listed and kept")

    def judge_outages(self):
        for kind, values in self.outages.items():
            late = percentile(values, 0.95)
            with self.rows.case("moves", kind, "how long writers had no answer") as saw:
                saw(f"p50 {percentile(values, 0.5):.2f} s, p95 {late:.2f} s")
                check(late <= OUTAGE, f"p95 {late:.2f} s, more than {OUTAGE} s")


def percentile(values, share):
    ordered = sorted(values)
    return ordered[int(len(ordered) * share)] if ordered else 0.0
