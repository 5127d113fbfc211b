import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { scanInTree } from "#edit/pins/index.js";
import type { Scan, ScannedPlace } from "#formats/pins/index.js";
import { eth0, planSite } from "../../../../test/builders/loss-site.js";
import { PINNING_FILES, SECRET } from "../../../../test/builders/pinning-files.js";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { parsePins } from "./parse-pins.js";
import { CLUSTER_PINS_SCRIPT, HOST_PINS_SCRIPT } from "./script.js";

const TEXTS = Object.fromEntries(Object.entries(PINNING_FILES).map(([path, [text]]) => [path, text]));
const NAMED = Object.fromEntries(Object.entries(PINNING_FILES).map(([path, [, ...named]]) => [path, named]));
const NOBODY = 65_534;

let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "pins-"));
  chmodSync(root, 0o755);
  mkdirSync(join(root, "bin"));
  writeFiles(root, { "proc/mounts": "" });
});

afterEach(() => {
  spawnSync("chmod", ["-R", "u+rwX", root]);
  rmSync(root, { recursive: true });
});

function told(found: readonly ScannedPlace[]): Record<string, readonly string[]> {
  return Object.fromEntries(
    found.map(({ place, lines }) => [
      place,
      lines.map(({ line = "-", kind, key = "-", addresses }) => [line, kind, key, ...addresses].join(" ")),
    ]),
  );
}

it("A config directory is scanned like a host", () => {
  expect(told(scanInTree(null, Object.keys(TEXTS), (path) => TEXTS[path] ?? null))).toEqual(NAMED);
});

