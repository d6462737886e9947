"""The life of the package on one machine, in order: each step says what a person does and what must hold."""
import re

from harness.failures import Failed
from harness.waiting import wait_for
from machine import PATIENCE

UNIT = "sealane-broker.service"
CONFIG = "/etc/sealane/broker.yaml"
DATA = "/var/lib/sealane"
RECORDS = 1000
EXPOSURE_MAX = 2.0


def expect(condition, what, seen):
    if not condition:
        raise Failed(f"expected {what}; saw:\n{seen}")


def expect_text(text, *parts):
    for part in parts:
        expect(part in text, f"'{part}'", text)


def main_process(machine):
    return machine.run(f"systemctl show {UNIT} --property=MainPID --value").strip()


def state(machine):
    return machine.run(f"systemctl is-active {UNIT}", check=False).strip()


def consumed(machine):
    return machine.run("kcat -b 127.0.0.1:9092 -C -t first -e -q | sort -n | md5sum")


def expect_records(machine):
    wanted = machine.run(f"seq {RECORDS} | md5sum")
    seen = consumed(machine)
    expect(seen == wanted, f"{RECORDS} records as they were produced", seen)


def install(machine, package):
    return machine.run(f"apt-get install -y --allow-downgrades /srv/{package} 2>&1")


def installs(machine, packages):
    install(machine, packages[0])
    expect(state(machine) == "active", "a service that runs", machine.run(f"systemctl status {UNIT}", check=False))
    expect_text(machine.run(f"systemctl show {UNIT} --property=StatusText"), "serving clients")
    for program in ("sealane version", "sealane-broker --version", "sealane-mirror --version"):
        machine.run(program)
    expect_text(machine.run(f"stat -c '%U:%a' {DATA}/broker {DATA}/mirror {DATA}/backups"), "sealane:750\nsealane:750\nsealane:750")
    expect_text(machine.run("exec 3<>/dev/tcp/127.0.0.1/9644; printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3"), "200")


def is_confined(machine, _):
    for unit in (UNIT, "sealane-mirror@korea.service"):
        report = machine.run(f"systemd-analyze security --no-pager {unit}")
        level = float(re.search(r"Overall exposure level for \S+: ([0-9.]+)", report).group(1))
        expect(level < EXPOSURE_MAX, f"an exposure below {EXPOSURE_MAX}", report)
    limit = machine.run(f"systemctl show {UNIT} --property=LimitNOFILE --value")
    expect(int(limit) >= 100_000, "100,000 files and more", limit)


def has_pages_and_completion(machine, _):
    pages = machine.run("zcat /usr/share/man/man1/sealane.1.gz /usr/share/man/man8/sealane-*.8.gz")
    expect_text(pages, 'SS "sealane topic create', ".TH SEALANE\\-BROKER", ".TH SEALANE\\-MIRROR")
    for program in ("sealane-broker", "sealane-mirror"):
        page = machine.run(f"zcat /usr/share/man/man8/{program}.8.gz").replace("\\-", "-")
        flags = re.findall(r"^ +-(\w+) \(", machine.run(f"{program} --help", check=False), re.MULTILINE)
        expect(flags, "flags", flags)
        expect_text(page, *[f"--{flag}" for flag in flags])
    script = "source /usr/share/bash-completion/completions/sealane; COMP_WORDS=(sealane topic cr); COMP_CWORD=2"
    expect_text(machine.run(f"{script}; _sealane; echo ${{COMPREPLY[@]}}"), "create")


def serves(machine, _):
    machine.run("apt-get install -y --no-install-recommends kcat openssl")
    machine.run(f"seq {RECORDS} | kcat -b 127.0.0.1:9092 -P -t first -X acks=all")
    expect_records(machine)


def sends_from_the_page_cache(machine, _):
    """The unit's system-call filter lets the broker find out what is cached, and so use sendfile."""
    machine.run("apt-get install -y --no-install-recommends strace")
    machine.run("yes $(printf '%0999d' 0) | head -n 8000 | kcat -b 127.0.0.1:9092 -P -t bulk")
    machine.run(f"systemd-run --unit=trace strace -f -e trace=sendfile -o /srv/calls -p {main_process(machine)}")
    wait_for("strace attached", lambda: "attached" in machine.run("journalctl -u trace -o cat"), PATIENCE)
    machine.run("kcat -b 127.0.0.1:9092 -C -t bulk -e -q >/dev/null; systemctl stop trace")
    expect_text(machine.run("cat /srv/calls"), "sendfile(")


def comes_back_after_a_crash(machine, _):
    before = main_process(machine)
    machine.run(f"kill -KILL {before}")
    wait_for("the next process", lambda: state(machine) == "active" and main_process(machine) != before, PATIENCE)
    expect_records(machine)


def upgrades(machine, packages):
    before = main_process(machine)
    install(machine, packages[1])
    expect(main_process(machine) != before, "a new process", before)
    expect_records(machine)


