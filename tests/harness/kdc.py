"""MIT's Kerberos KDC on a loopback port. Nothing that uses its `environment` asks DNS or reads the host's files."""
import os
import subprocess

from .processes import Daemon, free_ports
from .setting_up import from_debian

REALM = "SEALANE.TEST"


class Kdc(Daemon):
    def __init__(self, directory):
        self.root = from_debian("kerberos", "krb5-kdc", "krb5-admin-server", "krb5-user", "libverto1", "libverto-libev1", "libev4",
                                "libkrad0", "libss2")
        libraries, address = next(self.root.glob("usr/lib/*/krb5")).parent, f"127.0.0.1:{free_ports(1)[0]}"
        self.config = directory / "krb5.conf"
        self.environment = {"KRB5_CONFIG": str(self.config), "KRB5CCNAME": f"FILE:{directory}/tickets", "KRB5RCACHEDIR": str(directory)}
        own = {"KRB5_KDC_PROFILE": str(self.config), "LD_LIBRARY_PATH": str(libraries)}
        super().__init__("kdc", [self.root / "usr/sbin/krb5kdc", "-n"], directory, os.environ | self.environment | own)
        self.config.write_text(f"""\
[libdefaults]
default_realm = {REALM}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
udp_preference_limit = 1
[realms]
{REALM} = {{
  kdc = {address}
  kdc_listen = ""
  kdc_tcp_listen = {address}
  database_name = {directory}/principals
  key_stash_file = {directory}/stash
}}
[dbmodules]
db_module_dir = {libraries}/krb5/plugins/kdb
[logging]
default = STDERR
""")
        self.tool("sbin/kdb5_util", "create", "-s", "-P", os.urandom(16).hex())

    def tool(self, name, *arguments):
        done = subprocess.run([self.root / "usr" / name, *arguments], env=self.env, capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode == 0, done.stderr

    def start(self):
        self.spawn()
        self.wait_until(lambda: self.logged().count("krb5kdc: starting") >= self.lives, 30)
        return self

    def keytab(self, name, *principals, lifetime="1h"):
        """Gives the principals new keys, creates those that are absent, and returns a file with only those keys."""
        staged = self.directory / "staged.keytab"
        for principal in principals:
            self.tool("sbin/kadmin.local", "-q", f"addprinc -randkey -maxlife {lifetime} {principal}")
            self.tool("sbin/kadmin.local", "ktadd", "-k", staged, principal)
        return staged.rename(self.directory / f"{name}.keytab")

    def kinit(self, principal):
        self.tool("bin/kinit", "-k", "-t", self.keytab("user", principal), principal)

    def logins_of(self, principal):
        """The KDC logs each line twice."""
        return sum("AS_REQ" in line and "ISSUE" in line and f" {principal}@" in line for line in set(self.logged().splitlines()))
