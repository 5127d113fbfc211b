import { renderSnapshot } from "#formats/iproute2/index.js";
import { open as openFleet } from "../rule-files/fleets.js";
import { writeSite } from "./written-site.js";

type Files = Readonly<Record<string, string>>;

const FLEET = `version: 1
name: t
hosts:
  gw: { role: router, os: debian, configuration: [{ ifupdown: gw/etc/network/interfaces }, { dnsmasq: gw/etc/dnsmasq.conf }] }
  app: { os: debian, configuration: [{ networkd: app/etc/systemd/network }] }
  web: { os: debian, configuration: [{ networkmanager: web/etc/NetworkManager/system-connections }] }
  desk: { os: debian, configuration: [{ ifupdown: desk/etc/network/interfaces }] }
  vpn: { role: router, device: { links: { lan: [10.0.0.2/24], wan: [] }, routes: { default: 10.0.0.1, 10.90.0.0/16: wan } } }
  isp: { role: router, device: { links: { lan: [81.2.69.9/29, "2a02:1::9/64"], up: [] }, routes: { default: up, "::/0": up } } }
segments:
  lan: { ports: [{ host: gw, link: eth0 }, { host: app, link: eth0 }, { host: web, link: eth0 }, { host: desk, link: eth0 }, { host: vpn, link: lan }] }
  wan: { ports: [{ host: gw, link: eth1 }, { host: isp, link: lan }] }
`;

export const [GW, DNSMASQ, RULES] = [
  "gw/etc/network/interfaces",
  "gw/etc/dnsmasq.conf",
  "gw/etc/nftables.conf",
];
export const APP = "app/etc/systemd/network/10-lan.network";
export const WEB = "web/etc/NetworkManager/system-connections/lan.nmconnection";
const DESK = "desk/etc/network/interfaces";
export const PREFIX = "iface eth0 inet6 static\n  address 2a02:7700:0:1::1/64\n";
const NAT =
  'table ip nat {\n chain post {\n  type nat hook postrouting priority 100;\n  oifname "eth1" ip saddr 10.0.0.0/24 masquerade\n }\n chain pre {\n  type nat hook prerouting priority -100;\n  iifname "eth1" tcp dport 443 dnat to 10.0.0.9\n }\n}\n';

export const NOW: Files = {
  [GW]: `auto eth0 eth1\niface eth0 inet static\n  address 10.0.0.1/24\n${PREFIX}iface eth1 inet static\n  address 81.2.69.10/29\n  gateway 81.2.69.9\niface eth1 inet6 static\n  address 2a02:1::10/64\n  gateway 2a02:1::9\n`,
  "gw/etc/sysctl.d/50.conf": "net.ipv4.ip_forward=1\nnet.ipv6.conf.all.forwarding=1\n",
  [DNSMASQ]:
    "interface=eth0\ndomain=lan\ndhcp-range=10.0.0.100,10.0.0.150,12h\ndhcp-range=::,constructor:eth0,ra-stateless\nhost-record=nas.lan,10.0.0.20\nhost-record=old.lan,10.0.0.21\n",
  [RULES]: NAT,
  [APP]: "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.7/24\nGateway=10.0.0.1\nDNS=10.0.0.1\nDomains=lan\n",
  "app/etc/fstab": "nas:/tank /mnt nfs4 defaults 0 0\n",
  [WEB]:
    "[connection]\nid=lan\nuuid=3d5e7c10-62b4-4a9f-8c17-5b0e9a4d21f3\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.0.0.9/24,10.0.0.1\n[ipv6]\nmethod=auto\naddr-gen-mode=stable-privacy\n",
  [DESK]: "auto eth0\niface eth0 inet dhcp\n",
};

const UFW = `*filter
:INPUT DROP [0:0]
:FORWARD DROP [0:0]
:OUTPUT ACCEPT [0:0]
:ufw-user-input - [0:0]
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p icmp -j ACCEPT
-A INPUT -j ufw-user-input
-A ufw-user-input -p tcp -m tcp --dport 22 -m comment --comment "\\'dapp_OpenSSH\\'" -j ACCEPT
-A ufw-user-input -s 10.0.0.0/24 -p tcp -m tcp --dport 5432 -j ACCEPT
-A ufw-user-input -p tcp -m tcp --dport 8081 -j ACCEPT
COMMIT
`;

export const tcp = (number: number) => ({ protocol: "tcp", number });
export const traffic = (connections: readonly object[], ...ports: readonly number[]): string =>
  JSON.stringify({ connections, listeners: ports.map((number) => ({ address: null, port: tcp(number) })) });

