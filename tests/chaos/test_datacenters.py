"""Three datacenters with nine hosts, made and changed from one topology file while clients write.

Hosts are network namespaces of this run alone. An operator types what ops/docs says: apply, then a link is added, a
broker drained, keys renewed, settings changed, the version changed; on the way a host falls silent, two people apply at
once, and a clock is wrong. No error may reach a writer that retries; the longest pause is printed. With --older the
cluster that is written begins with the broker of an earlier version.
"""
import argparse
import threading
import time

import pytest
from cluster import clients
from harness import programs, setting_up
from harness.failures import check, line_with
from harness.waiting import wait_for
from hosts import estate
from workload.history import now

PROGRAMS = ["sealane", "sealane-broker", "sealane-mirror", "sealane-chaos-client"]
PART = "datacenters"
RATE = 1000


class Story:
    def __init__(self, options, rows):
        self.options, self.rows = options, rows
        self.estate, self.names = estate.Estate(options), estate
        self.workload, self.began = None, 0

    def case(self, name, did):
        return self.rows.case(PART, name, did)

    def made(self):
        hosts = self.estate
        hosts.write()
        with self.case("from one file", "keys of three domains, then apply") as saw:
            for domain in self.names.PLACES:
                hosts.must("domain", "ca", domain)
                hosts.must("domain", "issue", domain)
            hosts.topology["clusters"][0]["topics"] = [
                {"name": self.names.TOPIC, "partitions": self.names.PARTITIONS, "replication_factor": 3}
            ]
            began = time.monotonic()
            out = hosts.apply()
            saw(f"{out.count(': done')} things done in {time.monotonic() - began:.0f} s")
            saw(line_with(hosts.must("topology", "drift"), "0 differences, 0 unknown"))

    def written(self):
        """Writers go on through all that follows."""
        workload = clients.Workload(
            self.options.directory, self.estate.bootstrap("seoul"), self.names.TOPIC, self.names.PARTITIONS, self.options.bin
        )
        workload.writers = [
            workload._python("rdk_writer.py", "rdk", self.names.TOPIC, self.names.PARTITIONS, RATE, workload.history("rdk"))
        ]
        self.workload = workload
        wait_for("the writer writes", lambda: "oldest" in workload.writers[0].told)
        workload.wait_writing(now())
        self.began = now()

    def step(self, name, did, body):
        """One change; then everything is well again and writes go on."""
        with self.case(name, did) as saw:
            began = now()
            body(saw)
            self.estate.check_services()
            self.estate.must("cluster", "health", "--cluster=seoul", "--exit-when-healthy", "--timeout=60s")
            self.workload.wait_writing(now())
            errors = self.workload.errors_between(began, now())
            check(not errors, f"errors reached the writer: {errors[:3]}")
            saw(f"writes paused {self.pause(began)}")

    def pause(self, since):
        longest = self.workload.longest_gap(since, now())[0]
        return f"{longest:.0f} ms at most" if longest else "less than 100 ms"

    def add_link(self, saw):
        topology = self.estate.topology
        before = self.estate.pid(self.names.MIRRORS["korea"], "sealane-mirror@korea")
        topology["crossings"].append({"from": "busan", "to": "korea", "topics": ["logs.*"], "why": "the same"})
        topology["links"].append(
            {"from": "busan", "to": "korea", "kind": "aggregate", "topics": ["logs.*"], "target_topic": "busan.{topic}"}
        )
        self.estate.write()
        code, out = self.estate.sealane("topology", "apply", "--yes")
        check(code != 0, f"the mirror of busan has no keys for links yet: {out}")
        saw(line_with(out, "sealane domain issue busan"))
        self.estate.must("domain", "issue", "busan")
        self.estate.apply()
        status = wait_for("both links are OK", lambda: self._links_are_ok(), 60)
        saw(status)
        check(self.estate.pid(self.names.MIRRORS["korea"], "sealane-mirror@korea") == before, "the mirror began anew")

    def _links_are_ok(self):
        out = self.estate.must("link", "status")
        return out if len([line for line in out.splitlines() if " OK " in line]) == 2 else ""

    def drain(self, saw):
        hosts = self.estate
        code, out = hosts.sealane("cluster", "drain", "3", "--cluster=seoul")
        check(code != 0, f"three replicas on two brokers: {out}")
        saw(line_with(out, "needs 3 brokers"))
        hosts.grow_seoul()
        hosts.write()
        code, out = hosts.sealane("topology", "apply", "--yes")
        check(code != 0, f"no client would accept the new broker: {out}")
        saw(line_with(out, "does not name 10.77.9.2"))
        hosts.must("domain", "issue", "seoul")
        hosts.apply()
        hosts.must("cluster", "drain", "3", "--cluster=seoul")
        saw(line_with(hosts.must("cluster", "brokers", "--cluster=seoul"), r"^ *3 "))
        hosts.must("cluster", "reassign", "plan", "--cluster=seoul", "--to=plan.json")
        hosts.must("cluster", "reassign", "apply", "plan.json", "--cluster=seoul")

    def renew(self, saw):
        for domain in self.names.PLACES:
            self.estate.must("domain", "issue", domain)
        before = {host: self.estate.pid(host) for host in self.names.BROKERS["seoul"]}
        out = self.estate.apply()
        saw(f"{out.count(': done')} processes have new keys")
        check(before == {host: self.estate.pid(host) for host in before}, "a broker began anew for its keys")

    def silent_host(self, saw):
        """Brokers restart one after the other; the last one's host does not answer when its turn comes."""
        self.estate.topology["clusters"][0]["options"] = {"log.retention.hours": 100}
        code, out = self.estate.apply_watched("seoul-2 on 10.77.2.2: done", lambda: self.estate.silence(3))
        self.estate.unsilence(3)
        check(code != 0, f"apply believes that it is done: {out[-500:]}")
        saw(line_with(out, "error: ", "seoul-3"))
        saw(line_with(out, "To resume, rerun"))
        out = self.estate.apply()
        check("seoul-1 on" not in out, f"what was done is done again: {out[-800:]}")
        saw(line_with(out, "seoul-3 .*: done"))

    def two_people(self, saw):
        """Whoever comes second is told, or finds it done."""
        self.estate.topology["clusters"][0]["options"] = {"log.retention.hours": 99}
        self.estate.write()
        answers = []

        def person():
            answers.append(self.estate.sealane("topology", "apply", "--yes"))

        people = [threading.Thread(target=person) for _ in range(2)]
        for one in people:
            one.start()
        for one in people:
            one.join()
        for code, out in answers:
            saw(f"exit {code}: {out.strip().splitlines()[-1]}")
            if code != 0:
                saw(line_with(out, "error: "))
        self.estate.apply()
        saw(line_with(self.estate.must("topology", "drift"), "0 differences, 0 unknown"))

    def forbid(self, saw):
        """A crossing that no longer allows what a link carries: nothing is changed."""
        crossing = self.estate.topology["crossings"][0]
        crossing["topics"] = ["metrics.*"]
        self.estate.write()
        code, out = self.estate.sealane("topology", "apply", "--yes")
        crossing["topics"] = ["logs.*"]
        check(code == 78, f"exit {code}: {out[-500:]}")
        saw(line_with(out, "T004"))
        self.estate.apply()

    def change_version(self, saw):
        for host in self.names.BROKERS["seoul"]:
            self.estate.install(host, self.options.bin / "sealane-broker")
            self.estate.must("cluster", "health", "--cluster=seoul", "--exit-when-healthy", "--timeout=60s")
        saw(self.estate.must("cluster", "upgrade", "finish", "--cluster=seoul", "--yes").strip())

    def wrong_clock(self, saw):
        for hours in (-1, 1):
            self.estate.set_clock(2, hours)
            self.estate.must("cluster", "health", "--cluster=seoul", "--exit-when-healthy", "--timeout=60s")
            self.workload.wait_writing(now())
            off = self.estate.clock_error(2) / 3600
            check(abs(off - hours) < 0.1, f"its clock is {off:.1f} h off, not {hours}")
            saw(f"{hours:+} h: " + line_with(self.estate.must("topology", "drift"), "0 differences, 0 unknown"))
        self.estate.set_clock(2, 0)

    def ended(self):
        with self.case("in the end", "everything that was acknowledged is in korea, once") as saw:
            self.workload.end_writers()
            sent = self.workload.sent()
            out = wait_for("link verify", lambda: self._verified(sent), 60)
            saw(f"{sent} records written; writes paused {self.pause(self.began)}")
            saw(line_with(out, "verified seoul->korea"))

    def _verified(self, sent):
        out = self.estate.must("link", "verify", "seoul->korea")
        return out if f"verified seoul->korea: {sent:,} records equal, 0 different" in out else ""

    def run(self):
        self.made()
        self.written()
        self.step("a link is added", "busan feeds korea, too", self.add_link)
        self.step("a broker is drained", "a new one takes over, then it takes its share again", self.drain)
        self.step("keys are renewed", "of all three domains", self.renew)
        self.step("a host falls silent", "in the middle of apply", self.silent_host)
        self.step("two people apply", "the same file at once", self.two_people)
        self.step("a file takes rights away", "from a running link", self.forbid)
        self.step("a clock is wrong by an hour", "of a broker that is written, behind and ahead", self.wrong_clock)
        self.step("the version changes", "broker by broker", self.change_version)
        self.ended()

    def close(self):
        if self.workload:
            self.workload.kill()
        self.estate.close()


@pytest.fixture(scope="module", autouse=True)
def tools():
    setting_up.python()
    estate.set_up_clock()


@pytest.mark.long
def test_a_deployment_changes_while_clients_write(sandboxed, work, report, request, monkeypatch):
    older = request.config.getoption("older")
    story = Story(argparse.Namespace(directory=work, bin=programs.require(PROGRAMS), older=older and older / "sealane-broker"), report)
    request.addfinalizer(story.close)
    monkeypatch.setenv("SEALANE_CHAOS_RDK", story.estate.client_settings("seoul"))
    story.run()
