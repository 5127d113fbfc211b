import {
  type Address,
  type Host,
  type HostConfiguration,
  type HostId,
  type Issue,
  isSameValue,
  type Route,
  tryRead,
} from "#model/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { takesOtherWay } from "./other-ways.js";

/** What a change may do to a host. */
export type HostEffect =
  | "new-address"
  | "lost-address"
  | "prefix"
  /** Packets that have a route now take another way. */
  | "other-way"
  | "lost-route"
  | "link"
  | "mtu"
  | "firewall"
  | "dhcp"
  | "k3s";

/** What a change does to one host. */
export function listEffects(ends: NetworkEnds, id: HostId): readonly HostEffect[] {
  const [old, young] = [ends.before, ends.after].map(({ snapshot }) => snapshot.hosts.get(id));
  const [was, is] = [ends.before, ends.after].map(({ configurations }) => configurations.get(id));
  const differs = (part: (own: HostConfiguration) => unknown): boolean =>
    !isSameValue(withoutSources(was && part(was)), withoutSources(is && part(is)));
  const effects: readonly (readonly [HostEffect, boolean])[] = [
    ["new-address", hasOther(young, old, listAddresses)],
    ["lost-address", hasOther(old, young, listAddresses)],
    ["prefix", hasOther(young, old, listPrefixes)],
    ["other-way", changesWays(old, young, ends)],
    ["lost-route", hasOther(old, young, listRoutes)],
    ["link", hasOther(old, young, listLinks)],
    ["mtu", hasOther(old, young, listMtus)],
    ["firewall", editsFirewall(ends, id)],
    ["dhcp", differs(({ dhcpRanges, dhcpReservations = [] }) => [dhcpRanges, dhcpReservations])],
    ["k3s", differs(({ k3s }) => k3s)],
  ];
  return effects.flatMap(([effect, happens]) => (happens ? effect : []));
}

/** A file that was not understood may change although its rules do not. One that also sets interfaces is compared line by line. */
export function editsFirewall(ends: NetworkEnds, host: HostId): boolean {
  const [old = [], young = []] = [ends.before, ends.after].map((end) => end.configurations.get(host)?.rules);
  const { steps = [] } = ends.after.configurations.get(host) ?? {};
  const [was = [], is = []] = [ends.before, ends.after].map((end) =>
    (end.configurations.get(host)?.issues ?? [])
      .filter(({ concerns }) => concerns === "packet-filter")
      .filter(
        ({ source }) =>
          !steps.some((step) => step.source.file === source?.file && step.operation.kind !== "sysctl"),
      ),
  );
  return (
    was.length !== is.length ||
    old.length !== young.length ||
    old.some(({ name, text }, index) => name !== young[index]?.name || text !== young[index]?.text) ||
    [...was, ...is].some((issue) => isEdited(ends, issue))
  );
}

const OPENS = /^\s*(?:#.*|<(?:service|port|protocol) [^<>]*\/>|-A .* -j ACCEPT|[^{};]* accept)?\s*$/;

/** Whether a host's firewall files only gain lines that let traffic pass. That closes nothing, whatever their other lines do. */
export function onlyOpensFirewall({ before, after }: NetworkEnds, host: HostId): boolean {
  const paths = [before, after].flatMap(({ configurations }) => {
    const { rules = [], issues = [] } = configurations.get(host) ?? {};
    const unread = issues.filter(({ concerns }) => concerns === "packet-filter");
    return [...rules, ...unread].flatMap(({ source }) => source?.file ?? []);
  });
  const edits = [...new Set(paths)]
    .map((path) => [before, after].map(({ tree }) => tryRead(() => tree?.readOriginal(path)) ?? ""))
    .filter(([old, young]) => old !== young);
  return edits.length > 0 && edits.every(([old = "", young = ""]) => onlyGains(old, young, OPENS));
}

function onlyGains(old: string, young: string, allowed: RegExp): boolean {
  const kept = old.split("\n");
  let found = 0;
  for (const line of young.split("\n")) {
    if (line === kept[found]) found += 1;
    else if (!allowed.test(line)) return false;
  }
  return found === kept.length;
}

/** Whether the change edits the file that an issue is about. */
export function isEdited({ before, after }: NetworkEnds, { source }: Issue): boolean {
  const [old, young] = [before, after].map(
    ({ tree }) => source && tryRead(() => tree?.readOriginal(source.file)),
  );
  return old !== young;
}

/** Whether one host has an entry that the other lacks. */
function hasOther(
  one: Host | undefined,
  other: Host | undefined,
  list: (host: Host) => readonly unknown[],
): boolean {
  return one !== other && one !== undefined && listOthers(one, other, list).length > 0;
}

function listOthers<T>(one: Host, other: Host | undefined, list: (host: Host) => readonly T[]): readonly T[] {
  const known = new Set(other && list(other).map(withoutSources));
  return list(one).filter((entry) => !known.has(withoutSources(entry)));
}

function withoutSources(value: unknown): string {
  return JSON.stringify(value ?? null, (key, each) => {
    if (/sources?$/i.test(key)) return undefined;
    return typeof each === "bigint" ? `${each}` : each;
  });
}

function listAddresses(host: Host): readonly unknown[] {
  return listPrefixes(host).map(({ ip, link }) => [ip, link]);
}

function listPrefixes({ addresses, ipv6 }: Host): readonly Pick<Address, "ip" | "length" | "link">[] {
  return [...addresses, ...(ipv6?.addresses ?? [])]
    .filter(({ scope }) => scope === "global")
    .map(({ ip, length, link }) => ({ ip, length, link }));
}

function changesWays(old: Host | undefined, young: Host | undefined, { before }: NetworkEnds): boolean {
  if (old === undefined || young === undefined || old === young) return false;
  const rulesOf = ({ rules, ipv6 }: Host): readonly unknown[] => [...rules, ...(ipv6?.rules ?? [])];
  const routesOf = ({ routes, ipv6 }: Host): readonly Route[] => [...routes, ...(ipv6?.routes ?? [])];
  const changed = [...listOthers(old, young, routesOf), ...listOthers(young, old, routesOf)];
  return (
    withoutSources(rulesOf(old)) !== withoutSources(rulesOf(young)) ||
    takesOtherWay(old, young, changed, before.snapshot)
  );
}

function listRoutes({ routes, rules, ipv6 }: Host): readonly unknown[] {
  return [...routes, ...rules, ...(ipv6?.routes ?? []), ...(ipv6?.rules ?? [])];
}

function listLinks({ links }: Host): readonly unknown[] {
  return links.map(({ name, type, master, isUp }) => [name, type, master, isUp]);
}

function listMtus({ links }: Host): readonly unknown[] {
  return links.map(({ name, mtu }) => [name, mtu]);
}
