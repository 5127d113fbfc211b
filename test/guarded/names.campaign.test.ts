import { mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { LabFile } from "#hosts/lab/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { FORMAT_TEXTS, type NodeFormat } from "../everyday/node-formats.js";
import { Operator } from "../everyday/operator.js";
import { Site, type SiteDesign } from "../everyday/site.js";

/** Each client with its last number and its format. `s1` and `a1` are a cluster, and have systemd-resolved. */
const CLIENTS: readonly (readonly [string, number, NodeFormat])[] = [
  ["s1", 11, "netplan"],
  ["a1", 12, "networkd"],
  ["h1", 13, "networkmanager"],
  ["h2", 14, "ifupdown"],
];
const NAMES = CLIENTS.map(([name]) => name);

const DNSMASQ = `no-resolv
bind-interfaces
listen-address=127.0.0.1,10.7.0.1
address=/apps.lan/10.7.0.13 # the proxy
dhcp-range=10.7.0.200,10.7.0.220,255.255.255.0,12h
dhcp-option=option:router,10.7.0.1
`;

const stanza = (link: string, cidr: string): string =>
  `auto ${link}\niface ${link} inet static\n  address ${cidr}\n`;

const FILES = {
  "lab.yaml": `version: 1
name: names
operator: desk
hosts:
  s1: { role: node, os: ubuntu, configuration: [{ netplan: s1/network }, { k3s: s1/config.yaml }] }
  a1: { role: node, os: debian, configuration: [{ networkd: a1/network }, { k3s: a1/config.yaml }] }
  h1: { os: debian, configuration: [{ networkmanager: h1/network }] }
  h2: { os: debian, configuration: [{ ifupdown: h2/network/interfaces }] }
  router: { role: router, os: debian, sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }, configuration: [{ ifupdown: router/interfaces }] }
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
segments:
  lan: { ports: [${["router", ...NAMES].map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}] }
  desks: { ports: [{ host: router, link: eth1 }, { host: desk, link: eth0 }] }
clusters:
  names: { servers: [s1], agents: [a1] }
`,
  "s1/config.yaml": "token: S3cr3t\ncluster-init: true\nnode-ip: 10.7.0.11\n",
  "a1/config.yaml": "token: S3cr3t\nserver: https://10.7.0.11:6443\nnode-ip: 10.7.0.12\n",
  "router/interfaces": `${stanza("eth0", "10.7.0.1/24")}iface eth0 inet6 static\n  address fd00:7::1/64\n${stanza("eth1", "10.9.0.1/24")}`,
  "desk/interfaces": `${stanza("eth0", "10.9.0.90/24")}  gateway 10.9.0.1\n`,
  ...Object.fromEntries(
    CLIENTS.map(([name, number, format]) => {
      const { file, lan } = FORMAT_TEXTS[format];
      return [`${name}/network/${file}`, lan({ number, isLeased: false, isGuest: false })];
    }),
  ),
};

const WANTED = "/etc/systemd/system/multi-user.target.wants";
const RESOLVER = "/lib/systemd/system/systemd-resolved.service";
const plain = (path: string, text: string): LabFile => ({ path, mode: 0o644, text });

const RESOLVED: readonly LabFile[] = [
  { path: `${WANTED}/systemd-resolved.service`, symlink: RESOLVER },
  { path: "/etc/systemd/system/dbus-org.freedesktop.resolve1.service", symlink: RESOLVER },
  { path: "/etc/resolv.conf", symlink: "../run/systemd/resolve/stub-resolv.conf" },
];

const ON_DISK: Readonly<Record<string, readonly LabFile[]>> = {
  s1: RESOLVED,
  a1: RESOLVED,
  h1: [
    plain(
      "/etc/NetworkManager/conf.d/dns.conf",
      "[main]\ndns=default\nrc-manager=file\nsystemd-resolved=false\n",
    ),
  ],
  h2: [plain("/etc/resolv.conf", "search lan\nnameserver 10.7.0.1\n")],
  router: [
    plain("/etc/dnsmasq.conf", DNSMASQ),
    plain("/etc/systemd/system/dnsmasq.service", "[Service]\nType=forking\nExecStart=/usr/sbin/dnsmasq\n"),
  ],
};

const DESIGN: SiteDesign = {
  name: "names",
  source: (folder) => {
    writeFiles(folder, FILES);
    return { file: join(folder, "lab.yaml"), tree: folder };
  },
  filesOf: (host) => ON_DISK[host] ?? [],
  units: { s1: "k3s", a1: "k3s-agent" },
  install: async (site) => {
    await site.on("router", "echo 10.7.0.14 nas.lan >>/etc/hosts && systemctl start dnsmasq");
    for (const host of NAMES) await site.on(host, "echo 10.7.0.12 peer >>/etc/hosts");
  },
  discover: async (site) => {
    const hosts = CLIENTS.map(([, number]) => `root@10.7.0.${number}`).join(" ");
    await site.sh(`pointsman init ${hosts} root@10.9.0.1 --ssh-config "$SSH_CONFIG"`);
  },
};

/**
 * Looks up a record that no cache can have, a name of the router's /etc/hosts and one of the host's own, and pings each answer. dnsmasq
 * is away for a moment when it restarts, so a name is lost only if a second try fails too.
 */
const CLIENT = `works() { try=$((try + 1)); ping -4 -n -q -c 1 -w 2 "$(echo "$1" | sed "s/^any/$try/")" 2>&1; }
while [ $((try)) -lt 100000 ]; do
  for name in any.apps.lan nas.lan peer; do
    began=$(date +%T)
    if works "$name" >/run/first; then echo resolved
    elif sleep 0.5 && works "$name" >/dev/null; then echo "retried $name $began $(head -n 1 /run/first)"
    else echo "lost $name $began $(date +%T) $(head -n 1 /run/first)"; fi
  done
  sleep 0.3
done >>/run/names.log`;

const SETTINGS = `grep -hv '^#' /etc/hosts /etc/resolv.conf /etc/dnsmasq.conf /run/systemd/resolve/resolv.conf 2>/dev/null
networkctl --json=short status eth0 2>/dev/null | grep -o '"runtime"'; ip -4 -br address show eth0 | sed 's/@[^ ]*//'`;

const LOG = join(tmpdir(), "pointsman-names", "names.log");
const site = new Site(DESIGN, LOG);
const operator = new Operator(site);

beforeAll(async () => {
  mkdirSync(join(LOG, ".."), { recursive: true });
  writeFileSync(LOG, "");
  await site.boot();
  for (const host of NAMES) await site.on(host, "getent hosts nas.lan");
  await site.on("s1", "/usr/local/lib/k3s-standin/k3s etcd-snapshot save");
  for (const host of NAMES) await site.feed(host, "cat >/run/client; systemd-run -q sh /run/client", CLIENT);
});
afterAll(() => site.remove());

function readSettings(): Promise<readonly string[]> {
  return Promise.all([...NAMES, "router"].map((host) => site.on(host, SETTINGS)));
}

/** Since the last call. */
async function expectNoLostName(): Promise<void> {
  for (const host of NAMES) {
    const seen = await site.on(host, "sleep 2; sort /run/names.log | uniq -c; : >/run/names.log");
    expect.soft(seen, host).toMatch(/\d{2,} resolved/);
    expect.soft(seen, host).not.toContain("lost");
  }
}

it.each([
  [
    "of all hosts to a new subnet",
    ["hosts: all, renumber: { from: 10.7.0.0/24, to: 10.17.0.0/24 }"],
    /10\.7\.0\./,
  ],
  // With another DNS setting, the network files get a guarded step at the end.
  [
    "of the router to a new address",
    [
      "hosts: all, renumber: { from: 10.7.0.1/32, to: 10.7.0.2/32 }",
      "hosts: [a1, h1], dns: { search: [lan, office] }",
    ],
    /10\.7\.0\.1\b/,
  ],
])("names resolve throughout a move %s, and its rollback", async (_, entries, old) => {
  await site.init();
  const before = await readSettings();
  expect(await operator.plan(entries)).not.toContain("DNS queries from");
  await operator.apply();
  await expectNoLostName();
  const after = (await readSettings()).join("\n");
  expect(after).not.toMatch(old);
  expect(after).not.toContain("runtime");
  await operator.rollBack();
  await expectNoLostName();
  expect(await readSettings()).toEqual(before);
});
