import { listNics } from "#model/difference/index.js";
import {
  findPlug,
  type Host,
  type HostId,
  indexSockets,
  type LinkName,
  networkOf,
  type SegmentId,
  type Snapshot,
  type Sockets,
} from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { usersOf } from "./uplinks.js";

/** A NIC that no segment lists, with the segment of the NIC that it replaces. */
interface UnlistedNic {
  readonly host: HostId;
  readonly nic: LinkName;
  readonly segment: SegmentId;
}

const MAX_PORTS = 4;

/**
 * Says what to add to the fleet file if hosts leave a segment's NIC for one that no segment lists; otherwise null. The model takes such a
 * NIC to be unplugged, so all that the checks say of its traffic follows from that.
 */
export function describeUnlistedNics(before: Snapshot, after: Snapshot): string | null {
  const sockets = [indexSockets(before.segments), indexSockets(after.segments)] as const;
  const found = [...after.hosts.values()].flatMap((host) =>
    findUnlisted(before.hosts.get(host.id) ?? host, host, sockets),
  );
  const [first] = found;
  if (first === undefined) return null;
  const own = found.filter(({ segment }) => segment === first.segment);
  const ports = [...new Set(own.map(({ host, nic }) => `\`{ host: ${host}, link: ${nic} }\``))];
  const nics = [...new Set(own.map(({ host, nic }) => `${host}:${nic}`))];
  const rest = ports.length > MAX_PORTS ? " and the others" : "";
  const which = nics.length === 1 ? "it is" : "they are";
  return `The change moves traffic to ${fewQuoted(nics)}, which no segment of the fleet file lists. If ${which} plugged into segment \`${first.segment}\`, add ${ports.slice(0, MAX_PORTS).join(", ")}${rest} to its \`ports\`. Otherwise, check the config for a mistyped name.`;
}

function findUnlisted(old: Host, next: Host, [was, is]: readonly [Sockets, Sockets]): readonly UnlistedNic[] {
  const plugsOf = (host: Host, sockets: Sockets) =>
    usersOf(host).map(({ name }) => ({ name, segment: findPlug(host, name, sockets)?.segment ?? null }));
  const [former, later] = [plugsOf(old, was), plugsOf(next, is)];
  const used = new Set(former.flatMap(({ name }) => listNics(old, name)));
  const left = former.filter(({ segment }) => later.every((each) => each.segment !== segment));
  return later.flatMap(({ name, segment: known }) => {
    if (known !== null) return [];
    const replaced = former.filter((each) => each.name === name || handsOver(old, each.name, next, name));
    const [segment] = [...replaced, ...left].flatMap((each) => each.segment ?? []);
    const nics = listNics(next, name).filter((nic) => !used.has(nic));
    return segment === undefined ? [] : nics.map((nic) => ({ host: next.id, nic, segment }));
  });
}

/** Whether one interface loses an address, and the other gets one in that subnet. */
function handsOver(old: Host, from: LinkName, next: Host, to: LinkName): boolean {
  return old.addresses.some(
    (address) =>
      address.link === from &&
      !next.addresses.some(({ link, ip }) => link === from && ip === address.ip) &&
      next.addresses.some(({ link, ip }) => link === to && contains(networkOf(address), ip)),
  );
}
