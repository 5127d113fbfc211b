import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { openNetwork } from "#workspace/index.js";

const HOSTS = [11, 12, 13];
const PLAN = "plan --fleet pointsman.yaml --from before --change change.yaml -o plan.json";
const GATEWAY = "gateway: 192.168.1.2";
const JUMBO = "segment: lan, mtu: 9000";
const BOND = "bond: { name: bond0, ports: [eno1, eno2], mode: active-backup }";

/** @typedef {(vlan: number, host: number) => readonly string[]} Stanzas Each is written as `NAME; LINE; LINE`. */
/** @typedef {string | ((vlan: number) => string)} Entries One entry of a change file, or one for each VLAN. */

const subnetOf = (/** @type {number} */ vlan, site = 10) => `10.${site + (vlan >> 8)}.${vlan & 255}`;

/** @type {Stanzas} */
const NONE = () => [];
/** @type {Stanzas} */
const VLAN = (vlan, host) => [`eno1.${vlan}; address ${subnetOf(vlan)}.${host}/24`];
/** @type {Stanzas} */
const BRIDGE = (vlan, host) => [
  `eno1.${vlan}`,
  `vmbr${vlan}; address ${subnetOf(vlan)}.${host}/24; bridge-ports eno1.${vlan}; bridge-stp off`,
];

/** Three hypervisors with many VLANs, or with a bridge and a running guest on each. */
export const HYPERVISOR_CASES = [
  fromFiles("vlans-add", NONE, (id) => `link: eno1, vlan: { id: ${id} }, network: ${subnetOf(id)}.0/24`),
  fromFiles("vlans-gateway", VLAN, GATEWAY),
  fromFiles("vlans-mtu", VLAN, JUMBO),
  fromFiles("vlans-renumber", VLAN, (id) => `renumber: ${subnetOf(id)}.0/24 -> ${subnetOf(id, 30)}.0/24`),
  fromFiles("vlans-bond", VLAN, BOND),
  fromFiles("vlans-remove", VLAN, (id) => `remove: eno1.${id}`),
  fromFiles(
    "bridges-add",
    (id) => [`eno1.${id}`],
    (id) => `bridge: { name: vmbr${id}, ports: [eno1.${id}] }`,
  ),
  fromFiles("bridges-move", VLAN, (id) => `bridge: { name: vmbr${id}, ports: [eno1.${id}] }`),
  withGuests("bridges-gateway", GATEWAY),
  withGuests("bridges-mtu", JUMBO),
  withGuests("bridges-bond", BOND),
];

/**
 * @param {string} name
 * @param {Stanzas} stanzas
 * @param {Entries} entries
 */
function fromFiles(name, stanzas, entries) {
  const write = (/** @type {string} */ folder, /** @type {number} */ count) => {
    const vlans = Array.from({ length: count }, (_, index) => 101 + index);
    const changes = (typeof entries === "string" ? [entries] : vlans.map(entries)).map(
      (entry) => `  - { hosts: all, ${entry} }\n`,
    );
    writeFile(join(folder, "pointsman.yaml"), fleetText());
    writeFile(join(folder, "change.yaml"), `version: 1\nchanges:\n${changes.join("")}`);
    for (const host of HOSTS) {
      const main = `eno1; address 192.168.1.${host}/24; gateway 192.168.1.1`;
      const all = [main, "eno2", ...vlans.flatMap((vlan) => stanzas(vlan, host))];
      const texts = all.map((each) => `auto ${each.split(";")[0]}\niface ${each.replaceAll("; ", "\n  ")}\n`);
      writeFile(join(folder, "before", `h${host}`, "interfaces"), texts.join("\n"));
    }
  };
  return { name, usual: 10, write, command: PLAN };
}

/**
 * The snapshot is that of hosts which boot with a tap in each bridge.
 *
 * @param {string} name
 * @param {Entries} entries
 */
function withGuests(name, entries) {
  const plain = fromFiles(name, BRIDGE, entries);
  /** @type {Stanzas} */
  const withTap = (vlan, host) => [
    `tap${vlan}i0`,
    ...BRIDGE(vlan, host).map((stanza) => stanza.replace(/bridge-ports [^;]+/, `$& tap${vlan}i0`)),
  ];
  const write = (/** @type {string} */ folder, /** @type {number} */ count) => {
    fromFiles(name, withTap, entries).write(folder, count);
    const file = join(folder, "pointsman.yaml");
    const booted = openNetwork({ kind: "fleet", file, tree: join(folder, "before") });
    if (!booted.ok) throw new Error(booted.error.message);
    for (const [path, text] of renderSnapshot(booted.value.snapshot))
      writeFile(join(folder, "state", path), text);
    plain.write(folder, count);
  };
  return { ...plain, write, command: `${PLAN} --snapshot state` };
}

function fleetText() {
  const hosts = HOSTS.map(
    (n) => `  h${n}: { os: debian, configuration: [{ ifupdown: h${n}/interfaces }] }\n`,
  );
  const ports = HOSTS.flatMap((n) => ["eno1", "eno2"].map((link) => `{ host: h${n}, link: ${link} }`));
  return `version: 1\nname: rack\nhosts:\n${hosts.join("")}segments:\n  lan: { mtu: 9000, ports: [${ports}] }\n`;
}

function writeFile(/** @type {string} */ path, /** @type {string} */ text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
