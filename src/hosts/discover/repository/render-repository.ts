import { printable } from "#formats/reading/index.js";
import { groupBy, grouped } from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  hostPrefix,
  hostsDownward,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import { list, oneLine, plural, table } from "#model/text/index.js";
import type { FleetChange } from "../fleet-file/merge-fleet-file.js";
import { renderInline } from "../fleet-file/render-tree.js";
import { changeLine, section } from "../render-summary.js";
import type { SkippedFile } from "./candidate.js";
import type { DescribedRepository } from "./describe-repository.js";
import type { PlacedLeg } from "./guess-networks.js";
import { addressesIn, subnetOf } from "./legs.js";
import { REASONS } from "./messages.js";

/** What a run has done to the working directory. */
interface Outcome {
  readonly changes: readonly FleetChange[];
  readonly problems: readonly string[];
  readonly written: readonly string[];
  readonly hasExample: boolean;
}

/** Renders a summary of the hosts, the skipped files and the next step. */
export function renderRepositorySummary(
  { hosts, segments, gateways, skipped }: DescribedRepository,
  { changes, problems, written, hasExample }: Outcome,
): string {
  const rows = hosts.map(({ name, os, path, legs }) => {
    const addresses = legs.flatMap((leg) =>
      leg.addresses.map(({ ip, length }) => formatPrefix({ address: ip, length })),
    );
    return [name, `${os}: ${printable(path)}`, list(addresses, 2) || "no static address found"];
  });
  const lines = [
    `Found ${plural(hosts.length, "host")} in the config files. No host was contacted.`,
    ...table(rows),
    `Guessed ${plural(segments.size, "segment")} and ${plural(gateways.length, "gateway device")}. Comments in pointsman.yaml mark each guess.`,
    ...section(
      "Flows to other sites stay unknown until pointsman.yaml has the routes of",
      gateways.flatMap(({ name, isOpen }) => (isOpen ? name : [])),
    ),
    ...section(
      "Guessed NIC names, which no file states (correct them before you apply a plan)",
      hosts.flatMap(({ name, unnamed }) =>
        unnamed.length > 0 ? `${name}: ${list(unnamed.map((nic) => nic.name))}` : [],
      ),
    ),
    ...section(
      "Firewall rules that are taken to be loaded at boot",
      hosts.flatMap(({ name, entries }) =>
        entries.flatMap(({ dialect, path }) =>
          dialect === "netfilter" ? `${name}: ${printable(path)}` : [],
        ),
      ),
    ),
    ...section("Skipped", skippedLines(skipped)),
    ...section("In pointsman.yaml", changes.map(changeLine)),
    ...section("Fix these errors in pointsman.yaml", problems),
    "",
    written.length === 0 ? "Nothing has changed since the last `pointsman init`." : `Wrote ${list(written)}.`,
    ...(hasExample ? [] : ["There is no example change, because no static gateway was found."]),
    "Next: pointsman check",
  ];
  return `${lines.join("\n")}\n`;
}

const MOST_NAMED = 6;

/** The skipped files, below their reasons. */
export function skippedLines(skipped: readonly SkippedFile[]): readonly string[] {
  return [...groupBy(skipped, ({ reason }) => reason)].flatMap(([reason, same]) => [
    `${REASONS[reason]}:`,
    ...same
      .slice(0, MOST_NAMED)
      .map(
        ({ path, system, other, error }) =>
          `  ${printable(system ? `${path}#${system}` : path)}${other ? ` (kept: ${other})` : ""}${error ? ` (${oneLine(error)})` : ""}`,
      ),
    ...(same.length > MOST_NAMED ? [`  and ${same.length - MOST_NAMED} more`] : []),
  ]);
}

