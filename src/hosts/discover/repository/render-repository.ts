import { printable } from "#formats/reading/index.js";
import { groupBy, grouped } from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  hostsDownward,
  type Ip,
  isIPv6,
  type Prefix,
} from "#model/ip/index.js";
import { list, oneLine, plural, table } from "#model/text/index.js";
import type { FleetChange } from "../fleet-file/merge-fleet-file.js";
import { renderInline } from "../fleet-file/render-tree.js";
import { changeLine, section } from "../render-summary.js";
import type { SkippedFile } from "./candidate.js";
import type { DescribedRepository } from "./describe-repository.js";
import { addressesIn, subnetOf } from "./legs.js";
import { REASONS } from "./messages.js";

/** What a run has done to the working directory. */
interface Outcome {
  readonly changes: readonly FleetChange[];
  readonly problems: readonly string[];
  readonly written: readonly string[];
}

/** Renders a summary of the hosts, the skipped files and the next step. */
export function renderRepositorySummary(
  { hosts, segments, gateways, skipped }: DescribedRepository,
  { changes, problems, written }: Outcome,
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
      "Plans need these gateways' routes. If no cable or VPN leads to the other sites, set below `device`",
      gateways.flatMap(({ name, isOpen, uplinkRoutes }) =>
        isOpen ? `${name}: \`routes: ${uplinkRoutes}\`` : [],
      ),
    ),
    ...section("Skipped", skippedLines(skipped)),
    ...section("In pointsman.yaml", changes.map(changeLine)),
    ...section("Fix these errors in pointsman.yaml", problems),
    "",
    written.length === 0 ? "Nothing has changed since the last `pointsman init`." : `Wrote ${list(written)}.`,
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
  const uses = legs
    .filter(({ addresses }) => addresses.length > 0)
    .flatMap(({ host, routes, addresses }) =>
      routes
        .filter(({ destination }) => destination.length === 0)
        .map(({ gateway }) => {
          const subnet = addresses.map(subnetOf).find((one) => contains(one, gateway));
          return {
            host,
            gateway,
            next: subnet === undefined ? null : firstFree(hostsDownward(subnet), taken),
          };
        }),
    );
  const rank = ({ gateway, next }: (typeof uses)[number]): number =>
    2 * Number(next === null) + Number(isIPv6(gateway));
  const [same] = grouped(uses, ({ gateway, next }) => `${gateway} ${next}`).toSorted(
    (a, b) => rank(a[0]) - rank(b[0]) || b.length - a.length,
  );
  if (same === undefined) return null;
  const [{ gateway, next }] = same;
  const address = renderInline(formatIp(next ?? gateway));
  return `# An example change. Try it, or an edited copy, with
#   pointsman plan --change change.example.yaml
# ${next === null ? "Unedited, it sets the gateway that the hosts already have." : `It replaces the gateway ${formatIp(gateway)} by a placeholder. Do not apply it unedited.`}
version: 1
changes:
  - hosts: ${renderInline([...new Set(same.map(({ host }) => host))])}
    gateway: ${address}
${next === null ? "" : `# The networks that the new gateway forwards to.\nrouters:\n  ${address}: { forwards: ${renderInline(forwardsOf(gateway, found))} }\n`}`;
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
