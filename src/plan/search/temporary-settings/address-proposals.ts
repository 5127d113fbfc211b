import {
  type Address,
  distinctBy,
  type Host,
  type HostId,
  type LinkName,
  linkSysctlKey,
  networkOf,
  operation,
} from "#model/index.js";
import {
  familyOf,
  formatIp,
  formatPrefix,
  hostsDownward,
  type Ip,
  type Prefix,
  prefixKey,
  samePrefix,
} from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { TemporaryProposal } from "../phases/temporary-setting.js";
import { type Ask, decisionsOf, hostsOf, type Propose } from "./ask.js";
import { forwards, type HostLeg, routeTo, type TemporarySurroundings } from "./surroundings.js";

/** Proposes each address of the hosts on the path with extra prefix lengths: the others on its segment, one bit wider, and `/32`. */
export const proposeBothPrefixes: Propose = (ask) =>
  hostsOf(ask).flatMap((host) =>
    ask.around.legsOf(host).flatMap((leg) =>
      [...new Set(leg.addresses.map(({ ip }) => ip))].flatMap((ip, place) =>
        lengthsOf(ask.around, leg, ip).map(
          (length): TemporaryProposal => ({
            kind: "both-prefixes",
            host,
            make: [addAddress(leg.link.name, ip, length)],
            why: `\`${formatIp(ip)}/${length}\` in addition to \`${othersOf(leg, ip)}\``,
            shape: `${ask.around.placeOf(host, leg.link.name)} address ${place} /${length}`,
          }),
        ),
      ),
    ),
  );

function othersOf({ addresses }: HostLeg, ip: Ip): string {
  return addresses
    .filter((address) => address.ip === ip)
    .map(({ length }) => `/${length}`)
    .join("`, `");
}

function lengthsOf({ near }: TemporarySurroundings, leg: HostLeg, ip: Ip): readonly number[] {
  const own = leg.addresses.filter((address) => address.ip === ip).map(({ length }) => length);
  const others = [leg, ...near(leg)].flatMap(({ addresses }) =>
    addresses.filter((address) => address.length > 0).map(({ length }) => length),
  );
  const wider = Math.min(...own) - 1;
  const all = [...new Set([...others, ...(wider > 0 ? [wider] : []), 32])];
  return all.filter((length) => !own.includes(length)).sort((a, b) => b - a);
}

function addAddress(link: LinkName, ip: Ip, length: number): TemporaryProposal["make"][number] {
  return { kind: "address-add", address: operation.address({ link, ip, length }) };
}

/**
 * Proposes a free address for the hosts on the path, in each subnet of their segments in which they lack one before or after the
 * change.
 */
export const proposeSecondAddress: Propose = (ask) =>
  hostsOf(ask).flatMap((host) =>
    ask.around.legsOf(host).flatMap((leg) =>
      subnetsOf(ask.around, leg).flatMap((subnet): readonly TemporaryProposal[] => {
        const ip = pickFree(ask.around, host, subnet);
        if (ip === null) return [];
        return [
          {
            kind: "second-address",
            host,
            make: [addAddress(leg.link.name, ip, subnet.length)],
            why: `the unused address \`${formatIp(ip)}\`, to reach \`${formatPrefix(subnet)}\` directly`,
            shape: `${ask.around.placeOf(host, leg.link.name)} ${formatPrefix(subnet)}`,
          },
        ];
      }),
    ),
  );

function subnetsOf({ near, endsOf }: TemporarySurroundings, leg: HostLeg): readonly Prefix[] {
  const all = [leg, ...near(leg)]
    .flatMap(({ addresses }) => addresses)
    .filter(({ ip, length }) => length > 0 && length < familyOf(ip).bits - 1)
    .map(networkOf);
  const isThroughout = (subnet: Prefix): boolean =>
    endsOf(leg.host).every((end) => hasAddressIn(end, leg.link.name, subnet));
  return distinctBy(all, prefixKey).filter((subnet) => !isThroughout(subnet));
}

function hasAddressIn(end: Host, link: LinkName, subnet: Prefix): boolean {
  return end.addresses.some((address) => address.link === link && samePrefix(networkOf(address), subnet));
}

/** From the top of the subnet, a different one for each host. */
function pickFree({ hosts, ownersOf }: TemporarySurroundings, host: HostId, subnet: Prefix): Ip | null {
  let rank = hosts.indexOf(host);
  for (const address of hostsDownward(subnet)) {
    if (ownersOf(address).length > 0) continue;
    if (rank === 0) return address;
    rank -= 1;
  }
  return null;
}

/**
 * Proposes the addresses of the gateways on the path for the hosts that have them before or after the change, and for other forwarding
 * hosts in the requester's broadcast domain.
 */
export const proposeGatewayAddress: Propose = (ask) => {
  const gateways = decisionsOf(ask).flatMap(({ host, destination }) =>
    ask.around
      .endsOf(host)
      .flatMap((end) => routeTo(end, destination) ?? [])
      .flatMap(({ gateway, link }) => (gateway === null || link === null ? [] : [{ host, gateway, link }])),
  );
  return gateways.flatMap(({ host, gateway, link }) =>
    ask.around
      .legsOf(host)
      .filter((leg) => leg.link.name === link)
      .flatMap((leg) => holdersOf(ask, leg, gateway)),
  );
};

function holdersOf({ around }: Ask, asking: HostLeg, gateway: Ip): readonly TemporaryProposal[] {
  const held = around.ownersOf(gateway);
  const length = lengthOf(around, gateway);
  return around
    .near(asking)
    .filter(({ host }) => forwards(around.endsOf(host)))
    .filter(({ host }) => !around.endsOf(host).every((end) => end.addresses.some(({ ip }) => ip === gateway)))
    .map(({ host, link }) => ({
      kind: "gateway-address",
      host,
      make: [addAddress(link.name, gateway, length)],
      why: `a copy of the gateway address \`${formatIp(gateway)}\`${held.length === 0 ? "" : ` of ${quoted(held)}`}`,
      shape: `${formatIp(gateway)} on ${around.placeOf(host, link.name)}`,
    }));
}

function lengthOf({ ownersOf, legsOf }: TemporarySurroundings, gateway: Ip): number {
  const own = ownersOf(gateway)
    .flatMap(legsOf)
    .flatMap(({ addresses }) => addresses)
    .find(({ ip }) => ip === gateway);
  return own?.length ?? familyOf(gateway).bits;
}

/** Links with an address in the same network as one being removed: the kernel removes both unless told otherwise. */
export const proposeKeptSecondaries: Propose = (ask) =>
  hostsOf(ask).flatMap((host) =>
    ask.around
      .legsOf(host)
      .filter(({ addresses }) => hasNeighbours(addresses))
      .map(
        ({ link: { name } }): TemporaryProposal => ({
          kind: "kept-secondaries",
          host,
          make: [{ kind: "sysctl", key: linkSysctlKey(name, "promote_secondaries"), value: 1 }],
          why: `\`${name}\` keeps its secondary addresses when the primary is removed`,
          shape: ask.around.placeOf(host, name),
        }),
      ),
  );

/** Whether two addresses share a network, on the same side of the change or on different sides. */
function hasNeighbours(addresses: readonly Address[]): boolean {
  return addresses.some((address) =>
    addresses.some((other) => other.ip !== address.ip && samePrefix(networkOf(other), networkOf(address))),
  );
}
