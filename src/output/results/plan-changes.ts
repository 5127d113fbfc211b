import { withoutPlaces } from "#formats/netfilter/index.js";
import { familyOfHost, grouped, type Host, type HostSetting, isSameValue, linkOf } from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import { nodeViewsOf } from "#model/nodes/index.js";
import { few, hostList, table } from "#model/text/index.js";
import { lastingStepsOf } from "#plan/file/index.js";
import { type HostChange, PLUG, placeOfLink, wiringPartOf } from "#plan/search/index.js";
import { listGuardedChanges } from "./guarded-changes.js";
import { listHostChanges, listIpv6Changes } from "./host-changes.js";
import { wrap } from "./layout.js";
import type { PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";
import { affecting, changed, EXTENTS, type ValueChange } from "./value-change.js";
import { nameMover } from "./wiring-text.js";

/** Changes that all of these hosts have. A host can be in several groups. */
export interface ChangeGroup {
  readonly hosts: readonly string[];
  readonly changes: readonly ValueChange[];
}

interface OwnChange extends ValueChange {
  readonly host: string;
}

/** What a plan changes permanently, the largest group of hosts first. Temporary settings are left out. */
export function listPlanChanges(plan: PlanView, mostOwn?: number): readonly ChangeGroup[] {
  const moved = new Set(plan.phases.flatMap(({ steps }) => steps.map(({ change }) => change)));
  const guarded = lastingStepsOf(plan).flatMap((step) => on(step.host, listGuardedChanges(step)));
  const all = [
    ...[...moved].flatMap(listOwnChanges),
    ...listOfIpv6(plan),
    ...listFirewallChanges(plan),
    ...guarded,
  ];
  const groups = groupChanges(summarise(all, mostOwn ?? MAX_OWN_VALUES));
  const lines = groups.length + groups.flatMap(({ changes }) => changes).length;
  return mostOwn === undefined && lines > MAX_LINES ? groupChanges(summarise(all, 1)) : groups;
}

/** The changes of these groups, the largest first: by what they affect, and then by the number of their hosts. */
export function rankChanges(
  groups: readonly ChangeGroup[],
): readonly (ValueChange & Pick<ChangeGroup, "hosts">)[] {
  const rankOf = ({ extent }: ValueChange): number => (extent === undefined ? -1 : EXTENTS.indexOf(extent));
  return groups
    .flatMap(({ hosts, changes }) => changes.map((change) => ({ ...change, hosts })))
    .sort((a, b) => rankOf(b) - rankOf(a));
}

function groupChanges(all: readonly OwnChange[]): readonly ChangeGroup[] {
  const shared = grouped(all, keyOf).map((same) => {
    const { subject, before, after, extent } = same[0];
    const interfaces = [...new Set(same.flatMap((each) => each.interfaces))];
    return {
      hosts: [...new Set(same.map(({ host }) => host))].sort(),
      change: { subject, before, after, interfaces, extent },
    };
  });
  return grouped(shared, ({ hosts }) => hosts.join())
    .map((same) => ({ hosts: same[0].hosts, changes: same.map(({ change }) => change) }))
    .sort((a, b) => b.hosts.length - a.hosts.length || ((a.hosts[0] ?? "") < (b.hosts[0] ?? "") ? -1 : 1));
}

/** The hosts of each group, and below them lines such as `~ default gateway  10.0.0.1 -> 10.10.0.1`. */
export function renderPlanChanges(groups: readonly ChangeGroup[], style: TextStyle): readonly string[] {
  const rowOf = ({ subject, before, after, interfaces }: ValueChange): readonly string[] => {
    const sign = before === null ? style.green("+") : after === null ? style.red("-") : style.yellow("~");
    const place = interfaces.length === 0 ? "" : style.faint(` (${few(interfaces)})`);
    return [`  ${sign} ${subject}`, `${[before ?? [], after ?? []].flat().join(" -> ")}${place}`];
  };
  return groups.flatMap(({ hosts, changes }) => [
    wrap(style.bold(hostList(hosts, MAX_HOSTS)), style, 0),
    ...table(changes.map(rowOf)),
  ]);
}

const MAX_HOSTS = 12;
/** With more hosts or lines than this, the addresses of a subnet share a line. */
const MAX_OWN_VALUES = 4;
const MAX_LINES = 8;

function keyOf({ subject, before, after }: ValueChange): string {
  return JSON.stringify([subject, before, after]);
}

function summarise(changes: readonly OwnChange[], mostOwn: number): readonly OwnChange[] {
  const general = (change: OwnChange): OwnChange => ({ ...change, ...change.summary });
  return grouped(changes, (change) => keyOf(general(change))).flatMap((same) => {
    // A host with several addresses in the subnet, such as a router, keeps its own lines.
    const ofHosts = grouped(same, ({ host }) => host);
    const single = ofHosts.filter(({ length }) => length === 1).flat();
    if (single.length <= mostOwn || same[0].summary === undefined) return same;
    const pattern = findPattern(single);
    return ofHosts.flatMap((own) => (own.length === 1 ? { ...general(own[0]), ...pattern } : own));
  });
}

/** "10.0.0.x/24 -> 10.20.0.x/24", if the hosts differ in only one number and each keeps it; otherwise null. */
function findPattern(same: readonly ValueChange[]): Pick<ValueChange, "before" | "after"> | null {
  const patterns = same.map(({ before, after }) => {
    const own = (before ?? after)?.match(LAST_NUMBER) ?? [];
    const mask = (text: string | null): string | null =>
      text?.replace(LAST_NUMBER, (number) => (own.some((each) => each === number) ? "x" : number)) ?? null;
    return { before: mask(before), after: mask(after) };
  });
  const [first = null] = patterns;
  return patterns.every((each) => isSameValue(each, first)) ? first : null;
}

const LAST_NUMBER = /(?<=\d+\.\d+\.\d+\.|:)[\da-f]+(?=[/,]|$)/g;

function listOwnChanges({ host, stages, operations }: HostChange): readonly OwnChange[] {
  const [old, next] = [stages[0], stages.at(-1)];
  if (old === undefined || next === undefined) return [];
  const part = wiringPartOf(host);
  if (part?.kind === "port")
    return on(
      part.host,
      affecting("interface", changed("switch port", segmentOf(old), segmentOf(next), part.link)),
    );
  if (part !== null)
    return on(nameMover(host), affecting("interface", changed("state", cableState(old), cableState(next))));
  const settings = operations.flatMap((each) => (each.kind === "owner-acts" ? (each.settings ?? []) : []));
  const [was, is] = [settingValues(settings[0]?.from), settingValues(settings.at(-1)?.to)];
  const changes = [
    ...listHostChanges(old, next),
    ...compareNodeIps(old, next),
    ...affecting(
      settings.at(-1)?.to.kind === "pod-mtu" ? "subnet" : "cluster",
      Object.entries(is).flatMap(([name, value]) => changed(name, was[name] ?? null, value)),
    ),
  ];
  return on(host, changes);
}

function on(host: string, changes: readonly ValueChange[]): readonly OwnChange[] {
  return changes.map((change) => ({ ...change, host }));
}

function segmentOf(port: Host): string {
  const bridge = linkOf(port, PLUG)?.master ?? null;
  if (bridge === null) return "unplugged";
  const { segment, vlan } = placeOfLink(bridge);
  return `segment ${segment}${vlan === undefined ? "" : `, VLAN ${vlan}`}`;
}

function cableState({ links }: Host): string {
  return links.every(({ isUp }) => isUp) ? "connected" : "disconnected";
}

function compareNodeIps(old: Host, next: Host): readonly ValueChange[] {
  const addressIn = (view: Host): readonly string[] => {
    const { owners, etcdPeer } = view;
    const ip = [owners?.nodeIp, etcdPeer, owners?.announced?.ip].find(
      (each) => each !== undefined && familyOf(each) === familyOfHost(view),
    );
    return ip === undefined ? [] : [formatIp(ip)];
  };
  const [was, is] = [old, next].map((host) => nodeViewsOf(host).flatMap(addressIn).join());
  if (!was || !is) return [];
  const summary = { before: "its old address", after: "its new address" };
  return changed("node IP", was, is).map((change) => ({ ...change, summary, extent: "identity" }));
}

function settingValues(setting: HostSetting | undefined): Readonly<Record<string, string | null>> {
  if (setting === undefined) return {};
  if (setting.kind === "pod-mtu") return { "MTU of pods": String(setting.mtu) };
  if (setting.kind === "backend") return { "flannel backend": setting.backend };
  const { tlsSans, server, holder } = setting;
  return {
    "tls-san": tlsSans.join(", ") || null,
    "server URL": server,
    "virtual IP": holder && `${holder.address} (${holder.program})`,
  };
}

function listOfIpv6({ ends }: PlanView): readonly OwnChange[] {
  return [...(ends?.after.hosts.values() ?? [])].flatMap((next) =>
    on(next.id, listIpv6Changes(ends?.before.hosts.get(next.id) ?? next, next)),
  );
}

function listFirewallChanges({ ends }: PlanView): readonly OwnChange[] {
  if (ends === undefined) return [];
  type Ruled = Pick<Host, "firewall"> | undefined;
  const rulesOf = (host: Ruled): string =>
    [...(host?.firewall?.files.values() ?? [])].map(withoutPlaces).join();
  const isSame = (old: Ruled, next: Ruled): boolean =>
    old?.firewall === next?.firewall || rulesOf(old) === rulesOf(next);
  return [...ends.after.hosts.values()].flatMap((next) => {
    const old = ends.before.hosts.get(next.id);
    if (isSame(old, next) && (!old?.ipv6 || !next.ipv6 || old.ipv6.filter || isSame(old.ipv6, next.ipv6)))
      return [];
    return on(
      next.id,
      affecting("some-flows", changed("firewall", "current rules", "rules of the new config")),
    );
  });
}
