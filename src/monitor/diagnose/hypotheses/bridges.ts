import { addressesOfLink, type Host, isClusterLink, type Link, portsOfLink } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import type { Scene } from "../scene/scene.js";
import type { Hypothesis, Suspect } from "./hypothesis.js";

/** Ports that have left their bridge or are narrower than its others, and entries that lead to the wrong one. */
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
    hosts: [id],
    standing: "oddity",
    summary: `\`${port.name}\` of \`${id}\` is in no bridge, and in \`${bridge.name}\` it would carry what is lost. A bridge that is made anew loses the ports of guests.`,
    evidence: [[id, "ip link", `${port.name} has no master`]],
    values: { LINK: port.name },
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
      hosts: [id],
      standing: "oddity",
      summary: `The port \`${port.name}\` of \`${id}\` has the MTU ${port.mtu}, and \`${widest.name}\` of the same bridge ${widest.mtu}: larger frames are dropped there.`,
      evidence: [port, widest].map(({ name, mtu }) => [id, "ip link", `${name} mtu ${mtu}`] as const),
      rival: "The MTU is meant, and the host behind the port has not got it.",
      decide: [`ip -s -s link show ${shellQuote(port.name)}`, "dropped frames that grow"],
      mend: [{ host: id, operations: [{ kind: "link-mtu", link: port.name, mtu: widest.mtu }] }],
    }));
}

/** Entries that a bridge does not learn anew, for the Ethernet address of another host. */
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
      standing: "oddity",
      summary: `The bridge \`${entry.master}\` of \`${id}\` sends frames for \`${owner.host.id}\` (${entry.mac}) to the port \`${entry.link}\`, where it is not.`,
      evidence: [[id, "bridge fdb", `${entry.mac} dev ${entry.link} master ${entry.master} static`]],
      values: { MAC: entry.mac },
      mend: [{ host: id, operations: [{ kind: "fdb-delete", entry }] }],
    } satisfies Hypothesis;
  });
}
