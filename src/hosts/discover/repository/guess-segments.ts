import { distinctBy, mostFrequent } from "#model/index.js";
import type { GuessedGateway } from "./guess-gateways.js";
import { type GuessedNetwork, subnetsOf } from "./guess-networks.js";
import { joinBy } from "./join-by.js";
import { findUsedNics } from "./legs.js";
import { say } from "./messages.js";
import { validName } from "./name-files.js";
import type { ReadCandidate } from "./read-candidate.js";

/** One switch with its ports. */
export interface GuessedSegment {
  readonly name: string;
  readonly note: string;
  readonly ports: readonly { readonly host: string; readonly link: string; readonly vlan?: number }[];
}

/** Networks that share a NIC are VLANs of one switch. A NIC that leads to no address gets a segment of its own. */
export function guessSegments(
  hosts: readonly ReadCandidate[],
  networks: readonly GuessedNetwork[],
  gateways: readonly GuessedGateway[],
): readonly GuessedSegment[] {
  const shared = joinBy(networks, (network) => portsOf(network, []).map(portKey)).map((same) => {
    const legs = same.flat();
    const subnets = subnetsOf(legs);
    const leased = legs.filter(({ addresses }) => addresses.length === 0).map(({ host }) => host);
    const all = same.flatMap((network) => portsOf(network, gateways));
    const access = new Map(all.filter(({ vlan }) => vlan !== undefined).map((port) => [portKey(port), port]));
    return {
      name: subnets[0]?.replace(/^(.*?):*\/\d+$/, "net-$1").replaceAll(/[.:]+/g, "-") ?? "dhcp",
      note: [
        subnets.length > 0 ? say.subnet(subnets) : [],
        leased.length > 0 ? say.leased([...new Set(leased)]) : [],
      ]
        .flat()
        .join("\n"),
      ports: distinctBy(all, portKey).map((port) => access.get(portKey(port)) ?? port),
    };
  });
  const wired = new Set(shared.flatMap(({ ports }) => ports.map(portKey)));
  const spare = hosts.flatMap(({ name: host, configuration, os, legs }) => {
    const hidden = os === "openwrt" ? legs.flatMap(({ nics }) => nics) : [];
    return findUsedNics(configuration)
      .filter((nics) => !nics.some((link) => hidden.includes(link) || wired.has(portKey({ host, link }))))
      .map((nics) => ({
        name: validName(`${host}-${nics[0]}`),
        note: say.spare,
        ports: nics.map((link) => ({ host, link })),
      }));
  });
  return [...shared, ...spare];
}

/** Identifies a port. */
export function portKey({ host, link }: { readonly host: string; readonly link: string }): string {
  return `${host} ${link}`;
}

/** If some hosts tag a network, the others are on access ports of that VLAN. */
function portsOf(network: GuessedNetwork, gateways: readonly GuessedGateway[]): GuessedSegment["ports"] {
  const vlan = mostFrequent(network.flatMap(({ tag }) => tag ?? []));
  const access = vlan === null ? {} : { vlan };
  return [
    ...network.flatMap(({ host, ports, tag }) =>
      ports.map((link) => ({ host, link, ...(tag === null && access) })),
    ),
    ...gateways.flatMap(({ name, links }) => {
      const link = links.get(network);
      return link === undefined ? [] : { host: name, link, ...access };
    }),
  ];
}
