"""Image archives that need no registry: programs of this machine, with the libraries that they link."""
import hashlib
import io
import json
import pathlib
import re
import shutil
import subprocess
import tarfile

# What the chart's scripts call besides Sealane.
SHELL_TOOLS = ("sh", "awk", "cat", "curl", "date", "getent", "grep", "sleep", "stat", "tr")


def layer_of(programs):
    files = {f"usr/bin/{pathlib.Path(program).name}": program for program in programs}
    for program in programs:
        linked = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
        # The image has no ld.so.cache, so the libraries go to a folder that the loader searches by itself.
        files |= {f"usr/lib/{name}": path for name, path in re.findall(r"(\S+) => (/\S+) \(0x", linked)}
        files |= {loader.lstrip("/"): loader for loader in re.findall(r"^\s*(/\S+)", linked, re.MULTILINE)}
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
        for name, path in files.items():
            archive.add(path, name)
    return layer.getvalue()


def write_image(path, tag, programs, entrypoint):
    layer = layer_of(programs)
    config = {"os": "linux", "architecture": subprocess.getoutput("dpkg --print-architecture"),
              "config": {"Env": ["PATH=/usr/bin"], "Entrypoint": entrypoint, "User": "65535"},
              "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}}
    manifest = [{"Config": "config.json", "RepoTags": [tag], "Layers": ["layer.tar"]}]
    with tarfile.open(path, "w") as archive:
        for name, data in (("layer.tar", layer), ("config.json", json.dumps(config).encode()),
                           ("manifest.json", json.dumps(manifest).encode())):
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return path


def write_sealane_image(path, tag, programs):
    return write_image(path, tag, [*programs, *map(shutil.which, SHELL_TOOLS)], ["sealane-broker"])


def write_pause_image(path, tag):
    return write_image(path, tag, [shutil.which("busybox")], ["busybox", "sleep", "2147483647"])