/** A change file that moves the users of the most common gateway to an unused address; null if no host has a static gateway. */
export function renderGatewayChange(found: DescribedRepository): string | null {
  const { hosts, networks } = found;
  const legs = networks.flat();
  const taken = new Set([
    ...hosts.flatMap(({ configuration }) => addressesIn(configuration).map(({ ip }) => ip)),
    ...legs.flatMap(({ routes }) => routes.map(({ gateway }) => gateway)),
  ]);
  const uses = networks.flatMap((network, index) =>
    network.flatMap((leg) => findMoves(leg, taken).map((move) => ({ ...move, index }))),
  );
  const rank = ({ gateway, next, isOutside }: GatewayMove): number =>
    4 * Number(next === null) + 2 * Number(isOutside) + Number(isIPv6(gateway));
  const [same] = grouped(uses, ({ index, gateway, next }) => `${index} ${gateway} ${next}`).toSorted(
    (a, b) => rank(a[0]) - rank(b[0]) || b.length - a.length,
  );
  if (same === undefined) return null;
  const [{ gateway, next, isOutside }] = same;
  const address = renderInline(formatIp(next ?? gateway));
  const router =
    next !== null && isOutside ? renderInline(`${formatIp(next)}/${around(next).length}`) : address;
  const hasOtherGateway = ({ host, link }: GatewayMove): boolean =>
    uses.some(
      (other) => other.host === host && other.link !== link && isIPv6(other.gateway) === isIPv6(gateway),
    );
  const entries = [...groupBy(same, (move) => (hasOtherGateway(move) ? move.link : null))].flatMap(
    ([link, moves]) => [
      `  - hosts: ${renderInline([...new Set(moves.map(({ host }) => host))])}`,
      ...(link === null ? [] : [`    link: ${renderInline(link)}`]),
      `    gateway: ${address}`,
      ...(isOutside ? ["    onlink: true"] : []),
    ],
  );
  return `# An example change. Try it, or an edited copy, with
#   pointsman plan --change change.example.yaml
# ${next === null ? "Unedited, it sets the gateway that the hosts already have." : `It replaces the gateway ${formatIp(gateway)} by a placeholder. Do not apply it unedited.`}
version: 1
changes:
${entries.join("\n")}
${next === null ? "" : `# The networks that the new gateway forwards to.\nrouters:\n  ${router}: { forwards: ${renderInline(forwardsOf(gateway, found))} }\n`}`;
}

interface GatewayMove {
  readonly host: string;
  readonly link: string;
  readonly gateway: Ip;
  readonly next: Ip | null;
  /** The new gateway is in no subnet of the host. */
  readonly isOutside: boolean;
}

/** A host's own address is no gateway. One outside its subnets, or in a full one, is replaced by an address nearby. */
function findMoves(
  { host, link, routes, addresses }: PlacedLeg,
  taken: ReadonlySet<Ip>,
): readonly GatewayMove[] {
  if (addresses.length === 0) return [];
  return routes
    .filter(
      ({ destination, gateway }) => destination.length === 0 && addresses.every(({ ip }) => ip !== gateway),
    )
    .map(({ gateway }) => {
      const isLocal = isIPv6(gateway) && isLinkLocalIp(gateway);
      const subnet = isLocal
        ? around(gateway)
        : addresses.map(subnetOf).find((one) => contains(one, gateway));
      const inside = subnet === undefined ? null : firstFree(hostsDownward(subnet), taken);
      const next = inside ?? firstFree(hostsDownward(around(gateway)), taken);
      return { host, link, gateway, next, isOutside: next !== inside };
    });
}

function around(ip: Ip): Prefix {
  return prefix(ip, hostPrefix(ip).length - 8);
}

/** If the old gateway may lead to other subnets of the fleet, the new one must pass traffic on to it. */
function forwardsOf(old: Ip, { hosts, gateways }: DescribedRepository): readonly string[] {
  const owner = hosts.find(({ configuration }) => addressesIn(configuration).some(({ ip }) => ip === old));
  const served = gateways
    .map(({ links }) => [...links.keys()].flat())
    .find((legs) => legs.some(({ routes }) => routes.some(({ gateway }) => gateway === old)));
  const isBeyond = (network: Prefix): boolean =>
    isIPv6(network.address) === isIPv6(old) && !contains(network, old);
  const addresses = owner ? addressesIn(owner.configuration) : (served ?? []).flatMap((leg) => leg.addresses);
  const routed = (owner?.legs ?? []).flatMap(({ routes }) => routes.map(({ destination }) => destination));
  const others = [...addresses.filter(({ scope }) => scope === "global").map(subnetOf), ...routed].filter(
    isBeyond,
  );
  if (others.length === 0 && !gateways.some(({ isOpen }) => isOpen)) return ["default"];
  return ["default", ...new Set(routed.filter(isBeyond).map(formatPrefix))].map(
    (network) => `${network} via ${formatIp(old)}`,
  );
}

function firstFree(addresses: Iterable<Ip>, taken: ReadonlySet<Ip>): Ip | null {
  for (const ip of addresses) if (!taken.has(ip)) return ip;
  return null;
}
