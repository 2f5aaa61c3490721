"""Builds container images from this machine's own programs, so that no test needs a registry."""

import hashlib
import io
import json
import platform
import re
import shutil
import subprocess
import tarfile
from pathlib import Path

ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
USERS = "root:x:0:0::/root:/bin/sh\nserver:x:999:999::/var/lib/server:/bin/sh\n"


class Layer:
    """A tar archive with a merged /usr, as Debian has it."""

    def __init__(self, is_base=True):
        self.bytes = io.BytesIO()
        self.tar = tarfile.open(fileobj=self.bytes, mode="w")
        self.names = set()
        if is_base:
            for name in "bin", "sbin", "lib", "lib64":
                self.entry(f"usr/{name}", tarfile.DIRTYPE)
                self.entry(name, tarfile.SYMTYPE, link=f"usr/{name}")
            self.entry("tmp", tarfile.DIRTYPE, 0o1777)
            self.text("etc/passwd", USERS)
            self.text("etc/group", "root:x:0:\nserver:x:999:\n")

    def entry(self, name, kind, mode=0o755, link="", content=b""):
        info = tarfile.TarInfo(name)
        info.type, info.mode, info.linkname, info.size = kind, mode, link, len(content)
        self.tar.addfile(info, io.BytesIO(content))
        return self

    def text(self, name, text, mode=0o755):
        return self.entry(name, tarfile.REGTYPE, mode, content=text.encode())

    def copy(self, *paths):
        """Copies files and directories of the host, with the libraries that they need."""
        for given in paths:
            path = Path(shutil.which(given, path="/usr/bin:/usr/sbin") or given)
            path = path.parent.resolve() / path.name
            if path in self.names or not path.exists():
                continue
            self.names.add(path)
            self.tar.add(path, str(path)[1:], recursive=False)
            if path.is_symlink():
                self.copy(path.parent / path.readlink())
            elif path.is_dir():
                self.copy(*sorted(path.iterdir()))
            elif path.read_bytes()[:4] == b"\x7fELF":
                listed = subprocess.run(["ldd", path], capture_output=True, text=True).stdout
                self.copy(*re.findall(r"(/\S+) \(0x", listed))
        return self

    def content(self):
        self.tar.close()
        return self.bytes.getvalue()


def save_image(path, layers, architecture=ARCHITECTURE, **config):
    """Writes an archive as `docker save` does."""
    files = {f"{number}.tar": layer.content() for number, layer in enumerate(layers)}
    names = list(files)
    digests = ["sha256:" + hashlib.sha256(content).hexdigest() for content in files.values()]
    files["config.json"] = json.dumps({
        "architecture": architecture, "os": "linux", "config": config,
        "rootfs": {"type": "layers", "diff_ids": digests}}).encode()
    files["manifest.json"] = json.dumps([{"Config": "config.json", "Layers": names}]).encode()
    archive = Layer(is_base=False)
    for name, content in files.items():
        archive.entry(name, tarfile.REGTYPE, content=content)
    Path(path).write_bytes(archive.content())


def busybox():
    layer = Layer().entry("usr/bin/busybox", tarfile.REGTYPE,
                          content=Path("/bin/busybox").read_bytes())
    for name in subprocess.check_output(["/bin/busybox", "--list"], text=True).split():
        if name != "busybox":
            layer.entry(f"usr/bin/{name}", tarfile.SYMTYPE, link="busybox")
    return layer
