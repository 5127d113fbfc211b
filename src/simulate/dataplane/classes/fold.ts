import { cached, distinctBy, type Flow, groupBy, grouped, type HostId } from "#model/index.js";
import { type Ip, isIPv6 } from "#model/ip/index.js";
import type { FlowKey } from "../flows/flow.js";
import { isFlowTarget } from "../routing/owners.js";
import type { HostIndex } from "../walk/world.js";
import { classesFor, type FleetClasses } from "./classes.js";
import { buildNumbers } from "./fact-words.js";
import { limitSize } from "./limit-size.js";

/** One flow that represents all that differ from it by an exchange of interchangeable hosts. */
export interface FlowKind<D> {
  readonly flow: Flow;
  readonly key: FlowKey;
  /** The caller's requirement for the flow. */
  readonly demand: D;
  readonly count: number;
}

/** The kinds of flows of a fleet. */
export interface FoldedFlows<D> {
  readonly kinds: readonly FlowKind<D>[];
  /** The kind of any flow, or null if its requirement is null or its ends are not in the fleet. */
  readonly kindOf: (flow: Flow) => FlowKind<D> | null;
}

/** What is folded: the hosts of a world with their classes in the same order. */
export interface FoldInput<D> {
  readonly world: HostIndex;
  readonly classes: FleetClasses;
  /** Destinations that no host owns: each is a group of its own. */
  readonly outside?: readonly Ip[];
  /** null: the flow is left out. Must not tell hosts of one class apart. */
  readonly demandOf: (flow: Flow) => D | null;
}

/**
 * One flow for each pair of classes, target address and relation of the ends (same host or not). The cost of a pair of classes does not
 * depend on their size.
 */
export function foldFlows<D>({ world, classes, outside = [], demandOf }: FoldInput<D>): FoldedFlows<D> {
  const groups = groupBy(classes.names.keys(), (host) => classes.names[host] ?? "");
  const targetOf = nameTargets(world, classes, new Set(outside));
  const all = [...world.owners.keys(), ...outside].map(targetOf).filter((target) => target !== null);
  const targets = distinctBy(all, ({ group }) => group);
  limitSize(groups.size * targets.length, "flows", groups.size);
  const kinds: FlowKind<D>[] = [];
  const byGroup = new Map(targets.map(({ group }) => [group, new Map<string, FlowKind<D>>()]));
  const add = (target: Target, { from, count }: Sender): void => {
    const host = world.hosts[from];
    const flow = host && { from: host.id, to: target.to };
    const demand = flow === undefined ? null : demandOf(flow);
    if (flow === undefined || demand === null) return;
    const kind = { flow, key: { host: from, to: target.to }, demand, count };
    kinds.push(kind);
    byGroup.get(target.group)?.set(senderName(target, from), kind);
  };
  for (const [name, members] of groups) {
    for (const target of targets) {
      const size = target.class === null ? 1 : (groups.get(target.class)?.length ?? 1);
      for (const group of splitByRoutes({ name, members }, target))
        for (const sender of senders(group, target, size)) add(target, sender);
    }
  }
  return {
    kinds,
    kindOf: ({ from, to }) => {
      const host = world.indexOf.get(from);
      const target = targetOf(to);
      if (host === undefined || target === null) return null;
      return byGroup.get(target.group)?.get(senderName(target, host)) ?? null;
    },
  };
}

/** A destination address. Equivalent addresses have the same `group`. */
interface Target {
  readonly to: Ip;
  readonly group: string;
  /** The host that the address moves with in an exchange, and its class; null if exchanges do not affect the address. */
  readonly owner: number | null;
  readonly class: string | null;
  /** The class of each host as a sender to this address. */
  readonly senders: readonly string[];
  readonly hasFarRoutes: boolean;
}

/** A group is a class and the place of the address among the names of its home; an address without a home is a group of its own. */
function nameTargets(
  world: HostIndex,
  classes: FleetClasses,
  outside: ReadonlySet<Ip>,
): (to: Ip) => Target | null {
  const { names, homes } = classes;
  const name = (to: Ip): Target | null => {
    if ((!world.owners.has(to) && !outside.has(to)) || !isTarget(world, to)) return null;
    const home = homes.homeOf(to);
    const senders = classesFor(classes, to);
    const seen = { to, senders, hasFarRoutes: senders !== names };
    if (home === null) return { ...seen, group: `address ${to}`, owner: null, class: null };
    const own = names[home.host] ?? "";
    return { ...seen, group: `${home.place} of ${own}`, owner: home.host, class: own };
  };
  const known = new Map<Ip, Target | null>();
  return (to) => cached(known, to, name);
}

function isTarget({ hosts, owners }: HostIndex, ip: Ip): boolean {
  if (!isIPv6(ip) || !isFlowTarget({ ip })) return isFlowTarget({ ip });
  const isHeldAs = (isTarget: boolean): boolean =>
    (owners.get(ip) ?? []).some((owner) =>
      hosts[owner]?.stages.some(({ host }) =>
        host.addresses.some((own) => own.ip === ip && isFlowTarget(own) === isTarget),
      ),
    );
  return isHeldAs(true) || !isHeldAs(false);
}

interface Group {
  readonly name: string;
  readonly members: readonly number[];
}

/** An address with far routes belongs to no host, so the parts of a class keep its name. */
function splitByRoutes(group: Group, { senders, hasFarRoutes }: Target): readonly Group[] {
  if (!hasFarRoutes) return [group];
  return grouped(group.members, (host) => senders[host]).map((members) => ({ name: group.name, members }));
}

interface Sender {
  readonly from: number;
  readonly count: number;
}

/** The representative senders of one class: the owner itself, and one other host. */
function senders({ name, members }: Group, target: Target, size: number): readonly Sender[] {
  const [first, second] = members;
  if (first === undefined) return [];
  if (target.class !== name) return [{ from: first, count: members.length * size }];
  const other = first === target.owner ? second : first;
  const self = { from: target.owner ?? first, count: members.length };
  return other === undefined ? [self] : [self, { from: other, count: members.length * (members.length - 1) }];
}

function senderName({ owner, senders }: Target, host: number): string {
  return host === owner ? "self" : (senders[host] ?? "");
}

/** Marks hosts as different wherever their labels differ. */
export function labelClasses(
  { names, ...rest }: FleetClasses,
  hosts: readonly { readonly id: HostId }[],
  labels: ReadonlyMap<HostId, string>,
): FleetClasses {
  const numberOf = buildNumbers();
  const labelled = hosts.map(({ id }, index) => numberOf(`${labels.get(id) ?? ""} ${names[index]}`));
  return { names: labelled.map((number) => `c${number}`), ...rest };
}