def refuses_a_wrong_configuration_before_an_upgrade(machine, packages):
    before = main_process(machine)
    machine.run(f"sed -i 's/^log.dir:/log.dri:/' {CONFIG}")
    said = install(machine, packages[0])
    expect_text(said, "log.dri", "did you mean 'log.dir'", "systemctl restart sealane-broker")
    expect(main_process(machine) == before, "the old process", said)
    expect_records(machine)
    expect_text(machine.run(f"systemctl restart {UNIT} 2>&1; journalctl -u {UNIT} -o cat", check=False), "log.dri")
    machine.run(f"sed -i 's/^log.dri:/log.dir:/' {CONFIG}; systemctl restart {UNIT}")
    expect_records(machine)


def says_that_its_port_is_taken(machine, _):
    machine.run(f"systemctl stop {UNIT}; systemd-run --unit=other systemd-socket-activate -l 127.0.0.1:9092 /bin/cat")
    wait_for("the other program", lambda: "9092" in machine.run("journalctl -u other -o cat"), PATIENCE)
    machine.run(f"systemctl start {UNIT} 2>&1", check=False)
    expect_text(machine.run(f"journalctl -u {UNIT} -o cat -n 20"), "ADDRESS_IN_USE", "127.0.0.1:9092")
    machine.run("systemctl stop other")
    wait_for("the start by itself once the port is free", lambda: state(machine) == "active", PATIENCE)
    expect_records(machine)


def says_whose_a_directory_is(machine, _):
    machine.run(f"systemctl stop {UNIT}; chown -R daemon:daemon {DATA}/broker")
    machine.run(f"systemctl start {UNIT} 2>&1", check=False)
    expect_text(machine.run(f"journalctl -u {UNIT} -o cat -n 20"), f"{DATA}/broker", "belongs to user daemon", "sealane")
    machine.run(f"systemctl stop {UNIT}; chown -R sealane:sealane {DATA}/broker; systemctl start {UNIT}")
    expect_records(machine)


def runs_a_mirror(machine, _):
    machine.run(f"""cat >/etc/sealane/mirror/korea.yaml <<'YAML'
domain: korea
data.dir: {DATA}/mirror/korea
clusters:
  - {{name: korea, bootstrap: ["127.0.0.1:9092"]}}
halves:
  - {{link: seoul->korea, role: producer, cluster: korea, socket: "unix:/run/sealane/seoul-korea.sock",
     kind: aggregate, topics: {{include: ["*"]}}}}
YAML
systemctl start sealane-mirror@korea""")
    expect_text(machine.run("systemctl status sealane-mirror@korea"), "active (running)", "link halves")
    machine.run("systemctl stop sealane-mirror@korea")


def follows_a_topology_file(machine, _):
    """What `topology apply` does on a host, by ssh and with the real service manager."""
    machine.run(f"""set -e
apt-get install -y --no-install-recommends openssh-server
mkdir -p -m 700 ~/.ssh
echo 127.0.0.1 localhost >>/etc/hosts
ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
cp ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys
systemctl start ssh
printf 'localhost %s\\n' "$(cat /etc/ssh/ssh_host_ed25519_key.pub)" >~/.ssh/known_hosts
cp {CONFIG} /srv/before.yaml
cat >/srv/t.yaml <<'YAML'
version: 1
name: bare
domains: [{{name: d}}]
clusters:
  - name: one
    domain: d
    brokers:
      - {{id: 1, host: localhost, data_dir: {DATA}/broker, admin: "127.0.0.1:9644",
         listeners: [{{name: plain, address: "127.0.0.1:9092", tls: none}}]}}
YAML""")
    expect_text(machine.run("sealane topology apply --yes /srv/t.yaml 2>&1"), "then restart sealane-broker", "one-1 on localhost: done")
    expect_records(machine)
    expect_text(machine.run("sealane topology drift /srv/t.yaml 2>&1"), "0 differences, 0 unknown")
    machine.run(f"sleep 1; touch {CONFIG}")
    expect_text(machine.run("sealane topology plan /srv/t.yaml 2>&1"), "0 of 1 processes to change")
    machine.run(f"echo 'num.partitions: 2' >> {CONFIG}; systemctl restart {UNIT}; sed -i '$d' {CONFIG}")
    expect_text(machine.run("sealane topology plan /srv/t.yaml 2>&1", check=False), "has changed since the process started")
    machine.run("sealane topology apply --yes /srv/t.yaml 2>&1")
    expect_text(machine.run("sealane topology plan /srv/t.yaml 2>&1"), "0 of 1 processes to change")
    machine.run(f"systemctl stop {UNIT}; sed -i 's| data_dir: [^,]*,||' /srv/t.yaml")
    expect_text(machine.run("sealane topology apply --yes /srv/t.yaml 2>&1", check=False), f"has its data in {DATA}/broker")
    machine.run(f"cp /srv/before.yaml {CONFIG}; systemctl restart {UNIT}")


