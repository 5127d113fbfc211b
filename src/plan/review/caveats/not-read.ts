import {
  grouped,
  type HostId,
  holdsIp,
  hostId,
  INPUT_NAMES,
  type Issue,
  type NotRead,
  ownerOfRoute,
  type Snapshot,
} from "#model/index.js";
import { isUnparsedFirewall, type NamedInput, nameNotRead } from "#model/inputs/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { about, type NetworkEnds, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { editsFirewall, type HostEffect, isEdited, listEffects, onlyOpensFirewall } from "./host-effects.js";

const ADDRESSES: readonly HostEffect[] = ["new-address", "lost-address"];
const FORWARDING: readonly HostEffect[] = ["lost-address", "other-way", "link", "firewall"];
const TRAFFIC: readonly HostEffect[] = ["new-address", ...FORWARDING];

/** The effects that would be checked against each input: on the hosts that it belongs to, on their gateways, and on any host. */
const CHECKED: Readonly<
  Record<NotRead["input"], Partial<Record<"own" | "gateway" | "any", readonly HostEffect[]>>>
> = {
  tunnel: { own: ["k3s"] },
  pools: { any: [...ADDRESSES, "prefix", "dhcp"] },
  "pod-network": { own: [...ADDRESSES, "prefix", "link", "mtu", "lost-route"], any: ["firewall"] },
  vrrp: { own: ["lost-address", "prefix", "firewall"] },
  quorum: { any: ["lost-address", "lost-route", "link", "mtu", "firewall"] },
  connections: { own: TRAFFIC, gateway: FORWARDING },
  scan: { own: TRAFFIC, gateway: FORWARDING, any: ADDRESSES },
};

/** One objection for each input that was not read, if the change edits it or would have been checked against it. */
export function refuseNotRead(ends: NetworkEnds): readonly RefusedOutcome[] {
  const issues = [...ends.after.issues, ...ends.before.issues].filter(({ notRead }) => !notRead?.isNote);
  const firewalls = findUnknownFirewalls(ends, isUnparsedFirewall)
    .filter(({ host }) => !onlyOpensFirewall(ends, host))
    .map(({ host, issue }) => ({
      subject: `firewall:${host}`,
      why: `${describeFirewalls([host], issue)} ${issue.hint}`,
    }));
  const others = findNeededInputs(ends, issues).map(({ subject, issue }) => ({
    subject,
    why: `${describe(issue)} The change cannot be checked without that. ${issue.hint}`,
  }));
  const named = grouped([...firewalls, ...others], ({ subject }) => subject).map(([first]) => first);
  return grouped(named, ({ why }) => why).map((same) =>
    about(
      same.map(({ subject }) => subject),
      refused(same[0].why),
    ),
  );
}

/** What a plan does not cover once those objections are waived, or because an input is not modelled. */
export function findNotReadCaveats(ends: NetworkEnds): readonly Caveat[] {
  const { issues, neverCollected = [] } = ends.before;
  const needed = findNeededInputs(ends, [...ends.after.issues, ...issues, ...neverCollected]);
  const others = grouped(needed, ({ input }) => input).map(
    ([{ input, issue, isNote }]): Caveat => ({
      kind: input === "quorum" ? "quorum" : "partly-read",
      message: isNote
        ? `${describe(issue)} ${issue.hint}`
        : `The change was not fully checked against ${INPUT_NAMES[input]}.`,
      notCovered: `${INPUT_NAMES[input]} (not read)`,
    }),
  );
  const firewalls = findUnknownFirewalls(ends, ({ concerns }) => concerns === "packet-filter");
  const [first] = firewalls;
  if (first === undefined) return others;
  const hosts = firewalls.map(({ host }) => host);
  const notCovered = `the new firewall rules of ${fewQuoted(hosts)}`;
  return [{ kind: "packet-filter", message: describeFirewalls(hosts, first.issue), notCovered }, ...others];
}

function findUnknownFirewalls(
  ends: NetworkEnds,
  counts: (issue: Issue) => boolean,
): readonly { readonly host: HostId; readonly issue: Issue }[] {
  return [...ends.after.configurations].flatMap(([host, { issues }]) => {
    const issue = issues.find((each) => counts(each) && !each.isOfIpv6);
    return issue !== undefined && editsFirewall(ends, host) ? { host, issue } : [];
  });
}

function describeFirewalls(hosts: readonly HostId[], issue: Issue): string {
  return `The new firewall rules of ${fewQuoted(hosts)} were not checked, and may close SSH or a cluster port. ${describe(issue)}`;
}

/** Of the inputs that these issues are about, those that the change edits or would have been checked against. */
export function findNeededInputs(ends: NetworkEnds, issues: readonly Issue[]): readonly NamedInput[] {
  const unread = issues.flatMap(nameNotRead);
  if (unread.length === 0) return [];
  const changed = [...ends.after.snapshot.hosts.keys()]
    .map((host) => ({ host, effects: listEffects(ends, host) }))
    .filter(({ effects }) => effects.length > 0);
  return unread.filter(({ input, hosts, issue }) => {
    const { own = [], gateway = [], any = [] } = CHECKED[input];
    const isChecked = (host: HostId, effect: HostEffect): boolean =>
      any.includes(effect) ||
      (own.includes(effect) && (hosts?.includes(host) ?? true)) ||
      (gateway.includes(effect) && isGatewayOf(hosts ?? [], host, ends.before.snapshot));
    return (
      changed.some(({ host, effects }) => effects.some((effect) => isChecked(host, effect))) ||
      isEdited(ends, issue)
    );
  });
}

/** A node's routes to the pods of other nodes do not count: every plan protects that traffic. */
function isGatewayOf(users: readonly string[], id: HostId, { hosts }: Snapshot): boolean {
  const router = hosts.get(id);
  if (router === undefined) return false;
  return users.some((name) => {
    const user = hosts.get(hostId(name));
    return [...(user?.routes ?? []), ...(user?.ipv6?.routes ?? [])].some(
      (route) =>
        route.gateway !== null &&
        holdsIp(router, route.gateway) &&
        user !== undefined &&
        ownerOfRoute(route, user) === null,
    );
  });
}

function describe({ source, message }: Issue): string {
  return source === null ? message : `\`${source.file}:${source.line}\`: ${message}`;
}
