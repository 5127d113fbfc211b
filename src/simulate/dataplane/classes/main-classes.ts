import { everyStage, holdsIp, type Segment, type StagedHost } from "#model/index.js";
import { hostPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { classifyHosts, type FleetClasses } from "./classes.js";
import { listLookedUp } from "./far-routes.js";
import { eachClaim } from "./homes.js";
import { isMacName, type Name, prefixOfName } from "./names.js";
import { buildOverlaps } from "./overlaps.js";
import { findOverlayTables } from "./overlay-facts.js";
import { findRuleFacts } from "./rule-facts.js";
import { removeSideLinks } from "./side-links.js";

/** In a smaller fleet, a second classification costs more than it saves. */
const MIN_CLASSES = 4;

/** Like `classifyHosts`, with the wider classes for flows that meet no side link. */
export function classifyWithMain(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
  ports: readonly number[] = [],
  special: readonly Prefix[] | null = null,
): FleetClasses {
  const all = classifyHosts(hosts, segments, ports, special);
  if (new Set(all.names).size < MIN_CLASSES || hosts[0]?.stages[0]?.isIpv6View) return all;
  const main = removeSideLinks(hosts, segments, (rest) => [...listNamed(rest), ...(special ?? [])]);
  if (main === null) return all;
  const classes = classifyHosts(main.hosts, main.segments, ports, special);
  // A flow to an address that its host gives up may go on to that of a side link.
  const isLeftOut = buildOverlaps([...main.sideNetworks, ...hosts.flatMap(listGivenUp).map(hostPrefix)]);
  return { ...all, main: { hosts: main.hosts, classes, covers: (to) => !isLeftOut(hostPrefix(to)) } };
}

function listNamed(hosts: readonly StagedHost[]): readonly Prefix[] {
  const names = new Set<Name>(hosts.flatMap(listLookedUp));
  for (const host of hosts) eachClaim(host, (name) => names.add(name));
  for (const { nodes } of findOverlayTables(hosts).tables.keys())
    for (const { address } of nodes) names.add(address);
  for (const { translated } of findRuleFacts(hosts.flatMap(everyStage))?.values() ?? [])
    for (const name of translated) names.add(name);
  return [...names].flatMap((name) => (isMacName(name) ? [] : prefixOfName(name)));
}

function listGivenUp(host: StagedHost): readonly Ip[] {
  const [first, ...others] = everyStage(host);
  return (first?.addresses ?? []).flatMap(({ ip }) =>
    others.every((stage) => holdsIp(stage, ip)) ? [] : ip,
  );
}
