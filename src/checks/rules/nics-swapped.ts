import {
  findPlug,
  type Group,
  groupBy,
  grouped,
  indexSockets,
  type LinkName,
  networkOf,
  type Snapshot,
} from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { addressesOf, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host has its address in a subnet on one NIC or VLAN, but most other hosts of that subnet are reached through
 * a different one. For example, its storage address is on `eth1`, but `eth0` is plugged into the storage switch.
 *
 * Pings may pass, because Linux answers ARP for any of its addresses on any interface. But requests then use one
 * network and replies the other, so one failed switch breaks both subnets. If equally many hosts are cabled each way,
 * the check cannot tell which are wrong, and reports both groups.
 *
 * **Fix:** Swap the cables or the addresses, or correct `segments`.
 */
export const nicsSwapped = defineRule({
  name: "nics-swapped",
  title: "A subnet is on the wrong interface",
  explanation:
    "Linux answers ARP for any of its addresses on any interface, so pings may still pass when two NICs or VLANs are swapped. But requests then use one network and replies the other, and both subnets fail if either network does.",
  check,
});

/** An address that is not in the broadcast domain where most of its subnet is. */
interface Stray {
  readonly own: PlacedAddress;
  readonly usual: Group<PlacedAddress>;
  /** The link of its host that leads there. */
  readonly right: LinkName;
  /** There are as many on its own side, so either side may be wrong. */
  readonly isTie: boolean;
}

function check({ snapshot }: CheckInput): readonly Found[] {
  const { domains, isClear, neighboursOf } = topologyOf(snapshot);
  const parts = domains.flatMap((members) => {
    const known = addressesOf(members).filter(
      ({ host, link, address }) => address.length < 32 && address.peer === null && isClear(host, link.name),
    );
    return grouped(known, subnetOf);
  });
  const strays = grouped(parts, ([first]) => subnetOf(first)).flatMap(buildFindStrays(snapshot));
  // A subnet may be used twice on purpose. It takes a second sign: another stray, or a place in another subnet's domain.
  const isAmongOthers = ({ own }: Stray): boolean =>
    addressesOf(neighboursOf(own.host, own.link.name)).some(
      (other) => other.host !== own.host && subnetOf(other) !== subnetOf(own),
    );
  return grouped(strays, ({ own }) => own.host.id)
    .filter((all) => all.some((stray) => stray.own.link !== all[0].own.link || isAmongOthers(stray)))
    .map(describe);
}

function subnetOf({ address }: PlacedAddress): string {
  return formatPrefix(networkOf(address));
}

/** The function takes one subnet's addresses, by broadcast domain. */
function buildFindStrays(snapshot: Snapshot): (parts: readonly Group<PlacedAddress>[]) => readonly Stray[] {
  const { neighboursOf } = topologyOf(snapshot);
  const sockets = indexSockets(snapshot.segments);
  const linkTowards = ({ host, link }: PlacedAddress, other: PlacedAddress): LinkName | undefined => {
    const domain = neighboursOf(other.host, other.link.name);
    const names = host.links.map(({ name }) => name);
    const [here, there] = [
      findPlug(host, link.name, sockets),
      findPlug(other.host, other.link.name, sockets),
    ];
    if (here === null || there === null) return undefined;
    // A VLAN that is on the wrong NIC leaves the host without any interface in that domain.
    const isCable = (name: LinkName): boolean =>
      here.segment !== there.segment && sockets.get(`${host.id} ${name}`)?.segment === there.segment;
    return names.find((name) => neighboursOf(host, name) === domain) ?? names.find(isCable);
  };
  return (parts) => {
    const ranked = parts
      .map((part) => ({ part, hosts: groupBy(part, ({ host }) => host.id) }))
      .sort((a, b) => b.hosts.size - a.hosts.size);
    return ranked.flatMap(({ hosts }, rank) => {
      const home = ranked[rank === 0 ? 1 : 0];
      if (home === undefined || home.hosts.size < hosts.size) return [];
      return [...hosts].flatMap(([id, [own]]) => {
        const right = home.hosts.has(id) ? undefined : linkTowards(own, home.part[0]);
        return right === undefined
          ? []
          : [{ own, usual: home.part, right, isTie: home.hosts.size === hosts.size }];
      });
    });
  };
}

function describe(strays: Group<Stray>): Found {
  const [{ own, usual }] = strays;
  const held = strays.map((stray) => `\`${subnetOf(stray.own)}\` on \`${stray.own.link.name}\``);
  const rights = strays.map(({ right }) => `\`${right}\``);
  const others = fewQuoted([...new Set(usual.map(({ host }) => host.id))]);
  const tie = strays.every(({ isTie }) => isTie) ? ` The mistake may be on ${others} instead.` : "";
  return {
    severity: "warning",
    subject: held.join(),
    message: `\`${own.host.id}\` has ${held.join(" and ")}, but the other hosts of ${strays.length === 1 ? "that subnet" : "those subnets"} are behind ${rights.join(" and ")}.`,
    host: own.host.id,
    source: own.address.source,
    evidence: strays.flatMap((stray) => fewLines([stray.own, ...stray.usual].map(line))),
    wayOut: `Compare the cables with \`segments\`, then swap the cables or the addresses. Preview it with \`pointsman plan\`.${tie}`,
  };
}

function line({ host, link, address }: PlacedAddress): string {
  return `\`${host.id}\`: \`${formatPrefix({ address: address.ip, length: address.length })}\` on \`${link.name}\``;
}
