import { findBalancers, valueAt } from "#formats/pins/index.js";
import { isSameValue } from "#model/index.js";
import { type Family, formatIp, IPV4, IPV6, type Ip, offsetIp, wideBitsOf } from "#model/ip/index.js";
import {
  type AddressPool,
  type AddressRange,
  type BalancedService,
  type Balancers,
  formatRanges,
  isInRange,
  isSameObject,
  listMovingAddresses,
  nameObject,
  namePool,
  rangesIn,
  type ServiceMoves,
  shareAddresses,
  subtractRanges,
} from "#model/pools/index.js";
import { fewQuoted, plural } from "#model/text/index.js";
import type { ObjectChange } from "#plan/activation/index.js";
import { about, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findObjectChanges } from "./object-changes.js";
import type { PlannedWork } from "./work.js";

/** The pools and Services of changed objects, before or after the change. */
export function balancersAt(end: "from" | "to", changes: readonly ObjectChange[]): Balancers {
  const objects = changes.flatMap(({ object, [end]: content }) =>
    content === null ? [] : { ...object, content },
  );
  return findBalancers({ objects, unread: [] });
}

/** The addresses of those pools. */
export function rangesAt(end: "from" | "to", changes: readonly ObjectChange[]): readonly AddressRange[] {
  return balancersAt(end, changes).pools.flatMap(({ ranges }) => ranges);
}

/** What changed objects do to the addresses of Services. */
export function findServiceMoves(changes: readonly ObjectChange[]): ServiceMoves {
  const enforced = changes.filter(isEnforced);
  const lost = subtractRanges(rangesAt("from", enforced), rangesAt("to", enforced));
  const edited = changes
    .filter(({ object }) => object.role === "service")
    .map((change) => {
      const [old = [], young = []] = (["from", "to"] as const).map(
        (end) => balancersAt(end, [change]).services[0]?.requested,
      );
      const changed = (own: readonly Ip[], other: readonly Ip[]) =>
        own.find((ip) => !other.includes(ip)) ?? own[0] ?? null;
      return { name: nameObject(change.object), from: changed(old, young), to: changed(young, old) };
    });
  const shifted = enforced
    .flatMap(findShifts)
    .filter(({ range, offset }) =>
      edited.every(
        ({ from, to }) =>
          to === null || from === offsetIp(to, -offset) || !isInRange(range, offsetIp(to, -offset)),
      ),
    );
  const held = subtractRanges(changes.flatMap(findRebuiltBlocks), lost);
  return { lost, carried: [...held.map((range) => ({ range, offset: 0n })), ...shifted], edited };
}

/** The Services of the cluster that a change gives other addresses. */
export function listMovedServices(ends: OpenedChange): readonly BalancedService[] {
  const changes = findObjectChanges(ends);
  const { lost, edited } = findServiceMoves(changes.ok ? changes.value : []);
  return selectServices(
    ends.before.balancers?.services ?? [],
    lost,
    edited.map(({ name }) => name),
  );
}

/** Those with an address that are in one of the ranges, or have one of the names. */
function selectServices(
  services: readonly BalancedService[],
  ranges: readonly AddressRange[],
  names: readonly string[],
): readonly BalancedService[] {
  return services.filter(({ object, assigned }) =>
    assigned.some((ip) => ranges.some((range) => isInRange(range, ip)) || names.includes(nameObject(object))),
  );
}

/** kube-vip writes an address into its Service, and never looks at the pool again (syncLoadBalancer). */
function isEnforced({ object }: ObjectChange): boolean {
  return object.program !== "kube-vip";
}

/** The ranges that only move to another subnet, so that each Service can keep its host number. */
function findShifts(change: ObjectChange): ServiceMoves["carried"] {
  const [old, young] = [rangesAt("from", [change]), rangesAt("to", [change])];
  return old.flatMap((range, index) => {
    const next = young[index];
    if (next === undefined || shareAddresses([range], young) || shareAddresses([next], old)) return [];
    const offset = wideBitsOf(next.first) - wideBitsOf(range.first);
    return offset % 256n === 0n && offsetIp(range.last, offset) === next.last ? { range, offset } : [];
  });
}

/** Cilium takes back all addresses of a block whose bounds change, even if it grows (operator/pkg/lbipam, handlePoolModified). */
function findRebuiltBlocks(change: ObjectChange): readonly AddressRange[] {
  if (change.object.program !== "Cilium") return [];
  const young = rangesAt("to", [change]);
  return rangesAt("from", [change]).filter((range) => !young.some((each) => isSameValue(each, range)));
}

