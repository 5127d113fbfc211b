import { groupBy, ownersOf, type Snapshot, snapshotIn } from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { number } from "../document/words.js";
import type { Subjects } from "../subjects/subjects.js";

/** The hosts that a report knows. */
export interface Hosts {
  /** The state that is drawn; null if no subject has one. */
  readonly snapshot: Snapshot | null;
  readonly names: readonly string[];
  /** `node`, `router` and so on; `host` if the role is unknown. */
  readonly roleOf: (host: string) => string;
  /** The host that has an address at any time in the report. Any other text is returned unchanged. */
  readonly ownerOf: (address: string) => string;
}

/** Gathers the hosts of all subjects: those of the network and the plan first. */
export function findHosts({ network, plan, run, diagnosis, watch }: Subjects): Hosts {
  const states = [network?.snapshot, plan?.before, plan?.after].flatMap((state) => state ?? []);
  const owners = new Map(
    states
      .toReversed()
      .flatMap((state) => [state, snapshotIn(state, IPV6)])
      .flatMap((state) => [...ownersOf(state)].map(([ip, [host]]) => [formatIp(ip), host] as const)),
  );
  const ownerOf = (address: string): string => owners.get(address) ?? address;
  const roles = new Map<string, string>([
    ...(plan?.plan.hosts ?? []).map(({ name, role }) => [name, role] as const),
    ...(network?.fleet?.hosts ?? []).map(({ id, role }) => [id, role] as const),
  ]);
  const named = [
    ...states.flatMap((state) => [...state.hosts.keys()].filter((host) => !isWiringHost(host))),
    ...(run?.program.hosts ?? []),
    ...(diagnosis?.symptoms ?? []).flatMap(({ from, to }) => [from, to]),
    ...(watch ?? []).flatMap(({ hosts, flows }) => [
      ...hosts,
      ...flows.flatMap(({ from, to }) => [from, to]),
    ]),
  ];
  return {
    snapshot: states[0] ?? null,
    names: [...new Set(named.map(ownerOf))],
    roleOf: (host) => (roles.get(host) ?? "other").replace(/^other$/, "host"),
    ownerOf,
  };
}

/** A host alone, or several of one role. */
export interface HostGroup {
  readonly name: string;
  readonly hosts: readonly string[];
}

/** How hosts are grouped. */
export interface Folding {
  /** Hosts that are shown individually, the most important first. */
  readonly notable: readonly string[];
  readonly most: number;
  readonly roleOf: Hosts["roleOf"];
}

/** The four roles, plus one slot for an unknown role in a plan file. */
const ROLES = 5;

/** Returns at most `most` groups: one per host if they fit; otherwise the notable hosts individually and the rest by role. */
export function groupHosts(
  names: readonly string[],
  { notable, most, roleOf }: Folding,
): readonly HostGroup[] {
  const single = (name: string): HostGroup => ({ name, hosts: [name] });
  if (names.length <= most) return names.map(single);
  const known = new Set(names);
  const roles = [...new Set(names.map(roleOf))].slice(0, ROLES - 1);
  const alone = new Set(
    [...new Set(notable)].filter((host) => known.has(host)).slice(0, most - roles.length - 1),
  );
  const roleFor = (host: string): string => (roles.includes(roleOf(host)) ? roleOf(host) : "host");
  const taken = new Set([...alone].map(roleFor));
  const rest = groupBy(
    names.filter((host) => !alone.has(host)),
    roleFor,
  );
  return [
    ...[...alone].map(single),
    ...[...rest].map(([role, hosts]) =>
      hosts.length === 1
        ? single(hosts[0] ?? "")
        : { name: `${number(hosts.length)} ${taken.has(role) ? "other " : ""}${role}s`, hosts },
    ),
  ];
}

/** The index of each host's group. */
export function placesOf(groups: readonly HostGroup[]): ReadonlyMap<string, number> {
  return new Map(groups.flatMap(({ hosts }, place) => hosts.map((host) => [host, place] as const)));
}

/** The hosts that occur much more often than most, the most frequent first. */
export function standOut(named: readonly string[], among: number): readonly string[] {
  const counts = [...groupBy(named, (host) => host)].map(([host, { length }]) => ({ host, length }));
  counts.sort((a, b) => b.length - a.length);
  const usual = counts[Math.floor(among / 2)]?.length ?? 0;
  return counts.flatMap(({ host, length }) => (length > 2 * usual ? [host] : []));
}