describe.each([
  { shell: ["/bin/dash"], awk: "/usr/bin/awk" },
  { shell: ["/bin/busybox", "sh"], awk: "/bin/busybox" },
])("The host scan with $shell.0", ({ shell: [shell = "", ...words], awk }) => {
  /** The host has awk and the tools that `before` defines. The script does not run as root. */
  function scan(before = "ss() { :; }", script = HOST_PINS_SCRIPT): Scan & { readonly printed: string } {
    symlinkSync(awk, join(root, "bin/awk"));
    spawnSync("chmod", ["a+rX", join(root, "bin")]);
    const { stdout, stderr } = spawnSync(shell, [...words, "-c", `${before}\n${script}`, "sh", root], {
      env: { PATH: join(root, "bin"), LC_ALL: "C" },
      encoding: "utf8",
      ...(process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {}),
    });
    const parsed = parsePins(stdout);
    if (parsed === null || stderr !== "") throw new Error(stdout + stderr);
    return { ...parsed, printed: stdout };
  }

  function put(files: Readonly<Record<string, string>>): void {
    writeFiles(root, files);
    spawnSync("chmod", ["-R", "a+rX", root]);
  }

  it("finds whole addresses with their line and key, none in comments, and prints no secret", () => {
    put(TEXTS);
    const { found, unread, printed } = scan();
    expect(told(found)).toEqual(NAMED);
    expect(unread).toEqual([]);
    expect(printed).not.toContain(SECRET);
  });

  it("finds IPv6 addresses, networks, ranges and sockets, but no MAC addresses or times", () => {
    const words = ["FD00::1", "2001:db8::/112", "fd00::10-fd00::20", "2001:db8:0:0:0:0:0:1"];
    const text = `${words.join(" ")}\nfe80::1 ::1 52:54:00:12:34:56 2026:10:11:12 2026:\nhttps://[fd00::2]:80 10.0.0.1\n`;
    const named = { "/etc/hosts": [`1 hosts - ${words.join(" ")}`, "3 hosts - fd00::2 10.0.0.1"] };
    put({ "etc/hosts": text });
    expect(told(scanInTree(null, ["/etc/hosts"], () => text))).toEqual(named);
    expect(told(scan("ss() { echo 'tcp LISTEN 0 9 [fd00::1]:53 [::]:*'; }").found)).toEqual({
      ...named,
      "tcp port 53": ["- socket - fd00::1"],
    });
  });

  it("finds interfaces as a scan of the config directory does, and each file once", () => {
    const texts: Record<string, string> = {
      "/etc/nftables.conf":
        'iifname { "lan", "bond0.30" } # eth9\noifname "enx*"\nchain lan\n-i veth0 eth0x\n',
      "/etc/default/kubelet": `A=--iface=enx00aa B=${SECRET}\nethtool -K eth0 gro off\ninterfaces=lo\n`,
    };
    put({ ...texts, "proc/net/dev": "Inter-| Receive\n    lo: 1 2\n   lan: 1 2\nenx00aa: 1 2\n" });
    const linksOf = (found: readonly ScannedPlace[]) =>
      found.flatMap(({ lines }) => lines.map(({ kind, links }) => `${kind} ${links}`)).sort();
    const named = ["cluster-config enx00aa", "firewall enx*", "firewall lan,bond0.30"];
    const ss = "ss() { echo 'udp UNCONN 0 0 0.0.0.0%lan:67 *:*'; echo 'udp UNCONN 0 0 0.0.0.0%lan:68 *:*'; }";
    expect(linksOf(scan(ss).found)).toEqual([...named, "socket lan"]);
    expect(
      linksOf(scanInTree(null, Object.keys(texts), (path) => texts[path] ?? null, ["lan", "enx00aa"])),
    ).toEqual(named);
  });

  it("finds the VLANs and MTU of a Proxmox guest and the ports of servers as a scan of the config directory does", () => {
    const texts: Record<string, string> = {
      "/etc/pve/qemu-server/101.conf":
        "net0: bridge=vmbr0,tag=30\nnet1: bridge=vmbr1,trunks=4;6-8,mtu=1\nnet2: bridge=vmbr2,mtu=9000\n",
      "/etc/haproxy/haproxy.cfg": "server a 10.0.0.5:8080\nserver b [fd00::5]:443\nserver c 10.0.0.6:70000\n",
    };
    put(texts);
    for (const found of [
      scan().found,
      scanInTree(null, Object.keys(texts), (path) => texts[path] ?? null, []),
    ])
      expect(found.flatMap(({ lines }) => lines.map(({ vlans, mtu, port }) => vlans ?? mtu ?? port))).toEqual(
        ["30", "4;6-8", 9000, 8080, 443, undefined],
      );
  });

  it("reports unreadable files and directories, and reads the rest", () => {
    put({ "etc/hosts": "10.0.0.1 n1\n", "etc/exports": "/srv 10.0.0.1\n", "etc/kea/kea-dhcp4.conf": "" });
    chmodSync(join(root, "etc/exports"), 0);
    chmodSync(join(root, "etc/kea"), 0);
    const { found, unread } = scan();
    expect(told(found)).toEqual({ "/etc/hosts": ["1 hosts - 10.0.0.1"] });
    expect(unread).toEqual([
      { place: "/etc/kea", why: "denied" },
      { place: "/etc/exports", why: "denied" },
    ]);
  });

  it("follows the files and directories that dnsmasq names, each with its kind", () => {
    put({
      "etc/dnsmasq.conf": `conf-file=/srv/more\n#addn-hosts=/srv/old\nresolv-file=/srv/old\naddn-hosts=/etc/hosts
conf-dir=/srv/a,.bak\nconf-dir=/srv/b/,*.on\naddn-hosts=/srv/${SECRET}\naddn-hosts=\nconf-file=/dev/null\n`,
      "srv/more": `conf-file=/srv/more\nconf-file=/etc/dnsmasq.conf\naddn-hosts = "/srv/lan names" # ours
hostsdir=/srv/names/\ndhcp-hostsfile=/srv/hosts\nserver=10.0.0.1\n`,
      "srv/lan names": `10.0.0.2 ${SECRET}#10.0.0.99\nconf-file=/srv/old\n`,
      "srv/names/n": "10.0.0.3 n3\n",
      "srv/hosts": "aa:bb:cc:00:00:01,10.0.0.4,n4\n",
      "srv/a/x": "address=/x/10.0.0.5\n",
      "srv/b/x.on": "address=/x/10.0.0.6\n",
      "etc/hosts": "10.0.0.7 n7\n",
      ...Object.fromEntries(
        ["old", "names/n~", "names/.n", "names/#n#", "names/deep/n", "a/x.bak", "b/x.off"].map((path) => [
          `srv/${path}`,
          "10.0.0.99\n",
        ]),
      ),
    });
    spawnSync("mkfifo", ["-m", "666", join(root, "srv/names/pipe")]);
    const { found, unread, printed } = scan();
    expect(told(found)).toEqual({
      "/srv/more": ["6 resolver server 10.0.0.1"],
      "/srv/lan names": ["1 dns - 10.0.0.2"],
      "/srv/names/n": ["1 dns - 10.0.0.3"],
      "/srv/hosts": ["1 dhcp dhcp-host 10.0.0.4"],
      "/srv/a/x": ["1 dns address 10.0.0.5"],
      "/srv/b/x.on": ["1 dns address 10.0.0.6"],
      "/etc/hosts": ["1 hosts - 10.0.0.7"],
    });
    expect(unread).toEqual([]);
    expect(printed).not.toContain(SECRET);
  });

  it("follows includes and zone files, but not BIND's log or the words of another program", () => {
    put({
      "etc/unbound/unbound.conf": 'server:\n  include: "/srv/u/*.conf"\n',
      "srv/u/a.conf": 'local-data: "n1. A 10.0.0.1"\n',
      "etc/nginx/nginx.conf": "http { include /srv/site; }\n",
      "srv/site": "listen 10.0.0.2:80;\n",
      "etc/keepalived/keepalived.conf": "include /srv/vrrp\n",
      "srv/vrrp": "unicast_src_ip 10.0.0.3\n",
      "etc/dhcp/dhcpd.conf": 'include "/srv/fixed";\n',
      "srv/fixed": "host a { fixed-address 10.0.0.4; }\n",
      "etc/named.conf": 'include "/srv/zones";\n',
      "srv/zones": 'logging { channel q {\n file "/srv/log"; }; };\nzone "lan" {\n file "/srv/lan"; };\n',
      "srv/lan": "n5 A 10.0.0.5 ; 10.0.0.99\n",
      "etc/crontab": "include /srv/log\n",
      "srv/log": "client 10.0.0.99\n",
    });
    expect(told(scan().found)).toEqual({
      "/srv/u/a.conf": ["1 dns local-data 10.0.0.1"],
      "/srv/site": ["1 socket listen 10.0.0.2"],
      "/srv/vrrp": ["1 keepalived unicast_src_ip 10.0.0.3"],
      "/srv/fixed": ["1 dhcp fixed-address 10.0.0.4"],
      "/srv/lan": ["1 dns - 10.0.0.5"],
    });
  });

  it("looks for a relative path where its program does, and nowhere else", () => {
    put({
      "etc/dnsmasq.conf": "addn-hosts=srv/names\n",
      "srv/names": "10.0.0.1 n1\n",
      "etc/nginx/sites-enabled/a": "server { include ./snippets/a; include none/*.conf; }\n",
      "etc/nginx/snippets/a": "listen 10.0.0.2:80;\n",
      "etc/keepalived/conf.d/a.conf": "include vrrp\n",
      "etc/keepalived/conf.d/vrrp": "unicast_src_ip 10.0.0.3\n",
      "etc/unbound/unbound.conf": 'server:\n  directory: ""\n  include: "records"\n',
      "etc/unbound/records": 'local-data: "n4. A 10.0.0.4"\n',
      "etc/bind/named.conf.local": 'zone "lan" { file "lan"; };\n',
      "etc/bind/named.conf.options": 'options { directory "/var/cache/bind"; };\n',
      "var/cache/bind/lan": "n5 A 10.0.0.5\n",
      ...Object.fromEntries(
        ["lan", "etc/bind/lan", "etc/keepalived/vrrp", "etc/nginx/sites-enabled/snippets/a"].map((path) => [
          path,
          "10.0.0.99\n",
        ]),
      ),
    });
    const { found, unread } = scan();
    expect(told(found)).toEqual({
      "/srv/names": ["1 dns - 10.0.0.1"],
      "/etc/nginx/snippets/a": ["1 socket listen 10.0.0.2"],
      "/etc/keepalived/conf.d/vrrp": ["1 keepalived unicast_src_ip 10.0.0.3"],
      "/etc/unbound/records": ["1 dns local-data 10.0.0.4"],
      "/var/cache/bind/lan": ["1 dns - 10.0.0.5"],
    });
    expect(unread).toEqual([]);
  });

  it("reports a relative path that leads to no file, but not an absolute one", () => {
    put({ "etc/dhcp/dhcpd.conf": 'include "fixed";\ninclude "/srv/gone";\n' });
    expect(scan().unread).toEqual([{ place: "/fixed", why: "failed" }]);
  });

  it("takes a named path literally, and reports one that it cannot read", () => {
    const odd = "/srv/$(echo a) `echo b` $root";
    put({
      "etc/dnsmasq.conf": `addn-hosts=${odd}\naddn-hosts=/srv/shut\nhostsdir=/srv/dir\nhostsdir=/srv/none\n`,
      [odd]: "10.0.0.1 n1\n",
      "srv/shut": "",
      "srv/dir/n": "",
    });
    for (const path of ["srv/shut", "srv/dir"]) chmodSync(join(root, path), 0);
    const { found, unread } = scan();
    expect(told(found)).toEqual({ [odd]: ["1 dns - 10.0.0.1"] });
    expect(unread).toEqual(["/srv/dir", "/srv/shut"].map((place) => ({ place, why: "denied" })));
  });

  it.each([
    [500, []],
    [502, [{ place: "/srv/1500", why: "large" }]],
  ])("reads 500 of %i named files, and leaves unread %j", (length, left) => {
    const files = Array.from({ length }, (_, index) => [`srv/${1000 + index}`, "10.0.0.1 n1\n"]);
    put({ "etc/dnsmasq.conf": "hostsdir=/srv\n", ...Object.fromEntries(files) });
    const { found, unread } = scan();
    expect([found.length, unread]).toEqual([500, left]);
  });

  it.each([
    ["addn-hosts", "10.0.0.11 a.lan", true],
    ["addn-hosts", "10.0.0.12 b.lan", false],
    ["dhcp-hostsfile", "aa:bb:cc:00:00:01,10.0.0.11", false],
  ])(
    "gives `plan` the file of `%s`: with `%s`, it objects when 10.0.0.11 moves: %s",
    (key, line, objects) => {
      put({ "etc/dnsmasq.conf": `${key}=/srv/lan\n`, "srv/lan": `${line}\n` });
      const result = planSite(eth0(), eth0("", "10.0.0.61/24"), { scanned: scan().found, accepted: [] });
      expect([result.file === null, JSON.stringify(result.objections).includes("/srv/lan")]).toEqual([
        objects,
        objects,
      ]);
    },
  );

  it("stops in a file that is too long, and says so", () => {
    put({ "etc/hosts": `10.0.0.1 n1\n${`#${"x".repeat(2 ** 16)}\n`.repeat(65)}10.0.0.2 n2\n` });
    const { found, unread } = scan();
    expect(told(found)).toEqual({ "/etc/hosts": ["1 hosts - 10.0.0.1"] });
    expect(unread).toEqual([{ place: "/etc/hosts", why: "large" }]);
  });

  it("gives a mount the port of its file system, unless it has another", () => {
    const mounts = `10.0.0.5:/a /a nfs4 rw,proto=tcp,port=0,addr=10.0.0.5 0 0
//10.0.0.6/b /b cifs rw,password=${SECRET},addr=10.0.0.6 0 0
10.0.0.7:/c /c nfs rw,mountproto=udp,mountport=892,addr=10.0.0.7 0 0
10.0.0.8:/d /d nfs rw,port=2050,addr=10.0.0.8 0 0
10.0.0.9:/e /e fuse.glusterfs rw 0 0
`;
    put({ "proc/mounts": mounts, "etc/fstab": mounts });
    const portsIn = (found: readonly ScannedPlace[]) =>
      found.flatMap(({ lines }) => lines.map(({ port }) => port));
    const ports = [2049, 445, 2049, undefined, undefined];
    expect(portsIn(scan().found)).toEqual([...ports, ...ports]);
    expect(portsIn(scanInTree(null, ["etc/fstab"], () => mounts))).toEqual(ports);
  });

  it("finds the servers of mounts, also of those that were mounted by name", () => {
    put({
      "proc/mounts": `/dev/sda1 / ext4 rw 0 0
nas:/srv /mnt/a nfs4 rw,clientaddr=10.0.0.1,addr=10.0.0.5 0 0
10.0.0.1:6789,10.0.0.2:6789:/ /mnt/b ceph rw,secret=${SECRET} 0 0
`,
    });
    expect(told(scan().found)).toEqual({
      "mount /mnt/a": ["- storage - 10.0.0.5"],
      "mount /mnt/b": ["- storage - 10.0.0.1 10.0.0.2"],
    });
  });

  it.each([
    {
      tool: "ss",
      printed: `Netid State Recv-Q Send-Q Local Address:Port Peer Address:Port Process
udp UNCONN 0 0 10.0.0.1%eth0:68 0.0.0.0:*
udp UNCONN 0 0 10.0.0.1%eth0:53 0.0.0.0:*
tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=1,fd=3))
tcp LISTEN 0 128 [::ffff:10.0.0.1]:5432 *:* users:(("postgres",pid=2,fd=3))`,
    },
    {
      tool: "netstat",
      printed: `Proto Recv-Q Send-Q Local Address Foreign Address State PID/Program name
tcp 0 0 127.0.0.1:25 0.0.0.0:* LISTEN 1/exim
tcp 0 0 10.0.0.1:5432 0.0.0.0:* LISTEN 2/postgres
udp 0 0 10.0.0.1:53 0.0.0.0:* -`,
    },
  ])("finds sockets that are bound to one address with $tool", ({ tool, printed }) => {
    put({});
    expect(told(scan(`ss() { return 127; }; ${tool}() { echo '${printed}'; }`).found)).toEqual({
      "tcp port 5432": ["- socket postgres 10.0.0.1"],
      "udp port 53": ["- socket - 10.0.0.1"],
    });
  });

  it("finds them without their programs if netstat has no `-p`", () => {
    const netstat = "netstat() { [ $1 = -tuln ] && echo 'tcp 0 0 10.0.0.1:80 0.0.0.0:* LISTEN'; }";
    expect(told(scan(`ss() { return 127; }; ${netstat}`).found)).toEqual({
      "tcp port 80": ["- socket - 10.0.0.1"],
    });
  });

  it("names an object whose kind has a digit, and not the one before it", () => {
    const objects = "\\001IPAddressPool m/a\\nx: y\\n\\001L2Advertisement m/b\\nx: 10.0.0.1\\n";
    const kubectl = `kubectl() { case $* in *api-resources*) echo services ;; *'get services'*) printf '${objects}' ;; esac; }`;
    const { found } = scan(`grep() { return 1; }; sed() { :; }; ${kubectl}`, CLUSTER_PINS_SCRIPT);
    expect(found.map(({ place }) => place)).toEqual(["L2Advertisement m/b"]);
  });

  it("says that it has no answer from Kubernetes", () => {
    expect(scan("kubectl() { return 1; }", CLUSTER_PINS_SCRIPT).unread).toEqual([
      { place: "Kubernetes", why: "failed" },
    ]);
  });
});
