"""One host of a site: a network namespace and, where a real tool configures it, an overlay of the lab's Debian root.

Like the namespaces, the mounts are held by a file descriptor alone.
"""

import array
import contextlib
import ctypes
import fcntl
import hashlib
import json
import os
import re
import socket
import struct
import subprocess
import time

from namespaces import Namespace

CLONE_NEWNS = 0x20000
MS_RDONLY, MS_REMOUNT, MS_BIND = 1, 32, 4096
SIOCETHTOOL, ETHTOOL_STSO, ETHTOOL_SGSO = 0x8946, 0x1F, 0x24
PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
START_SECONDS = 120
FAULTY_START_SECONDS = 40
PLAIN = re.compile(r"[\w .:/@+=,-]+")
SYSCTLS = ("forwarding", "rp_filter", "promote_secondaries", "accept_redirects", "send_redirects")

# A new namespace takes its settings from this machine; a host starts with the kernel's. Duplicate address detection only takes time.
DEFAULTS = {
    "ipv4/ip_forward": 0,
    **{f"ipv4/conf/{link}/{key}": 0 for link in ("all", "default", "lo") for key in ("rp_filter", "promote_secondaries")},
    **{f"ipv6/conf/{link}/accept_dad": 0 for link in ("all", "default")},
    "bridge/bridge-nf-call-iptables": 0,
    "ipv4/ping_group_range": "0 0",
}

_libc = ctypes.CDLL(None, use_errno=True)
_home = os.open("/proc/self/ns/mnt", os.O_RDONLY)


