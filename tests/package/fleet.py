"""Hosts with the installed package, and a workstation that reaches them by SSH. Their network has no route out."""
import contextlib
import os
import subprocess
import threading

from machine import Machine

WORKSTATION = "workstation"
# The services must not start while the template is prepared, because it has the outer network then.
PREPARE = r"""
set -e
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
apt-get update
apt-get satisfy -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    "$(dpkg-deb -f /usr/src/sealane.deb Depends), openssh-server, kcat"
apt-get clean
rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/*
cd ~root
mkdir -p -m 700 .ssh
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
cp .ssh/id_ed25519.pub .ssh/authorized_keys
echo "*.example $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >.ssh/known_hosts
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
"""
POWER = '#!/bin/sh\necho "$*" >/srv/power-request && cat /srv/power-response\n'


class Fleet:
    def __init__(self, folder, names):
        self.folder = folder
        self.numbers = {name: number for number, name in enumerate([WORKSTATION, *names], 1)}
        self.machines = {}
        self.ends = contextlib.ExitStack()

    @property
    def workstation(self):
        return self.machines[WORKSTATION]

    def start(self, packed, package):
        with contextlib.closing(Machine.unpack(self.folder / "template", packed)) as template:
            (template.folder / "usr/src/sealane.deb").write_bytes(package.read_bytes())
            template.prepare("sh", "-c", PREPARE)
            records = "".join(f"10.78.0.{number} {name}.example {name}\n" for name, number in self.numbers.items())
            (template.folder / "etc/hosts").write_text("127.0.0.1 localhost\n" + records)
            for name in self.numbers:
                self.machines[name] = self.ends.enter_context(contextlib.closing(template.clone(self.folder / name)))
        self.workstation.boot(WORKSTATION)
        self.workstation.ip("link add lan address 02:00:00:00:00:01 type bridge", "address add 10.78.0.1/24 dev lan", "link set lan up")
        self.power_on(*self.numbers)
        for machine in self.machines.values():
            machine.run("apt-get install -y /usr/src/sealane.deb")

    def power_on(self, *names):
        """Starts all hosts before it waits for one, because a broker's start waits for its quorum."""
        names = [name for name in names if not self.machines[name].first]
        for name in names:
            machine, number = self.machines[name], self.numbers[name]
            machine.power_on(name)
            peer = f"name eth0 address 02:00:00:00:00:{number:02x} netns {machine.first}"
            self.workstation.ip(f"link add name {name} type veth peer {peer}", f"link set dev {name} master lan up")
            machine.ip(f"address add 10.78.0.{number}/24 dev eth0", "link set eth0 up")
        for name in names:
            self.machines[name].wait_for_unit("ssh.service")

    def power_off(self, *names):
        """Removes the network first, so that no peer sees a connection close."""
        names = [name for name in names if self.machines[name].first]
        self.workstation.ip(*(f"link delete dev {name}" for name in names))
        for name in names:
            self.machines[name].power_off()

    def run_shell(self):
        """Opens a shell on the workstation, in which `power off HOST...` and `power on HOST...` work."""
        root = self.workstation.folder
        pipes = root / "srv/power-request", root / "srv/power-response"
        for pipe in pipes:
            os.mkfifo(pipe)
        (root / "usr/sbin/power").write_text(POWER)
        (root / "usr/sbin/power").chmod(0o755)
        threading.Thread(target=self._serve_power, args=pipes, daemon=True).start()
        print("This is the workstation. `power off k1 k2 k3` and `power on k1 k2 k3` switch hosts, and `exit` deletes all.", flush=True)
        subprocess.run([*self.workstation.enter(), f"TERM={os.environ.get('TERM', 'dumb')}", "bash"], check=False)

    def _serve_power(self, request, response):
        hosts = [name for name in self.numbers if name != WORKSTATION]
        while True:
            verb, *names = request.read_text().replace(".example", "").split() or [""]
            switch = {"on": self.power_on, "off": self.power_off}.get(verb)
            answer = f"usage: power on|off HOST...; the hosts are {' '.join(hosts)}\n"
            if switch and names and set(names) <= set(hosts):
                switch(*set(names))
                answer = ""
            response.write_text(answer)

    def close(self):
        self.ends.close()
