import type { PlanResult } from "#commands/index.js";
import { type Files, planFiles } from "./plan-files.js";

const ADDRESS = "address 10.0.30.11/24; gateway 10.0.30.1";
const IPV6 = "address fd00:30::11/64";

function bond(ports: string, options: string, more = ADDRESS): string {
  return `bond0: ${more}; bond-slaves ${ports}; ${options}`;
}

const BACKUP = "bond-mode active-backup; bond-miimon 100";
const LACP = "bond-mode 802.3ad; bond-miimon 100; bond-xmit-hash-policy layer3+4";
const BRIDGE = `br0: ${ADDRESS}; bridge-ports e1`;

/** Stanzas of ifupdown2 before and after a change of the host `node`, each as `NAME: LINE; LINE`. */
export const LINK_CHANGES = {
  "a card with an address becomes a port of a new bond": [
    [`e1: ${ADDRESS}; ${IPV6}`],
    [bond("e2 e1", `${BACKUP}; bond-primary e1; bond-updelay 200`, `${ADDRESS}; ${IPV6}`)],
  ],
  "a bond with a larger MTU is removed": [
    [bond("e1 e2", `${LACP}; bond-lacp-rate 1; mtu 9000`, `${ADDRESS}; ${IPV6}`)],
    [`e1: ${ADDRESS}; ${IPV6}; mtu 9000`],
  ],
  "a bond gets another monitor and primary port": [
    [bond("e1 e2", `${BACKUP}; bond-updelay 200; bond-primary e1`)],
    [bond("e1 e2", "bond-mode active-backup; bond-miimon 50; bond-updelay 200")],
  ],
  "a bond under a VLAN gets another LACP rate": [
    [bond("e1 e2", LACP, IPV6), `bond0.30: ${ADDRESS}; address fd00:31::11/64`],
    [bond("e1 e2", `${LACP}; bond-lacp-rate 1`, IPV6), `bond0.30: ${ADDRESS}; address fd00:31::11/64`],
  ],
  "a bond in a bridge gets another mode": [
    [bond("e1 e2", `${LACP}; bond-lacp-rate 1`, "mtu 1500"), `br0: ${ADDRESS}; bridge-ports bond0`],
    [bond("e1 e2", `${BACKUP}; bond-primary e2`, "mtu 1500"), `br0: ${ADDRESS}; bridge-ports bond0`],
  ],
  "a bond loses its first port": [[bond("e1 e2", BACKUP)], [bond("e2", BACKUP)]],
  "a bond takes the place of the card in a bridge": [
    [BRIDGE, "e1: bridge-learning off"],
    [bond("e1 e2", BACKUP, "mtu 1500"), `br0: ${ADDRESS}; bridge-ports bond0`],
  ],
  "a bridge under a VLAN becomes VLAN-aware": [
    [BRIDGE, "br0.20: address 10.0.20.11/24"],
    [`${BRIDGE}; bridge-vlan-aware yes; bridge-vids 20 30`, "br0.20: address 10.0.20.11/24"],
  ],
  "a bridge stops filtering VLANs": [[`${BRIDGE}; bridge-vlan-aware yes; bridge-vids 20-30`], [BRIDGE]],
  "a bridge gets STP": [
    [`${BRIDGE}; bridge-fd 0`],
    [`${BRIDGE}; bridge-stp on; bridge-fd 4; bridge-mcsnoop no`],
  ],
  "a card becomes the port of a new bridge with STP": [
    [`e1: ${ADDRESS}; ${IPV6}`],
    [`${BRIDGE}; ${IPV6}; bridge-stp on; bridge-bridgeprio 4096; bridge-pathcosts e1=7`],
  ],
  "a bridge with options is removed": [
    [`${BRIDGE}; ${IPV6}; bridge-stp on; bridge-ageing 20`],
    [`e1: ${ADDRESS}; ${IPV6}`],
  ],
  "a VLAN gets another id": [
    [`lan: ${ADDRESS}; ${IPV6}; vlan-raw-device e1; vlan-id 20`],
    [`lan: ${ADDRESS}; ${IPV6}; vlan-raw-device e1; vlan-id 30`],
  ],
} as const;

/** The MAC addresses of the NICs of `node`. */
export const CARDS = { e0: "02:00:00:00:00:10", e1: "02:00:00:00:00:11", e2: "02:00:00:00:00:12" } as const;

/** A fleet of `node` and `desk`, which stay connected by `e0` whatever else the stanzas say. */
export function filesOf(before: readonly string[], after: readonly string[], role = "node"): Files {
  const [own, desk] = ["e0: address 10.0.1.11/24", interfacesOf(["e0: address 10.0.1.2/24"])];
  return {
    "pointsman.yaml": `version: 1
name: links
hosts:
  node: { role: ${role}, os: debian, macs: ${JSON.stringify(CARDS)}, configuration: [{ ifupdown: node }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
segments: { lan: { ports: [{ host: node, link: e0 }, { host: desk, link: e0 }] } }
invariants:
  - { flow: { from: any, to: node }, expect: free, why: a gap is fine }
  - { flow: { from: node, to: any }, expect: free, why: a gap is fine }
`,
    "before/node": interfacesOf([own, ...before]),
    "after/node": interfacesOf([own, ...after]),
    "before/desk": desk,
    "after/desk": desk,
  };
}

/** The result of `plan` for one of the changes. */
export function planLinkChange(name: keyof typeof LINK_CHANGES): PlanResult {
  const [before, after] = LINK_CHANGES[name];
  return planFiles(filesOf(before, after));
}

/** An `interfaces` file from stanzas of the form `NAME: LINE; LINE`. */
export function interfacesOf(stanzas: readonly string[]): string {
  return stanzas
    .map((stanza) => {
      const [name, lines = ""] = stanza.split(": ");
      return `auto ${name}\niface ${name}\n${lines
        .split("; ")
        .map((line) => `  ${line}\n`)
        .join("")}`;
    })
    .join("");
}