class Machine:
    """`specification` is a `Machine` of machines.ts; `scratch` an empty folder."""

    def __init__(self, specification, scratch):
        self.specification = specification
        self.name = specification["name"]
        self.net = Namespace()
        self._root = f"{scratch}/root"
        self._mounts = self._ip = self._tool = None
        for key, value in {**DEFAULTS, **specification.get("sysctls", {})}.items():
            self.net.write(key, value)
        if specification.get("tool"):
            self._mount(scratch, specification["tool"])

    def close(self):
        for process in filter(None, (self._ip, self._tool)):
            process.kill()
            process.communicate()
        if self._mounts is not None:
            os.close(self._mounts)
        self.net.close()

    @contextlib.contextmanager
    def inside(self):
        with self.net:
            if self._mounts is None:
                yield
                return
            _call("setns", self._mounts, CLONE_NEWNS)
            try:
                os.chroot(self._root)
                os.chdir("/")
                yield
            finally:
                _call("setns", _home, CLONE_NEWNS)

    def start_tool(self):
        with self.inside(), open("/run/tool.log", "w", encoding="utf-8") as log:
            self._tool = _spawn(["sh", "-c", self.specification["tool"]["start"]], PATH, stdout=log)

    def await_tool(self, may_fail):
        """Until the tool has ended, or systemd-networkd has configured all its links. It does not run on.

        With `may_fail` the host keeps whatever the tool made of faulty files, as after a real boot.
        """
        deadline = time.monotonic() + (FAULTY_START_SECONDS if may_fail else START_SECONDS)
        while self._tool.poll() is None and not self._is_configured() and time.monotonic() < deadline:
            time.sleep(0.03)
        code = self._tool.poll()
        self._tool.kill()
        self._tool.communicate()
        self._tool = None
        if not may_fail and (code or time.monotonic() >= deadline):
            shown = self.run(["sh", "-c", "cat /run/tool.log; ip address; grep -r ADMIN_STATE /run/systemd/netif"])[1]
            raise RuntimeError(f"the cold start of {self.name} failed ({code}): {shown}")

    def run(self, words, text=None):
        """Exit code, output and errors of a program, with the host's own PATH."""
        with self.inside():
            path = f"/opt/busybox:{PATH}" if self.specification.get("hasBusybox") else PATH
            process = _spawn(words, path, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        out, errors = process.communicate(text)
        return process.returncode, out, errors

    def execute(self, command):
        """Runs a line as a shell would; returns why it failed, or None."""
        parts = command.split(" && ")
        if len(parts) > 1 and all(PLAIN.fullmatch(part) for part in parts):
            return next(filter(None, map(self.execute, parts)), None)
        if detected := re.fullmatch(r"ip -6 addr add \S+ dev (\S+)(?!.* nodad)( .*)?", command):
            self.net.write(f"ipv6/conf/{detected[1]}/accept_dad", 1)
            self.net.write(f"ipv6/conf/{detected[1]}/router_solicitation_delay", 0)
        if self.specification.get("hasBusybox"):
            # As the host program does (`addr_del`): busybox sends the prefix length only with a peer.
            command = re.sub(r"^ip addr del ([\d.]+)(/\d+) dev ", r"ip addr del \1 peer \1\2 dev ", command)
        is_plain = PLAIN.fullmatch(command)
        if is_plain and re.match("ip [a-z]", command) and not self.specification.get("hasBusybox"):
            failure = self.ip(command[3:])[1]
            if command.startswith("ip link del") and self._ip is not None:
                # It would remember the indexes of the VLANs that went with the link.
                self._ip.communicate()
                self._ip = None
            return failure
        code, _, errors = self.run(command.split() if is_plain else ["sh", "-c", command])
        return None if code == 0 else errors.strip() or f"exit code {code}"

    def ip(self, line):
        """Output and error of one command of iproute2. One process takes them all: under the full kernel each start costs 50 ms."""
        if self._ip is None:
            with self.inside():
                self._ip = _spawn(["ip", "-force", "-d", "-j", "-batch", "-"], PATH, stdout=subprocess.PIPE)
        # An object that `ip` does not know marks the end of the answer.
        self._ip.stdin.write(f"{line}\nend-of-answer\n")
        self._ip.stdin.flush()
        lines = []
        for printed in self._ip.stdout:
            if "end-of-answer" in printed:
                self._ip.stdout.readline()
                failed = bool(lines) and lines[-1].startswith("Command failed")
                return "".join(lines), ("".join(lines[:-1]).strip() or "failed") if failed else None
            lines.append(printed)
        self._ip.communicate()
        self._ip = None
        return "", "".join(lines).strip() or "ip ended"

    def show(self, line):
        out, error = self.ip(line)
        if error is not None:
            raise RuntimeError(f"{self.name}: ip {line}: {error}")
        return json.loads(out or "[]")

    def state(self):
        links = self.show("address show")
        is_filtering = any(link.get("linkinfo", {}).get("info_data", {}).get("vlan_filtering") for link in links)
        with self.net:
            names = ["all", *(link["ifname"] for link in links)]
            sysctls = {f"{name}.{key}": _read(f"/proc/sys/net/ipv4/conf/{name}/{key}").strip() for name in names for key in SYSCTLS}
        return {
            "links": links,
            "routes": self.show("route show table all"),
            "rules": self.show("rule show"),
            "vlans": json.loads(self.run(["bridge", "-j", "-compressvlans", "vlan", "show"])[1]) if is_filtering else [],
            "sysctls": sysctls,
        }

    def _is_configured(self):
        if not self.specification["tool"]["isDaemon"]:
            return False
        with self.inside():
            indexes = {name: index for index, name in socket.if_nameindex()}
            paths = [f"/run/systemd/netif/links/{indexes.get(name)}" for name in self.specification["tool"]["links"]]
            return all(os.path.exists(path) and "ADMIN_STATE=configured" in _read(path) for path in paths)

    def _mount(self, scratch, tool):
        _call("unshare", CLONE_NEWNS)
        try:
            self._mounts = os.open("/proc/self/ns/mnt", os.O_RDONLY | os.O_CLOEXEC)
            _mount("tmpfs", scratch, "tmpfs")
            for folder in ("upper", "work", "root"):
                os.mkdir(f"{scratch}/{folder}")
            root = self._root
            _mount("overlay", root, "overlay", data=f"lowerdir={':'.join(tool['layers'])},upperdir={scratch}/upper,workdir={scratch}/work")
            _mount("proc", f"{root}/proc", "proc")
            # Of the kernel's settings only those of the network are this host's own.
            for folder in ("proc/sys", "proc/sys/net"):
                _mount(f"{root}/{folder}", f"{root}/{folder}", "", MS_BIND)
            _mount("", f"{root}/proc/sys", "", MS_REMOUNT | MS_BIND | MS_RDONLY)
            with self.net:
                # systemd-networkd waits for udev unless /sys is read-only.
                _mount("sysfs", f"{root}/sys", "sysfs", MS_RDONLY if tool["isDaemon"] else 0)
            _mount("tmpfs", f"{root}/run", "tmpfs", data="mode=755")
            for node in ("null", "zero", "random", "urandom"):
                if not os.path.exists(f"{root}/dev/{node}"):
                    _write(f"{root}/dev/{node}", "")
                _mount(f"/dev/{node}", f"{root}/dev/{node}", "", MS_BIND)
            for folder in ("network", "lock", "systemd/netif"):
                os.makedirs(f"{root}/run/{folder}")
            machine_id = hashlib.sha256(self.name.encode()).hexdigest()[:32]
            for path, text in {"etc/machine-id": f"{machine_id}\n", **tool["files"]}.items():
                _write(f"{root}/{path}", text)
            os.makedirs(f"{root}/opt/busybox")
            os.symlink("/bin/busybox", f"{root}/opt/busybox/ip")
        finally:
            _call("setns", _home, CLONE_NEWNS)


def switch_off_offloads(namespace, link):
    """With TSO or GSO a veth hands on a whole burst as one packet, whatever the MTU of its peer (net/core/dev.c, is_skb_forwardable)."""
    with namespace, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as handle:
        for command in (ETHTOOL_STSO, ETHTOOL_SGSO):
            value = array.array("I", [command, 0])
            fcntl.ioctl(handle, SIOCETHTOOL, struct.pack("16sP16x", link.encode(), value.buffer_info()[0]))


def _spawn(words, path, stdout, stderr=subprocess.STDOUT):
    environment = {"PATH": path, "container": "lab", "SYSTEMD_LOG_TARGET": "console"}
    return subprocess.Popen(words, env=environment, stdin=subprocess.PIPE, stdout=stdout, stderr=stderr, encoding="utf-8")


def _call(name, *arguments):
    if getattr(_libc, name)(*arguments) != 0:
        code = ctypes.get_errno()
        raise OSError(code, f"{name}{arguments}: {os.strerror(code)}")


def _mount(source, target, kind, flags=0, data=""):
    _call("mount", source.encode(), target.encode(), kind.encode(), ctypes.c_ulong(flags), data.encode())


def _read(path):
    handle = os.open(path, os.O_RDONLY)
    try:
        return os.read(handle, 1 << 16).decode()
    finally:
        os.close(handle)


def _write(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
