import { addressesOfLink, type Host, type Link, portsOfLink } from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { shellQuote } from "#model/text/index.js";
import type { Scene } from "../scene/scene.js";
import type { Hypothesis, Suspect } from "./hypothesis.js";

/** Ports that have left their bridge or have a lower MTU than its other ports, and entries that point to the wrong port. */
export const suspectBridges: Suspect = (scene, { symptoms }) =>
  (symptoms.length === 0 ? [] : scene.hosts.filter(hasGuests)).flatMap((host) => {
    const cables = scene.snapshot.segments.filter(({ ports }) => ports.some((port) => port.host !== host.id));
    const isWired = ({ name }: Link): boolean =>
      cables.some(({ ports }) => ports.some((port) => port.host === host.id && port.link === name));
    const bridges = host.links.filter(
      ({ name, type }) => type.kind === "bridge" && portsOfLink(host, name).some(isWired),
    );
    const loose = host.links.filter(
      (link) => isWired(link) && link.master === null && addressesOfLink(host, link.name).length === 0,
    );
    return [
      ...bridges.flatMap((bridge) => [
        ...loose.map((port) => leftBridge(host, port, bridge)),
        ...findNarrowPorts(host, portsOfLink(host, bridge.name).filter(isWired)),
      ]),
      ...findBridgeEntries(scene, host),
    ];
  });

function hasGuests({ links }: Host): boolean {
  return links.some((link) => link.type.kind === "bridge" && !isClusterLink(link));
}

function leftBridge({ id }: Host, port: Link, bridge: Link): Hypothesis {
  return {
    class: "port-left-bridge",
    subject: bridge.name,
    hosts: [id],
    standing: "oddity",
    summary: `\`${port.name}\` on \`${id}\` is not attached to a bridge. Attaching it to \`${bridge.name}\` would restore the failing flows. Recreating a bridge detaches its VM ports.`,
    evidence: [[id, "ip link", `${port.name} has no master`]],
    values: { INTERFACE: port.name },
    mend: [{ host: id, operations: [{ kind: "link-master", link: port.name, master: bridge.name }] }],
  };
}

function findNarrowPorts({ id }: Host, ports: readonly Link[]): readonly Hypothesis[] {
  const [widest] = ports.toSorted((one, other) => other.mtu - one.mtu);
  if (widest === undefined) return [];
  return ports
    .filter(({ mtu }) => mtu < widest.mtu)
    .map((port) => ({
      class: "mtu-mismatch",
      subject: `port:${port.mtu}`,
      hosts: [id],
      standing: "oddity",
      summary: `Bridge port \`${port.name}\` on \`${id}\` has MTU ${port.mtu}, but \`${widest.name}\` on the same bridge has ${widest.mtu}. Larger frames are dropped.`,
      evidence: [port, widest].map(({ name, mtu }) => [id, "ip link", `${name} mtu ${mtu}`] as const),
      rival: "The port's MTU is correct, and the host connected to it has the wrong MTU.",
      decide: [`ip -s -s link show ${shellQuote(port.name)}`, "a rising count of dropped frames"],
      mend: [{ host: id, operations: [{ kind: "link-mtu", link: port.name, mtu: widest.mtu }] }],
    }));
}

/** Entries for another host's MAC address that a bridge does not relearn. */
function findBridgeEntries({ lans }: Scene, { id, fdb }: Host): readonly Hypothesis[] {
  const fixed = fdb.filter(
    ({ master, isStatic, isSticky }) => master !== null && (isStatic === true || isSticky === true),
  );
  return fixed.flatMap((entry) => {
    const owner = lans.flat().find(({ host, link }) => link.mac === entry.mac && host.id !== id);
    if (owner === undefined) return [];
    return {
      class: "mac-moved",
      hosts: [id, owner.host.id],
      runOn: [id],
      standing: "oddity",
      summary: `Bridge \`${entry.master}\` on \`${id}\` sends frames for \`${owner.host.id}\` (${entry.mac}) to the wrong port, \`${entry.link}\`.`,
      evidence: [[id, "bridge fdb", `${entry.mac} dev ${entry.link} master ${entry.master} static`]],
      values: { MAC: entry.mac },
      mend: [{ host: id, operations: [{ kind: "fdb-delete", entry }] }],
    } satisfies Hypothesis;
  });
}
