import {
  distinctBy,
  grouped,
  type Host,
  type HostConfiguration,
  type HostId,
  INPUT_NAMES,
  type Issue,
  isSameValue,
  type NotRead,
  tryRead,
} from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";

/** What a change may do to a host. */
type Effect =
  | "new-address"
  | "lost-address"
  | "new-route"
  | "lost-route"
  | "link"
  | "firewall"
  | "dhcp"
  | "k3s";

const ADDRESSES: readonly Effect[] = ["new-address", "lost-address"];
const TRAFFIC: readonly Effect[] = [...ADDRESSES, "new-route", "lost-route", "link", "firewall"];

/** The effects that would be checked against each input: on the hosts that it belongs to, and on any host. */
const CHECKED: Readonly<Record<NotRead["input"], Record<"own" | "any", readonly Effect[]>>> = {
  tunnel: { own: ["k3s"], any: [] },
  pools: { own: [], any: [...ADDRESSES, "dhcp"] },
  "pod-network": { own: [...ADDRESSES, "link", "lost-route"], any: ["firewall"] },
  vrrp: { own: ["lost-address", "firewall"], any: [] },
  quorum: { own: [], any: ["lost-address", "lost-route", "link", "firewall"] },
  connections: { own: TRAFFIC, any: [] },
  scan: { own: TRAFFIC, any: ADDRESSES },
};

/** One caveat for each kind of input that was not read, if the change edits it or would have been checked against it. */
export function findNotReadCaveats(ends: NetworkEnds): readonly Caveat[] {
  return [...findUnknownFirewalls(ends), ...findOtherInputs(ends)];
}

function findUnknownFirewalls(ends: NetworkEnds): readonly Caveat[] {
  const found = [...ends.after.configurations].flatMap(([host, { issues }]) => {
    const issue = issues.find(({ concerns, isOfIpv6 }) => concerns === "packet-filter" && !isOfIpv6);
    return issue !== undefined && editsFirewall(ends, host) ? { host, issue } : [];
  });
  const [first] = found;
  if (first === undefined) return [];
  const hosts = fewQuoted(found.map(({ host }) => host));
  return [
    {
      kind: "packet-filter",
      message: `The new firewall rules of ${hosts} were not checked, and may close SSH or a cluster port. ${describe(first.issue)}`,
      notCovered: `the new firewall rules of ${hosts}`,
    },
  ];
}

/** A file that was not understood may change although its rules do not. One that also sets interfaces is compared line by line. */
function editsFirewall(ends: NetworkEnds, host: HostId): boolean {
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

function isEdited({ before, after }: NetworkEnds, { source }: Issue): boolean {
  const [old, young] = [before, after].map(
    ({ tree }) => source && tryRead(() => tree?.readOriginal(source.file)),
  );
  return old !== young;
}

function findOtherInputs(ends: NetworkEnds): readonly Caveat[] {
  const unread = [...ends.after.issues, ...ends.before.issues].flatMap((issue) =>
    issue.notRead === undefined || issue.notRead.isSuperseded ? [] : { ...issue.notRead, issue },
  );
  if (unread.length === 0) return [];
  const effects = [...ends.after.snapshot.hosts.keys()].flatMap((host) =>
    listEffects(ends, host).map((effect) => ({ host, effect })),
  );
  const needed = unread.filter(({ input, hosts, issue }) => {
    const { own, any } = CHECKED[input];
    const isChecked = ({ host, effect }: (typeof effects)[number]): boolean =>
      any.includes(effect) || (own.includes(effect) && (hosts?.includes(host) ?? true));
    return effects.some(isChecked) || isEdited(ends, issue);
  });
  return grouped(needed, ({ input }) => input).map((same) => {
    const [{ input, issue }] = same;
    const others = distinctBy(same, (each) => describe(each.issue)).length > 1;
    return {
      kind: input === "quorum" ? "quorum" : "partly-read",
      message: `${describe(issue)} The change was not checked against ${others ? "this or the others that `pointsman check` lists" : "this"}. ${issue.hint}`,
      notCovered: `${INPUT_NAMES[input]} (not read)`,
    };
  });
}

function describe({ source, message }: Issue): string {
  return source === null ? message : `\`${source.file}:${source.line}\`: ${message}`;
}

function listEffects(ends: NetworkEnds, id: HostId): readonly Effect[] {
  const [old, young] = [ends.before, ends.after].map(({ snapshot }) => snapshot.hosts.get(id));
  const [was, is] = [ends.before, ends.after].map(({ configurations }) => configurations.get(id));
  const differs = (part: (own: HostConfiguration) => unknown): boolean =>
    !isSameValue(withoutSources(was && part(was)), withoutSources(is && part(is)));
  const effects: readonly (readonly [Effect, boolean])[] = [
    ["new-address", hasOther(young, old, listAddresses)],
    ["lost-address", hasOther(old, young, listAddresses)],
    ["new-route", hasOther(young, old, listRoutes)],
    ["lost-route", hasOther(old, young, listRoutes)],
    ["link", hasOther(old, young, listLinks)],
    ["firewall", editsFirewall(ends, id)],
    ["dhcp", differs(({ dhcpRanges, dhcpReservations = [] }) => [dhcpRanges, dhcpReservations])],
    ["k3s", differs(({ k3s }) => k3s)],
  ];
  return effects.flatMap(([effect, happens]) => (happens ? effect : []));
}

/** Whether one host has an entry that the other lacks. */
function hasOther(
  one: Host | undefined,
  other: Host | undefined,
  list: (host: Host) => readonly unknown[],
): boolean {
  if (one === other || one === undefined) return false;
  const known = new Set(other && list(other).map(withoutSources));
  return list(one).some((entry) => !known.has(withoutSources(entry)));
}

function withoutSources(value: unknown): string {
  return JSON.stringify(value ?? null, (key, each) => {
    if (/sources?$/i.test(key)) return undefined;
    return typeof each === "bigint" ? `${each}` : each;
  });
}

function listAddresses({ addresses, ipv6 }: Host): readonly unknown[] {
  return [...addresses, ...(ipv6?.addresses ?? [])]
    .filter(({ scope }) => scope === "global")
    .map(({ ip, length, link }) => [ip, length, link]);
}

function listRoutes({ routes, rules, ipv6 }: Host): readonly unknown[] {
  return [...routes, ...rules, ...(ipv6?.routes ?? []), ...(ipv6?.rules ?? [])];
}

function listLinks({ links }: Host): readonly unknown[] {
  return links.map(({ name, type, mtu, master, isUp }) => [name, type, mtu, master, isUp]);
}
