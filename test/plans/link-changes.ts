import { type Host, type Link, linkOn, newLink, vlansOn } from "./case.js";
import { type ChangeKind, type Draft, freeing, type Made, numberOf } from "./change-kind.js";
import { BRIDGE_OPTIONS, bondOptions, stack } from "./random-site.js";

/** Changes of bridges and NICs, as edited files. */
export const BRIDGE_CHANGES: Readonly<Record<string, ChangeKind>> = {
  // No flow uses the new links.
  "new-bridge": ({ some }) => {
    if (some.some(({ hasBusybox }) => hasBusybox)) return null;
    for (const host of some)
      addSpare(host, { name: "br1", kind: "bridge", lower: ["eth2"], options: BRIDGE_OPTIONS });
    return { safety: "safe" };
  },
  // One command, which changes no flow.
  "bridge-ageing": ({ lan }) => {
    if (lan.kind !== "bridge") return null;
    lan.options = { ...lan.options, ageing: "600" };
    return { safety: "safe" };
  },
  // Neighbours go on sending to the old one until they ask again.
  "other-bridge-mac": (draft) => {
    if (draft.lan.kind !== "bridge") return null;
    draft.lan.mac = `52:54:03:00:00:${numberOf(draft.lan)}`;
    return draft.random.chance(0.5) ? awayForAMoment(draft) : { safety: "disruptive" };
  },
  "into-bridge": (draft) => {
    const { host, lan, site } = draft;
    if (lan.kind === "bridge" || host.hasBusybox || vlansOn(host, lan).length > 0) return null;
    if (host.role === "node" && site.cluster?.distribution !== "k3s") return null;
    stack(host, lan, { name: "br0", kind: "bridge", options: BRIDGE_OPTIONS, ...macOf(host) });
    return awayForAMoment(draft);
  },
  // No flow is exempted: temporary settings can route the storage network over the LAN meanwhile.
  "storage-into-bridge": ({ host }) => {
    const storage = linkOn(host, "storage");
    if (storage?.kind !== "ethernet" || host.hasBusybox) return null;
    const mac = host.ports.find(({ name }) => name === storage.name)?.mac;
    stack(host, storage, { name: "br2", kind: "bridge", options: BRIDGE_OPTIONS, ...(mac && { mac }) });
    return { safety: "disruptive", strategy: "live" };
  },
  "other-bridge-port": (draft) => {
    const { host, lan } = draft;
    const port = host.links.find(({ name }) => name === "eth0");
    if (lan.kind !== "bridge" || !lan.lower.includes("eth0") || port === undefined) return null;
    port.name = "eth1";
    lan.lower = ["eth1"];
    return awayForAMoment(draft);
  },
  // The old NIC goes down, so the neighbours must learn the MAC address of the other one.
  "other-nic": ({ some, site }) => {
    const movers = some.flatMap((host) => {
      const lan = linkOn(host, "lan");
      const isStuck = host.hasBusybox || (host.role === "node" && site.cluster?.distribution !== "k3s");
      return lan?.name === "eth0" && vlansOn(host, lan).length === 0 && !isStuck ? lan : [];
    });
    for (const lan of movers) lan.name = "eth1";
    return movers.length === 0 ? null : { safety: "cutover" };
  },
  // The guests have to move, and no file knows them.
  "rename-bridge": (draft) => {
    if (draft.lan.kind !== "bridge" || vlansOn(draft.host, draft.lan).length > 0) return null;
    draft.lan.name = "vmbr1";
    for (const guest of draft.host.guests) guest.bridge = "vmbr1";
    return awayForAMoment(draft);
  },
  "remove-bridge": (draft) => {
    const { host, lan } = draft;
    const port = host.links.find(({ name }) => lan.lower.includes(name));
    if (lan.kind !== "bridge" || port === undefined || vlansOn(host, lan).length > 0) return null;
    Object.assign(port, { network: "lan", addresses: lan.addresses, routes: lan.routes });
    host.links = host.links.filter((link) => link !== lan);
    host.guests = [];
    return { ...awayForAMoment(draft), safety: "unsafe" };
  },
};

/** Changes that need the full kernel. */
export const BOND_AND_VLAN_CHANGES: Readonly<Record<string, ChangeKind>> = {
  // No flow uses the new links.
  "new-bond": ({ host, random }) => {
    if (host.links.some(({ name }) => name === "eth2" || name === "eth3")) return null;
    const balanced = { mode: "balance-xor", miimon: "100", "xmit-hash-policy": "layer3+4" };
    const options = random.chance(0.3) ? balanced : bondOptions(random);
    addSpare(host, { name: "bond1", kind: "bond", lower: ["eth2", "eth3"], options });
    return { safety: "safe" };
  },
  // One command, which changes no flow.
  "bond-miimon": ({ host }) => {
    const bond = host.links.find(({ kind }) => kind === "bond");
    if (bond === undefined) return null;
    bond.options = { ...bond.options, miimon: "50" };
    return { safety: "safe" };
  },
  "bond-loses-port": (draft) => {
    const bond = draft.host.links.find(({ kind }) => kind === "bond");
    if (bond === undefined) return null;
    bond.lower = ["eth0"];
    return { safety: "disruptive" };
  },
  "other-vlan-id": ({ servers }) => {
    const vlans = vlansOf(servers);
    for (const link of vlans) Object.assign(link, { name: link.name.replace(/40$/, "41"), vlan: 41 });
    return vlans.length === 0 ? null : { safety: "disruptive" };
  },
  "vlan-id-of-one-host": ({ servers }) => {
    const [link, other] = vlansOf(servers);
    if (link === undefined || other === undefined) return null;
    Object.assign(link, { name: link.name.replace(/40$/, "41"), vlan: 41 });
    return { safety: "unsafe" };
  },
  // The uplink no longer carries the VLAN of a guest.
  "fewer-bridge-vlans": ({ lan }) => {
    if (lan.options?.["vlan-aware"] !== "yes") return null;
    lan.options = { ...lan.options, vids: "2-20" };
    return { safety: "unsafe" };
  },
};

/** A new bridge or bond on unused ports, with an address. */
function addSpare(host: Host, link: Pick<Link, "name" | "kind" | "lower"> & Partial<Link>): void {
  const number = numberOf(linkOn(host, "lan") ?? newLink("eth0"));
  host.links.push(
    ...link.lower.map((name) => newLink(name)),
    newLink(link.name, { ...link, addresses: [`10.70.0.${number}/24`] }),
  );
}

/** The operator exempts the host's flows. For a node, a rolling stop exempts all but the operator's own. */
function awayForAMoment({ host, site }: Draft): Made {
  if (host.role !== "node") return { safety: "disruptive", freed: freeing(host), strategy: "live" };
  const freed = site.operator === undefined ? [] : [{ from: site.operator, to: host.name }];
  return { safety: "disruptive", freed, strategy: "rolling-stop" };
}

function macOf({ ports }: Host): Pick<Link, "mac"> {
  return ports[0] === undefined ? {} : { mac: ports[0].mac };
}

function vlansOf(hosts: readonly Host[]): readonly Link[] {
  return hosts.flatMap(({ links }) => links.filter(({ kind }) => kind === "vlan"));
}
