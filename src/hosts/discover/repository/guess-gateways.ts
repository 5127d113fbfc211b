import { distinctBy, groupBy, mostFrequent } from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  hostPrefix,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  isUnicastIp,
  prefix,
} from "#model/ip/index.js";
import { compact, type TreeMap, unlessEmpty } from "../fleet-file/described.js";
import { type GuessedSegment, type HostLeg, isPublic } from "./guess-segments.js";

/** A router that hosts use, and that no file describes. */
export interface GuessedGateway {
  readonly name: string;
  readonly isInternet: boolean;
  /** Its interface on each segment. */
  readonly links: ReadonlyMap<GuessedSegment, string>;
  readonly device: TreeMap;
}

type Use = HostLeg["routes"][number] & { readonly leg: HostLeg; readonly segment: GuessedSegment };

const INTERNET = "internet";

/**
 * Makes a device of each next hop that is not `owned`. The default gateways of public addresses reach each other, so they are one
 * device. Nothing shows that private ones do.
 */
export function guessGateways(
  segments: readonly GuessedSegment[],
  owned: ReadonlySet<Ip>,
): readonly GuessedGateway[] {
  const names = new Map<Use, string>();
  for (const segment of segments) {
    const uses = segment
      .filter(({ addresses }) => addresses.length > 0)
      .flatMap((leg) => leg.routes.map((route) => ({ ...route, leg, segment })));
    for (const [gateway, same] of groupBy(uses, (use) => use.gateway)) {
      const name =
        owned.has(gateway) || !isUnicastIp(gateway) ? null : routerOf(same.find(isDefault) ?? same[0], owned);
      if (name !== null) for (const use of same) names.set(use, name);
    }
  }
  return [...groupBy(names.keys(), (use) => names.get(use) ?? "")].map(([name, uses]) =>
    describe(name, uses),
  );
}

function isDefault({ destination }: HostLeg["routes"][number]): boolean {
  return destination.length === 0;
}

/** A leg's default gateways of both families are one router. null: it is the link-local address of a host. */
function routerOf(use: Use, owned: ReadonlySet<Ip>): string | null {
  const { leg, gateway } = use;
  const four =
    isIPv6(gateway) && isDefault(use)
      ? leg.routes.find((one) => isDefault(one) && !isIPv6(one.gateway))
      : undefined;
  if (four !== undefined && owned.has(four.gateway) && isLinkLocalIp(gateway)) return null;
  if (isDefault(use) && isPublic(leg)) return INTERNET;
  const ip = four?.gateway ?? gateway;
  return `gateway-${isLinkLocalIp(ip) ? `${leg.host}-${leg.link}` : formatIp(ip).replaceAll(/[.:]+/g, "-")}`;
}

function describe(name: string, uses: readonly Use[]): GuessedGateway {
  const sides = [...groupBy(uses, ({ segment }) => segment)].map(([segment, same], index) => {
    const link = index === 0 ? "lan" : `lan${index + 1}`;
    const held = segment.flatMap(({ addresses }) => addresses);
    const own = distinctBy(same, ({ gateway }) => gateway).map(({ gateway: ip }) => {
      const lengths = held
        .filter((one) => contains(prefix(one.ip, one.length), ip))
        .map(({ length }) => length);
      return {
        ip,
        length: mostFrequent(lengths) ?? (isIPv6(ip) && isLinkLocalIp(ip) ? 64 : hostPrefix(ip).length),
      };
    });
    // A gateway outside a host's subnet needs a route back to it.
    const beyond = same
      .flatMap(({ leg, gateway }) => leg.addresses.filter(({ ip }) => isIPv6(ip) === isIPv6(gateway)))
      .filter(({ ip }) => !own.some((one) => contains(prefix(one.ip, one.length), ip)))
      .map(({ ip, length }) => [formatPrefix(prefix(ip, length)), link] as const);
    return { segment, link, own, beyond };
  });
  // With a guessed default route, flows to the fleet's other subnets would count as lost. Without, they are unknown.
  return {
    name,
    isInternet: name === INTERNET,
    links: new Map(sides.map(({ segment, link }) => [segment, link])),
    device: compact({
      links: Object.fromEntries(
        sides.map(({ link, own }) => [link, own.map(({ ip, length }) => `${formatIp(ip)}/${length}`)]),
      ),
      routes: unlessEmpty(Object.fromEntries(sides.flatMap(({ beyond }) => beyond))),
    }),
  };
}
