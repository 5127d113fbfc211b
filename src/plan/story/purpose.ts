import { addedSans, bareOperation, isSameValue, type Operation } from "#model/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import type { MarkedAction, RunStep } from "#plan/file/index.js";
import { holderOf, isRenewal, podMtuSetBy } from "#plan/steps/index.js";
import type { PhaseEffects } from "./phase-effects.js";

/** What a phase can be for, with the name of its stage. A phase that does several of these is named after the first. */
export const PURPOSES = {
  "new-rules": "open the firewalls",
  "dns-servers": "prepare the DNS servers",
  "dns-clients": "change DNS settings and names",
  "dns-rest": "finish the DNS servers",
  guarded: "make the guarded changes",
  prepare: "prepare the rollback",
  "new-tunnel": "use the new tunnel",
  "old-tunnel": "remove the old tunnel",
  pools: "change the address pools",
  "old-vip": "give up the old virtual IP",
  "old-rules": "load the final firewall rules",
  trial: "test the switch",
  certificates: "renew certificates",
  move: "move the",
  cutover: "change over to the new interfaces",
  restart: "restart the",
  vip: "set up the virtual IP",
  cabling: "change the cabling",
  addresses: "change the addresses",
  "new-addresses": "add the new addresses",
  "old-addresses": "remove the old addresses",
  mtu: "change the MTU",
  "pod-mtu": "change the MTU of pods",
  interfaces: "change the interfaces",
  routes: "change the routes",
  leases: "renew the DHCP leases",
  settings: "change kernel settings",
  "new-temporary": "add temporary settings",
  "old-temporary": "remove temporary settings",
  minor: "update caches and peers",
} as const;

/** What a phase is for. */
export type PhasePurpose = keyof typeof PURPOSES;

/** A lower rank matters more. */
export function rankOf(purpose: PhasePurpose): number {
  return Object.keys(PURPOSES).indexOf(purpose);
}

/** The most important thing that a phase does. */
export function purposeOf({ isTrial, steps, guarded: [guarded], restarts }: PhaseEffects): PhasePurpose {
  if (guarded !== undefined) {
    const { pass = "guarded" } = guarded;
    return pass === "servers" || pass === "agents" ? "restart" : pass;
  }
  if (isTrial) return "trial";
  const restarted = new Set(restarts.map(({ host }) => host));
  const found = new Set<PhasePurpose>([
    ...steps.filter(({ host }) => restarted.has(host)).map((step) => (movesNode(step) ? "move" : "restart")),
    ...steps.flatMap(({ place, forward }) => (place === "switch" ? "cabling" : forward.map(purposeOfAction))),
  ]);
  if (found.has("new-addresses") && found.has("old-addresses")) found.add("addresses");
  return [...found].sort((one, other) => rankOf(one) - rankOf(other))[0] ?? "minor";
}

/** Whether a node gets another address, or its pod network another interface. */
function movesNode({ change, fromStage, toStage }: RunStep): boolean {
  const [before, after] = [change.stages[fromStage], change.stages[toStage]].map(
    (host) => host && [nodeAddressesOf(host), host.etcdPeer, host.owners?.announced, host.overlay?.link],
  );
  return !isSameValue(before, after);
}

function purposeOfAction({ operation, helper }: MarkedAction): PhasePurpose {
  if (operation === null) return "minor";
  if (helper !== undefined) return helper.does === "make" ? "new-temporary" : "old-temporary";
  if (operation.kind !== "owner-acts") return OF_OPERATION[bareOperation(operation).kind];
  if (holderOf(operation) !== null) return "vip";
  if (podMtuSetBy(operation) !== null) return "pod-mtu";
  if (operation.settings !== undefined && addedSans(operation.settings).length > 0) return "certificates";
  return isRenewal(operation) ? "leases" : "minor";
}

const OF_OPERATION: Readonly<Record<Operation["kind"], PhasePurpose>> = {
  "etcd-certificates": "certificates",
  "etcd-peer": "move",
  "etcd-restart": "move",
  "cutover-begin": "cutover",
  "cutover-end": "cutover",
  "address-add": "new-addresses",
  "address-delete": "old-addresses",
  "address-change": "settings",
  "address-last": "settings",
  "link-mtu": "mtu",
  "link-add": "interfaces",
  "link-delete": "interfaces",
  "link-up": "interfaces",
  "link-down": "interfaces",
  "link-mac": "interfaces",
  "link-master": "interfaces",
  "link-set": "interfaces",
  "bridge-vlan-add": "interfaces",
  "bridge-vlan-delete": "interfaces",
  "route-add": "routes",
  "route-append": "routes",
  "route-replace": "routes",
  "route-delete": "routes",
  "rule-add": "routes",
  "rule-delete": "routes",
  "neighbour-replace": "settings",
  "neighbour-delete": "settings",
  "fdb-append": "settings",
  "fdb-delete": "settings",
  sysctl: "settings",
  "address-wait": "minor",
  "etcd-urls": "minor",
  "fdb-flush": "minor",
  "neighbour-flush": "minor",
  "route-cache-flush": "minor",
  "owner-acts": "minor",
  ipv6: "minor",
};
