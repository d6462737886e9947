"""The same by `sealane`."""
import os
import subprocess

from harness.kafka_jars import CONFIGS


def everyday(checks):
    """Users, rights, quotas, topics, groups and transactions by `sealane`; kcat and Kafka's tools look."""
    pki = checks.cluster.work / "pki"
    operator = {
        **os.environ, "SEALANE_BOOTSTRAP": checks.cluster.at["operators"], "SEALANE_TLS_CA": f"{pki}/ca.pem",
        "SEALANE_TLS_CERT": f"{pki}/client.pem", "SEALANE_TLS_KEY": f"{pki}/client.key",
    }  # fmt: skip

    def sealane(words, *more):
        done = subprocess.run([checks.cluster.binaries / "sealane", *words.split(), *more], env=operator, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=60, check=False)  # fmt: skip
        return done.stdout + done.stderr

    secret = checks.cluster.work / "carol.password"
    secret.write_text("carol-secret\n")
    secret.chmod(0o600)
    sealane("topic create invoices -p 1")
    checks.expect("sealane makes a user", sealane("user set carol", f"--password-file={secret}"), "is created")
    checks.expect("and one with a password of its own", sealane("user set dave -q"), r"^[\w-]{43}$")
    checks.expect("lists them", sealane("user list"), "carol +SCRAM-SHA-256, SCRAM-SHA-512", "dave")
    rule = "--allow-principal=User:carol --operation=read,write --topic=inv --prefixed"
    checks.expect("gives rights", sealane(f"acl add {rule}"), r"2 ACL\(s\) stored")
    sealane("acl add --allow-principal=User:carol --operation=read --group=billing")
    checks.expect("lists them", sealane("acl list"), r"User:carol +allow +WRITE +TOPIC +inv\.\.\.")
    checks.kcat("carol", "SCRAM-SHA-256", "-P", "-t", "invoices", stdin="".join(f"{i}\n" for i in range(10)))
    read = ("-G", "billing", "-X", "auto.offset.reset=earliest", "-c", "10", "-q", "invoices")
    checks.equal("who has them writes and reads", checks.kcat("carol", "SCRAM-SHA-512", *read).split(),
                 [str(i) for i in range(10)])  # fmt: skip

    moved = sealane("group reset billing -o 7")
    checks.expect("a group is not moved unasked", moved, r"invoices +0 +10 +7", "--yes")
    checks.expect("and then is", sealane("group reset billing -o 7 --yes"), "is set")
    checks.expect("describe shows it", sealane("group describe billing"), r"invoices +0 +7 +10 +3")
    checks.expect("a time is a place", sealane("group reset billing -o 2020-01-01 --yes"), r"invoices +0 +7 +0")
    checks.expect("a group is deleted", sealane("group delete billing"), "deleted")

    checks.expect("a setting", sealane("topic set invoices retention.ms=3600000"), "retention.ms=3600000")
    checks.expect("is seen by Kafka's tools",
                  checks.operate(CONFIGS, "--describe", "--entity-type", "topics", "--entity-name", "invoices"),
                  "retention.ms=3600000")  # fmt: skip
    checks.expect("and goes", sealane("topic set invoices --unset=retention.ms"), "default again")
    checks.expect("a wrong one is refused", sealane("topic set invoices retention.mss=1"), "error: .*retention.mss")
    checks.expect("partitions", sealane("topic grow invoices 3"), "has 3 partitions")
    checks.expect("never fewer", sealane("topic grow invoices 2"), "error: ")

    checks.expect("a quota", sealane("quota set --user=carol producer_byte_rate=2MB"), "changed")
    checks.expect("is listed", sealane("quota list"), r"user carol +producer_byte_rate +2,000,000")
    checks.expect("and goes", sealane("quota set --user=carol --unset=producer_byte_rate") + sealane("quota list"),
                  r"changed(?!.*carol +prod)")  # fmt: skip

    checks.expect("rights are taken back", sealane(f"acl remove {rule}"), r"2 ACL\(s\) removed")
    checks.expect("once", sealane(f"acl remove {rule}"), "no such ACL")
    sealane(f"acl add {rule}")
    checks.expect("not all at once unasked", sealane("acl remove --principal=User:carol"), "--yes")
    checks.expect("nor with a resource", sealane("acl remove --principal=User:carol --topic=invoices --yes"), "takes no --topic")
    checks.expect("all of a principal", sealane("acl remove --principal=User:carol --yes"), r"3 ACL\(s\) removed")
    checks.expect("who has none is refused", checks.kcat("carol", "SCRAM-SHA-256", "-P", "-t", "invoices", stdin="x\n"),
                  "(?i)authoriz")  # fmt: skip
    checks.expect("a user is deleted", sealane("user delete carol"), "deleted")
    checks.expect("who is not there is said", sealane("user delete carol"), "no user carol")
    checks.expect("transactions are listed", sealane("transaction list"), "TRANSACTIONAL ID")
    checks.expect("none is aborted that is not there", sealane("transaction abort nobody --yes"), "no producer")