def takes_a_key_that_only_root_can_read(machine, _):
    machine.run(f"""mkdir -p /srv/keys /etc/systemd/system/{UNIT}.d
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=broker \\
    -addext subjectAltName=IP:127.0.0.1 \\
    -keyout /srv/keys/broker.key -out /etc/sealane/broker.crt 2>/dev/null
chmod 600 /srv/keys/broker.key
printf '[Service]\\nLoadCredential=broker.key:/srv/keys/broker.key\\n' >/etc/systemd/system/{UNIT}.d/keys.conf
cp {CONFIG} /srv/broker.yaml
sed -i '/address: 127.0.0.1:9092/a\\
  - name: tls\\
    address: 127.0.0.1:9093\\
    tls: {{domain: here, ca: broker.crt, certificate: broker.crt, key: /run/credentials/{UNIT}/broker.key, client.auth: none}}' {CONFIG}
systemctl daemon-reload
systemctl restart {UNIT} || {{ journalctl -u {UNIT} -o cat -n 5; exit 1; }}""")
    listed = machine.run("kcat -b 127.0.0.1:9093 -X security.protocol=ssl -X ssl.ca.location=/etc/sealane/broker.crt -L")
    expect_text(listed, "first")
    machine.run(f"cp /srv/broker.yaml {CONFIG}; rm -r /etc/systemd/system/{UNIT}.d; systemctl daemon-reload; "
                f"systemctl restart {UNIT}")


def rehearses_on_a_timer(machine, _):
    """The manual's steps, against the demo's pair. A stamp from long ago makes the timer catch up at once."""
    unit, home = "sealane-rehearsal@shop", "/var/lib/sealane-rehearsal"
    machine.run(f"""set -e
sealane demo up --home=/srv/demo --quiet --automatic-failover --tls-only --feed=/etc/passwd
mkdir -p {home} /var/lib/systemd/timers /etc/systemd/system/{unit}.timer.d
sed "s|/srv/demo/|{home}/|g" /srv/demo/topology.yaml >{home}/topology.yaml
(cd /srv/demo && cp --parents */*/ca.crt */*/operator.* */*/client.* {home})
touch -d '3 days ago' /var/lib/systemd/timers/stamp-{unit}.timer
printf '[Timer]\\nRandomizedDelaySec=0\\n' >/etc/systemd/system/{unit}.timer.d/now.conf
useradd --system sealane-rehearsal && chown -R sealane-rehearsal: {home}""")
    wait_for("a protected pair", lambda: "  automatic" in machine.run("sealane pair status --home=/srv/demo", check=False), PATIENCE)
    machine.run(f"systemctl enable --now {unit}.timer")
    journal = f"journalctl -u {unit}.service -o cat"
    wait_for("the rehearsal's end", lambda: re.search("Finished|Failed to start", machine.run(journal)), 2 * PATIENCE)
    expect_text(machine.run(journal), "objectives met", "Finished")
    expect_text(machine.run("sealane drill list --home=/srv/demo"), "sealane-rehearsal@", "objectives met")
    machine.run("sealane demo down --purge --home=/srv/demo")


def keeps_data_when_removed(machine, packages):
    said = machine.run("apt-get remove -y sealane 2>&1")
    expect_text(said, DATA)
    expect(state(machine) != "active", "no service", said)
    timers = machine.run("systemctl list-units --state=active,failed --no-legend 'sealane-*.timer'")
    expect(timers == "", "no timer", timers)
    machine.run(f"test -e {DATA}/broker/first-0 && test -e {CONFIG}")
    install(machine, packages[1])
    expect_records(machine)


def leaves_nothing_when_purged(machine, _):
    machine.run("apt-get purge -y sealane")
    links = "/etc/systemd/system/*.wants/sealane*"
    left = machine.run(f"ls -d {links} {DATA} /etc/sealane /usr/bin/sealane* /usr/lib/sealane 2>/dev/null", check=False)
    expect(left == "", "nothing", left)


def is_taken_over_while_unused(machine, packages):
    install(machine, packages[1])
    expect_text(machine.run("sealane topology apply --yes /srv/t.yaml 2>&1"), "which has no topics", "one-1 on localhost: done")
    # Only root can create the default data directory.
    expect_text(machine.run(f"stat -c '%U:%a' {DATA}/one-1"), "sealane:750")
    machine.run(f"echo one | kcat -b 127.0.0.1:9092 -P -t deployed && test -d {DATA}/one-1/deployed-0")


LIFE = [
    installs, is_confined, has_pages_and_completion, serves, sends_from_the_page_cache,
    comes_back_after_a_crash, upgrades,
    refuses_a_wrong_configuration_before_an_upgrade, says_that_its_port_is_taken, says_whose_a_directory_is,
    runs_a_mirror, follows_a_topology_file, takes_a_key_that_only_root_can_read, rehearses_on_a_timer,
    keeps_data_when_removed, leaves_nothing_when_purged, is_taken_over_while_unused,
]
