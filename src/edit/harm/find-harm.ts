import { findLinkUses, findLostLinks, type LostLink } from "#edit/pins/index.js";
import type { EditRefusal } from "#formats/editing/index.js";
import type { Scans } from "#formats/pins/index.js";
import {
  addressesOfLink,
  distinctBy,
  formatSource,
  grouped,
  type Host,
  type HostId,
  isDefaultRoute,
  type LinkName,
  linkOf,
  portsOfLink,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { type Family, formatIp, IPV4, IPV6 } from "#model/ip/index.js";
import { isVlanAware } from "#model/stack/index.js";
import { fewQuoted } from "#model/text/index.js";
import { about, type NetworkEnds, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { harm } from "./messages.js";
import { dropsNodePorts } from "./node-ports.js";
import { leasingLinks, listOfKubeVip, statedIps } from "./stated.js";

type HostHarm = EditRefusal & { readonly host: HostId };

/** What is known of the hosts besides their files. */
interface Collected {
  readonly live: Snapshot | undefined;
  readonly openScans?: (network: Network) => Scans;
}

/** The kind of the objections that `findHarm` leads to. Each has its host as its subject. */
export const HARMED_PROGRAMS = "harmed-programs";

/** `findHarm` as the objections to a plan. */
export function refuseHarm(
  ends: OpenedChange,
  openScans: (network: Network) => Scans,
): readonly RefusedOutcome[] {
  const live = ends.liveStart === null ? undefined : ends.before.snapshot;
  const byHost = grouped(findHarm(ends, { live, openScans }), ({ host }) => host);
  return grouped(byHost, (own) => own.map(({ message }) => message).join()).map((alike) => {
    const hosts = alike.map(([{ host }]) => host);
    const reasons = alike[0].map(({ message, hint, source }) => {
      const place = source === null ? "" : ` (${formatSource(source)})`;
      return `On ${fewQuoted(hosts)}${place}: ${message} ${hint}`;
    });
    const lines = alike
      .flat()
      .flatMap(({ source }) => (source === null ? [] : `${source.file}:${source.line}`));
    return about(hosts, { ...refused(reasons.join(" ")), lines });
  });
}

/** What the change is known to break on each host. Its location is one that the operator can open. */
export function findHarm(ends: OpenedChange, collected: Collected): readonly HostHarm[] {
  const moves = findLostLinks(ends).filter(({ to }) => to !== null);
  const live = collected.live?.hosts ?? new Map<HostId, Host>();
  const found = [
    ...moves.flatMap((move) => findRule(ends, move, live.get(move.host))),
    ...(moves.length === 0 ? [] : findHolders(ends, moves, collected)),
    ...moves.flatMap((move) => findUnlisted(ends, move, live.get(move.host))),
    ...moves.flatMap((move) => findNodePorts(ends, move, live.get(move.host))),
    ...[...live.values()].flatMap((host) => findUntagged(ends, host)),
    ...findStoppedForwarding(ends),
  ];
  return distinctBy(found, ({ host, message }) => `${host} ${message}`);
}

/** A firewall that also names the new interface has been prepared for the move. */
function findRule(
  { before, after }: NetworkEnds,
  move: LostLink,
  live: Host | undefined,
): readonly HostHarm[] {
  const { host } = move;
  const findStale = <Rule extends { readonly text: string }>(
    rules: readonly Rule[] = [],
  ): Rule | undefined =>
    rules.some(({ text }) => names(text, move.to))
      ? undefined
      : rules.find(({ text }) => names(text, move.link));
  const old = findStale(before.configurations.get(host)?.rules);
  const kept = findStale(after.configurations.get(host)?.rules);
  if (kept !== undefined)
    return [
      {
        host,
        ...harm.rule(move, old?.text === kept.text ? before.placeOf(old.source) : after.placeOf(kept.source)),
      },
    ];
  // The change itself replaces the loaded rules.
  if (old !== undefined) return [];
  const loaded = [...(live?.firewall?.files ?? []), ...(live?.ipv6?.firewall?.files ?? [])].flatMap(
    ([name, text]) => (/^(?:ip6?tables|nft)/.test(name) ? { text } : []),
  );
  return findStale(loaded) === undefined ? [] : [{ host, ...harm.rule(move, null) }];
}

function names(text: string, link: string | null): boolean {
  return link !== null && text.includes(link) && text.split(/[^\w.-]+/).includes(link);
}

function findHolders(
  ends: OpenedChange,
  moves: readonly LostLink[],
  { live, openScans }: Collected,
): readonly HostHarm[] {
  const scans = (live && openScans?.(ends.before)) ?? { hosts: new Map(), tree: null };
  return findLinkUses(ends, moves, scans).flatMap(
    ({ lost, where, place, named: { kind, key, line = 1 } }) => {
      const { host } = lost;
      const mayHold = listOfKubeVip(ends.before, host).length > 0;
      if (key?.startsWith("vip_") && mayHold && (where === "shared" || hasDefaultRoute(ends.before, lost)))
        return { host, ...harm.holders(lost, key, place) };
      if (where === "shared") return [];
      const program = /kube-vip.*\.ya?ml$/.test(place) ? "kube-vip" : kind;
      if (program !== "keepalived" && program !== "kube-vip") return [];
      const source = { file: place, line, column: 1 };
      return { host, ...harm.holder(lost, program, where === "copy" ? ends.after.placeOf(source) : source) };
    },
  );
}

function hasDefaultRoute({ snapshot }: Network, { host, link }: LostLink): boolean {
  const defaults = snapshot.hosts.get(host)?.routes.filter(isDefaultRoute) ?? [];
  return defaults.length > 0 && defaults.every((route) => route.link === link);
}

function findUnlisted(
  { before, after }: NetworkEnds,
  move: LostLink,
  live: Host | undefined,
): readonly HostHarm[] {
  const { host, link } = move;
  if (live === undefined) return [];
  const known = [...statedIps(before, host), ...statedIps(after, host), ...listOfKubeVip(before, host)];
  const unlisted = (family: Family) =>
    addressesOfLink(viewOf(live, family), link).filter(
      ({ ip, scope }) => scope === "global" && !known.includes(ip),
    );
  const leases = leasingLinks(before, host).includes(link) ? 1 : 0;
  // OpenWrt derives static addresses from `ip6assign`, and those move with their interface.
  const isOpenWrt = before.fleet?.hosts.some(({ id, os }) => id === host && os === "openwrt");
  const other =
    unlisted(IPV4)[leases] ?? unlisted(IPV6).find(({ origin }) => origin === undefined && !isOpenWrt);
  return other === undefined ? [] : [{ host, ...harm.unlisted(move, formatIp(other.ip)) }];
}

function findNodePorts(ends: NetworkEnds, move: LostLink, live: Host | undefined): readonly HostHarm[] {
  return live && dropsNodePorts(ends, move, live) ? [{ host: move.host, ...harm.nodePorts(move) }] : [];
}

function findUntagged({ before, after }: NetworkEnds, live: Host): readonly HostHarm[] {
  const old = (before.booted ?? before.snapshot).hosts.get(live.id);
  const next = (after.booted ?? after.snapshot).hosts.get(live.id);
  if (old === undefined || next === undefined) return [];
  const guests = old.links.filter(isVlanAware).flatMap(({ name }) => {
    const bridge = linkOf(next, name);
    return bridge === null || isVlanAware(bridge) ? [] : findTaggedGuests(live, old, name);
  });
  return guests.length === 0 ? [] : [{ host: live.id, ...harm.taggedGuests(live.id, guests), source: null }];
}

/** The ports of a bridge that no file lists, and that are limited to one VLAN of their own. */
export function findTaggedGuests(live: Host, booted: Host, bridge: LinkName): readonly LinkName[] {
  return portsOfLink(live, bridge)
    .filter(
      ({ bridgeVlans }) =>
        bridgeVlans !== undefined && bridgeVlans.pvid !== 1 && bridgeVlans.tagged.length === 0,
    )
    .flatMap(({ name }) => (linkOf(booted, name) === null ? name : []));
}

/** A node turns forwarding on when it starts, so a simulated boot hides this. Loading the file on a running node turns it off. */
function findStoppedForwarding({ before, after }: NetworkEnds): readonly HostHarm[] {
  const nodes = (after.fleet?.clusters ?? []).flatMap(({ servers, agents }) => [...servers, ...agents]);
  return nodes.flatMap(({ host }) => {
    const set = findForwarding(after, host);
    if (set?.value !== 0 || findForwarding(before, host)?.value === 0) return [];
    return { host, ...harm.nodeForwards(`${IPV4.sysctlPrefix}${set.key}`, after.placeOf(set.source)) };
  });
}

function findForwarding({ configurations }: Network, host: HostId) {
  return (configurations.get(host)?.steps ?? [])
    .flatMap(({ operation, source, habitOf }) =>
      operation.kind === "sysctl" && habitOf === undefined ? { ...operation, source } : [],
    )
    .findLast(({ key }) => key === "ip_forward" || key === "conf.all.forwarding");
}