/** Why the new pools or requests would leave a Service without an address. */
export function findStrandedServices(ends: OpenedChange): readonly RefusedOutcome[] {
  const changes = findObjectChanges(ends);
  if (!changes.ok) return [];
  const { lost, edited } = findServiceMoves(changes.value);
  const { services = [], isCollected = false } = ends.after.balancers ?? {};
  const kept = balancersAt("to", changes.value).pools.map(namePool);
  const removed = balancersAt("from", changes.value).pools.filter((pool) => !kept.includes(namePool(pool)));
  const explain = ({ object, requested, pool }: (typeof services)[number]): string | null => {
    if (isCollected && object.server === null) return null;
    const ip = requested.find((each) => lost.some((range) => isInRange(range, each)));
    if (ip !== undefined)
      return `Service \`${nameObject(object)}\` requests \`${formatIp(ip)}\`, which the change takes out of its pool. Change the Service's manifest too. Or add the new range, move the Service, and then remove the old range.`;
    if (removed.some(({ name }) => name === pool))
      return `Service \`${nameObject(object)}\` requests the pool \`${pool}\`, which the change removes. Change the Service's annotation too.`;
    return null;
  };
  const reasons = [
    ...services.map((service) => ({ subject: nameObject(service.object), why: explain(service) })),
    ...edited.map((edit) => ({ subject: edit.name, why: findDroppedByKubeVip(edit, ends.before) })),
    ...[IPV4, IPV6].map((family) => ({
      subject: family.name,
      why: findShortage(changes.value, ends.after, family),
    })),
  ];
  return reasons.flatMap(({ subject, why }) => (why === null ? [] : about([subject], refused(why))));
}

/**
 * When a Service's address changes, kube-vip 1.2.3 drops it and then waits for its endpoints forever (pkg/services, AddOrModify). A
 * rollback is such a change too.
 */
function findDroppedByKubeVip(
  { name, from, to }: ServiceMoves["edited"][number],
  before: Network,
): string | null {
  const isRunning = before.balancers?.objects.some(({ content }) => "svc_enable" in content) ?? false;
  const holder = listMovingAddresses(before).find(({ ip }) => ip === from);
  if (!isRunning || holder?.program !== "kube-vip" || to === null || to === from) return null;
  const [namespace, service] = name.split("/");
  const recreate = `kubectl -n ${namespace} get service ${service} -o yaml | sed 's/\\b${formatIp(holder.ip)}\\b/${formatIp(to)}/' | kubectl replace --force -f -`;
  return `Service \`${name}\` would get \`${formatIp(to)}\`, but kube-vip 1.2.3 stops announcing a Service whose address changes, until kube-vip restarts. Make sure that the router has the new subnet. Then recreate the Service, which keeps its cluster IP and node ports: \`${recreate}\`. Once no client has used the old address for two minutes, run \`pointsman collect\`, and plan again.`;
}

function findShortage(
  changes: readonly ObjectChange[],
  { balancers }: Network,
  family: Family,
): string | null {
  const lost = rangesIn(findServiceMoves(changes).lost, family);
  const { pools = [], services = [] } = balancers ?? {};
  const used = [...new Set(services.flatMap(({ assigned }) => assigned))].map((ip) => ({
    first: ip,
    last: ip,
  }));
  const needed = used.filter((address) => shareAddresses([address], lost)).length;
  if (needed === 0) return null;
  // A pool without `autoAssign` serves only Services that name it, as those in a changed pool may do.
  const isOpen = ({ object }: AddressPool): boolean =>
    valueAt(object.content, "spec", "disabled") !== true &&
    (valueAt(object.content, "spec", "autoAssign") !== false ||
      changes.some((each) => isSameObject(each.object, object)));
  const ranges: AddressRange[] = [];
  for (const pool of pools.filter(isOpen)) ranges.push(...subtractRanges(pool.ranges, ranges));
  const free = subtractRanges(rangesIn(ranges, family), used).reduce(
    (sum, { first, last }) => sum + wideBitsOf(last) - wideBitsOf(first) + 1n,
    0n,
  );
  return free >= needed
    ? null
    : `The change takes ${plural(needed, "address", "addresses")} from Services, but the pools would have only ${free} free. Make the new pool larger.`;
}

/** What the clients of Services notice. `services` is null if the cluster was not read. `risks` join the same gap. */
export function findServiceGaps(
  host: string,
  changes: readonly ObjectChange[],
  services: readonly BalancedService[] | null,
  risks: readonly { readonly message: string; readonly addresses: readonly string[] }[],
): PlannedWork["gaps"] {
  const moves = findServiceMoves(changes);
  const edited = moves.edited.map(({ name }) => name);
  const gap = (ranges: readonly AddressRange[], named: readonly string[], effect: string) => {
    const hit = selectServices(services ?? [], ranges, named);
    const names = services === null ? named : hit.map(({ object }) => nameObject(object));
    const isOpen = services === null && ranges.length > 0;
    if (names.length === 0 && !isOpen) return [];
    const addresses = [...new Set(hit.flatMap(({ assigned }) => assigned.map(formatIp)))];
    const which = isOpen ? `in ${formatRanges(ranges)}` : `(${fewQuoted(names)})`;
    return [{ addresses, message: `Services ${which} ${effect}` }];
  };
  const held = moves.carried.flatMap(({ range, offset }) => (offset === 0n ? range : []));
  const parts = [...gap(moves.lost, edited, MOVED), ...gap(held, [], HELD), ...risks];
  if (parts.length === 0) return [];
  const addresses = [...new Set(parts.flatMap((part) => part.addresses))];
  const message = parts.map((part) => part.message).join(" ");
  return [
    {
      kind: "interruption",
      cause: "pool-changes",
      pass: "pools",
      hosts: [host],
      addresses,
      seconds: null,
      message,
    },
  ];
}

const MOVED =
  "get new addresses, and the old ones stop answering, in both families if they are dual-stack. Update their DNS records and port forwards. To move them one by one instead, add a pool, move the Services, and then remove the old pool.";
const HELD =
  "may be down for a moment, because Cilium reassigns a block whose bounds change. They get their addresses back, unless they are dual-stack. A new block would leave them alone.";