/** The hosts as they run: `desk` has its lease, `gw` its rules, and `app` has ufw and a client of its database. */
function snapshotOf({ start = {}, live = {}, booted = {}, prefixlen = 64 }: Variant): Files {
  const fleet = FLEET.replace("gw/etc/network/interfaces }", `$&, { netfilter: ${RULES} }`);
  const leased = "auto eth0\niface eth0 inet static\n  address 10.0.0.101/24\n  gateway 10.0.0.1\n";
  const { snapshot } = openFleet({
    "pointsman.yaml": fleet,
    ...NOW,
    ...start,
    ...booted,
    [DESK]: leased,
  }).network;
  const state = Object.fromEntries(
    [...renderSnapshot(snapshot)].filter(([path]) => /^hosts\/(?!isp|vpn)/.test(path)),
  );
  const add = (path: string, change: (rows: Record<string, unknown>[]) => unknown): Files => ({
    [path]: JSON.stringify(change(JSON.parse(state[path] ?? ""))),
  });
  const learnt = {
    family: "inet6",
    local: "2a02:7700:0:1:9c3e:51d0:7a42:e6b1",
    prefixlen,
    scope: "global",
    dynamic: true,
    valid_life_time: 86399,
    preferred_life_time: 14399,
  };
  const router = /fe80::[\da-f:]+/.exec(state["hosts/gw/addr.json"] ?? "")?.[0];
  const client = { direction: "in", client: "10.0.0.9", server: "10.0.0.7", port: tcp(5432) };
  const all = {
    ...state,
    ...add("hosts/web/addr.json", (links) =>
      links.map((link) =>
        link["ifname"] === "eth0" ? { ...link, addr_info: [link["addr_info"], learnt].flat() } : link,
      ),
    ),
    ...add("hosts/web/route.json", (routes) => [
      ...routes,
      {
        type: "local",
        dst: learnt.local,
        dev: "eth0",
        table: "local",
        protocol: "kernel",
        metric: 0,
        flags: [],
      },
      { dst: "2a02:7700:0:1::/64", dev: "eth0", protocol: "ra", metric: 100, flags: [], pref: "medium" },
      {
        dst: "default",
        gateway: router,
        dev: "eth0",
        protocol: "ra",
        metric: 100,
        flags: [],
        pref: "medium",
      },
    ]),
    "hosts/app/iptables-nft.txt": UFW,
    "hosts/app/traffic.json": traffic([client], 22, 5432),
    "hosts/web/traffic.json": traffic([], 22, 443),
    "hosts/gw/traffic.json": traffic([], 22),
    "hosts/desk/traffic.json": traffic([], 22),
    "wiring.json": '{"segments": {}}',
    ...live,
  };
  return Object.fromEntries(Object.entries(all).map(([path, text]) => [`live/${path}`, text]));
}

/** A direct edit, an entry of a change file, or such an entry with the text of the file `new` that it copies. */
export type Edit = Files | string | readonly [entry: string, copied: string];

/** How a site differs from the usual one. */
export interface Variant {
  /** Other config files, and those of which the hosts have the effect although the config directory lacks them. */
  readonly start?: Files;
  readonly booted?: Files;
  /** Other files of the snapshot. */
  readonly live?: Files;
  /** The file of which the config directory has no copy. */
  readonly without?: string;
  /** That of the address that `web` has learnt. 128 is a lease of DHCPv6. */
  readonly prefixlen?: number;
  readonly options?: string;
}

/** Plans an edit of a site whose router serves DHCP, advertisements and DNS. A change file that copies dnsmasq's file finds it unlisted. */
export async function plan(edit: Edit, variant: Variant = {}) {
  const { options = "--snapshot live" } = variant;
  const isListed = !Array.isArray(edit);
  const [entry, text = ""] = typeof edit === "string" ? [edit] : Array.isArray(edit) ? edit : [];
  const under = (folder: string, files: object) =>
    Object.entries({ ...NOW, ...variant.start, ...files }).flatMap(([path, text]) =>
      variant.without === path ? [] : [[`${folder}/${path}`, text]],
    );
  const { run } = writeSite({
    "pointsman.yaml": isListed ? FLEET : FLEET.replace(`, { dnsmasq: ${DNSMASQ} }`, ""),
    "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
    new: text,
    ...snapshotOf(variant),
    ...Object.fromEntries([
      ...under("now", {}),
      ...under("next", entry === undefined ? (edit as Files) : {}),
    ]),
  });
  const target = entry === undefined ? "--to next --guarded" : "--change change.yaml";
  const line = `plan --fleet pointsman.yaml --from now ${target} ${options}`.trim();
  const { code, stdout, stderr } = await run(line);
  const said = (stdout + stderr).replace(/^Phases? \d[\s\S]*/m, "").replace(/\s+/g, " ");
  return { code, text: said, run };
}

export const edited = (path: string, from: string, to: string): Files => ({
  [path]: (NOW[path] ?? "").replace(from, to),
});
export const added = (path: string, lines: string): Files => ({ [path]: `${NOW[path]}${lines}\n` });
export const command = (host: string, line: string): string =>
  `hosts: ${host}, activate: "${line}", undo: "true"`;
export const copied = (files: Files): Edit => [
  "hosts: gw, files: [{ from: new, to: /etc/dnsmasq.conf }], activate: systemctl restart dnsmasq",
  files[DNSMASQ] ?? "",
];
export const firewall = (host: string, hook: string, rule: string): Edit => [
  `hosts: ${host}, files: [{ from: new, to: /etc/nftables.conf }]`,
  `${host === "gw" ? NAT : ""}table inet filter {\n chain c {\n  type filter hook ${hook} priority 0;\n  ${rule}\n }\n}\n`,
];
export const ufwOn = (...rules: readonly string[]): string =>
  command(
    "gw",
    [...rules, "allow OpenSSH", "default allow routed", "--force enable"]
      .map((each) => `ufw ${each}`)
      .join(" && "),
  );
