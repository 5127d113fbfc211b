import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { Failure } from "#model/index.js";
import { edit } from "#workspace/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { followHint, type Keys } from "./follow-hint.js";

/** The site of which the examples in hints speak. */
const folder = mkdtempSync(join(tmpdir(), "hints-"));
const NODES = [1, 2];
writeFiles(folder, {
  "pointsman.yaml": JSON.stringify({
    version: 1,
    name: "home",
    hosts: {
      ...Object.fromEntries(
        NODES.map((n) => [
          `n${n}`,
          { role: "node", configuration: [{ netplan: `n${n}/lan.yaml` }, { k3s: `n${n}/config.yaml` }] },
        ]),
      ),
      gw: { role: "router", device: { links: { lan: ["10.0.0.1/24", "10.0.0.254/24"] } } },
    },
    segments: {
      lan: { ports: [...NODES.map((n) => ({ host: `n${n}`, link: "eth0" })), { host: "gw", link: "lan" }] },
    },
    clusters: { home: { servers: ["n1", "n2"] } },
  }),
  "site.nft": "table inet site {}\n",
  ...Object.fromEntries(
    NODES.flatMap((n) => [
      [`n${n}/config.yaml`, `node-ip: 10.0.0.1${n}\n`],
      [
        `n${n}/lan.yaml`,
        `network:\n  version: 2\n  ethernets:\n    eno1: {}\n    eno2: {}\n    eth0:\n      addresses: [10.0.0.1${n}/24, "fd00::1${n}/64"]\n      routes: [{ to: default, via: 10.0.0.1 }]\n`,
      ],
    ]),
  ),
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** What people who know netplan, nmstate, Ansible or `ip` write at first. */
const GUESSES = `
addresses: 10.30.0.0/24
addresses: [10.30.0.0/24]
addresses: { add: [10.30.0.50] }
address: 10.0.0.50/24
ip: 10.0.0.50
ip: 10.0.0.50, netmask: 255.255.255.0
address: "fd00:1::/64"
address: "fd00:1::5/64"
address: 10.30.0.0/24, link: eth0
vlan: 30, addresses: 10.30.0.0/24
vlan: 30, addresses: 10.30.0.5/24
vlan: 30, subnet: 10.30.0.0/24
vlan: 30, cidr: 10.30.0.0/24
vlan: 30, prefix: 10.30.0.0/24
vlan: 30, network: 10.30.0.5/24
vlan: 30, network: 10.30.0.0
vlan: 5000
vlan: [10, 20]
vlan: { id: 30, network: 10.30.0.0/24 }
vlans: [30]
move: true
ipv6: true
ipv6: false
ipv6: "fd00:1::/64"
ipv6: "fd00:1::5/64"
ipv6: { enabled: true }
ipv6: "fd00:1::5"
ipv6: ["fd00:1::5/64", "fd00:1::6/64"]
ipv6: { address: "fd00:1::5/64" }
firewall: { allow: [22] }
ufw: enable
network: 10.30.0.0/24
network: 10.0.0.0/16
subnet: 10.1.0.0/24
subnet: 10.1.0.0/16
prefix: 10.0.0.0/16
prefix: wide
prefix: 200
netmask: 255.0.255.0
renumber: 10.1.0.0/24
renumber: 10.1.0.0/16
renumber: 10.0.0.50
renumber: [10.0.0.0/24, 10.1.0.0/24]
renumber: { old: 10.0.0.0/24, new: 10.1.0.0/24 }
renumber: { from: 10.0.0.0/24 }
renumber: { to: 10.1.0.0/24 }
from: 10.0.0.0/24, to: 10.1.0.0/24
gateway: 10.0.0.254/24
gateway: [10.0.0.254, 10.0.0.1]
gateway: { from: 10.0.0.1, to: 10.0.0.254 }
gateway: router
gateway: "fe80::1%eth0"
gateway: 10.0.0.254, gw: 10.0.0.1
gateway6: 10.0.0.254
gatway: 10.0.0.254
router: 10.0.0.254
old_gateway: 10.0.0.1, gateway: 10.0.0.254
to: default, via: 10.0.0.254
to: 10.20.0.0/16, via: 10.0.0.254
to: 10.20.0.0/16
destination: 10.20.0.0/16, gateway: 10.0.0.254
routes: 10.20.0.0/16
routes: [10.20.0.0/16], gateway: 10.0.0.254
routes: [10.20.0.0/16], via: 10.0.0.254
routes: [default via 10.0.0.254 metric 50]
routes: { add: [{ to: 10.20.0.0/16, via: 10.0.0.1, state: absent }] }
routes: 5
add: 10.20.0.0/16 via 10.0.0.1
add: 10.0.0.50/24
add: 10.30.0.0/24
add_route: 10.20.0.0/16
remove: 10.20.0.0/16
metric: 100
mtu: jumbo
mtu: 10
dns: true
dns: { servers: 10.0.0.53/24 }
dns: {}
dhcp: maybe
sysctls: net.ipv4.ip_forward
ip_forward: 1
bond: bond0
bond: [eno1, eno2]
bond: { ports: [eno1, eno2] }
slaves: [eno1, eno2]
bridge: true
bridge_ports: eno1
stp: true
eth0: { mtu: 9000 }
ipv4: { gateway: 10.0.0.254 }
network: { ethernets: { eth0: { mtu: 9000 } } }
files: site.nft
vip: 10.0.0.100
flannelBackend: host-gw
cluster: home, mtu: 9000
role: node, mtu: 9000
become: true, mtu: 9000
state: present, mtu: 9000
link: eth0, within: 10.0.0.11/24, mtu: 9000
`
  .trim()
  .split("\n");

/** The first input error of an entry, and the key on its line; null if the entry is understood. */
function findMistake(entry: Keys): (Failure & { readonly key: string | undefined }) | null {
  const lines = Object.entries(entry).map(([key, value]) => `    ${key}: ${JSON.stringify(value)}\n`);
  const text = `version: 1\nchanges:\n  -\n${lines.join("")}`;
  const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), nix: "never" } as const;
  const edited = edit({ from, change: join(folder, "change.yaml"), text });
  if (edited.ok) return null;
  const line = Number(/:(\d+):\d+$/.exec(edited.error.where ?? "")?.[1]);
  return { ...edited.error, key: Object.keys(entry)[line - 4] };
}

