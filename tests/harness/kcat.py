"""kcat, a client that is independent of both Sealane and the client under test."""
import subprocess


def run(bootstrap, *arguments, stdin="", timeout=60):
    return subprocess.run(
        ["kcat", "-b", bootstrap, *map(str, arguments)], input=stdin, text=True, errors="replace",
        capture_output=True, timeout=timeout, check=False,
    )  # fmt: skip


def kcat(bootstrap, *arguments, stdin="", seconds=60):
    """Returns kcat's standard output, whatever its exit code."""
    return run(bootstrap, *arguments, stdin=stdin, timeout=seconds).stdout


def values(bootstrap, topic):
    """Returns the value of every committed record, in the order of the log."""
    return kcat(bootstrap, "-C", "-t", topic, "-e", "-q").splitlines()


def must_read(bootstrap, topic, *options):
    """Works as `values` does, but fails if kcat does, so that an unreadable topic is not taken for an empty one."""
    # By default, kcat gives up if the metadata takes five seconds, which JVMs on a busy machine can exceed.
    done = run(bootstrap, "-C", "-t", topic, "-e", "-q", "-m", 60, *options, timeout=120)
    assert done.returncode == 0, f"kcat cannot read {topic}: {done.stderr}"
    return done.stdout.splitlines()


def kcat_produce(bootstrap, topic, lines, *options, timeout=60):
    """Returns the exit code and everything that kcat printed."""
    done = run(bootstrap, "-P", "-t", topic, *options, stdin="".join(f"{line}\n" for line in lines), timeout=timeout)
    return done.returncode, done.stdout + done.stderr


def kcat_read(bootstrap, topic, *options, timeout=40):
    """Reads a topic from its beginning. Returns the exit code, the values and kcat's standard error."""
    done = run(bootstrap, "-C", "-t", topic, "-e", "-o", "beginning", *options, timeout=timeout)
    return done.returncode, done.stdout.splitlines(), done.stderr