/** The ways out of an entry's error that end in another. If the operator has filled in a value, one more hint may lead on. */
function findDeadEnds(entry: Keys, mayLeadOn = true): readonly string[] {
  const mistake = findMistake(entry);
  if (mistake === null) return [];
  const told = `${JSON.stringify(entry)}: ${mistake.message} ${mistake.hint}`;
  const ways = followHint(mistake.hint, entry, mistake.key);
  if (ways.length === 0) return [told];
  return ways.flatMap(({ keys, isFilledIn }) => {
    if (isFilledIn && mayLeadOn) return findDeadEnds(keys, false).map((end) => `${told} -> ${end}`);
    const next = findMistake(keys);
    return next === null ? [] : `${told} -> ${JSON.stringify(keys)}: ${next.message}`;
  });
}

function entryOf(hosts: string, guess: string): Keys {
  return { hosts, ...parse(`{ ${guess} }`) };
}

describe("Each way out that a hint offers ends the error", () => {
  it.each(["n1", "role=node"].flatMap((hosts) => GUESSES.map((guess) => [hosts, guess])))(
    "for %s with %s",
    (hosts, guess) => {
      expect(findMistake(entryOf(hosts, guess))).not.toBeNull();
      expect(findDeadEnds(entryOf(hosts, guess))).toEqual([]);
    },
  );

  it.each(["addresses: { add: [10.30.0.0/24] }", "vlan: 30, addresses: { add: [10.30.0.5/24] }"])(
    "if several hosts are to get one address of a new network: %s",
    (guess) => {
      expect(findMistake(entryOf("role=node", guess))?.hint).toContain("`network: 10.30.0.0/24`");
      expect(findDeadEnds(entryOf("role=node", guess))).toEqual([]);
    },
  );
});

it.each(["destination: 10.20.0.0/16, gateway: 10.0.0.254", "routes: [10.20.0.0/16], gateway: 10.0.0.254"])(
  "The hint for a route does not leave its next hop behind as the default gateway: %s",
  (guess) => {
    const entry = entryOf("n1", guess);
    const { hint = "", key } = findMistake(entry) ?? {};
    expect(followHint(hint, entry, key).map(({ keys }) => keys)).toEqual([
      { hosts: "n1", routes: { add: ["10.20.0.0/16 via 10.0.0.254"] } },
    ]);
  },
);
