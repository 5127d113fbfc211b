import { cached, distinctBy, type Flow, type Group, groupBy, grouped } from "#model/index.js";
import { type Ip, isIPv6 } from "#model/ip/index.js";
import type { FlowKey } from "../flows/flow.js";
import { isFlowTarget } from "../routing/owners.js";
import type { HostIndex } from "../walk/world.js";
import { classesFor, type FleetClasses } from "./classes.js";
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
  const targetOf = nameTargets(world, classes, new Set(outside));
  const all = [...world.owners.keys(), ...outside].map(targetOf).filter((target) => target !== null);
  const targets = distinctBy(all, ({ group }) => group);
  const flows = targets.reduce((sum, { members }) => sum + members.size, 0);
  limitSize(flows, "flows", new Set(classes.names).size);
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
  for (const first of listFirsts(classes))
    for (const target of targets) for (const sender of listSenders(first, target)) add(target, sender);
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
  /** The class of each host for flows to this address, and the hosts of each class. */
  readonly names: readonly string[];
  readonly members: ReadonlyMap<string, readonly number[]>;
  /** The same names, split by far routes to it. */
  readonly senders: readonly string[];
}

function groupClasses({ names }: FleetClasses): ReadonlyMap<string, Group<number>> {
  return groupBy(names.keys(), (host) => names[host] ?? "");
}

/** A group is a class and the place of the address among the names of its home; an address without a home is a group of its own. */
function nameTargets(
  world: HostIndex,
  all: FleetClasses,
  outside: ReadonlySet<Ip>,
): (to: Ip) => Target | null {
  const grouping = new Map<FleetClasses, Target["members"]>();
  const name = (to: Ip): Target | null => {
    if ((!world.owners.has(to) && !outside.has(to)) || !isTarget(world, to)) return null;
    const classes = all.main?.covers(to) ? all.main.classes : all;
    const { names, homes } = classes;
    const seen = {
      to,
      names,
      members: cached(grouping, classes, groupClasses),
      senders: classesFor(classes, to),
    };
    const home = homes.homeOf(to);
    if (home === null) return { ...seen, group: `address ${to}`, owner: null, class: null };
    const own = names[home.host] ?? "";
    return { ...seen, group: `${home.place} of ${own} ${classes === all}`, owner: home.host, class: own };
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

/** The first host of each class, and so of each wider one. */
function listFirsts(classes: FleetClasses): ReadonlySet<number> {
  const all = [classes, classes.main?.classes ?? []].flat();
  return new Set(all.flatMap((each) => [...groupClasses(each).values()].map(([first]) => first)));
}

/** The senders for a host's class; none unless it is the first of the class that it has for this target. */
function listSenders(first: number, target: Target): readonly Sender[] {
  const name = target.names[first] ?? "";
  const members = target.members.get(name);
  if (members?.[0] !== first) return [];
  const size = target.class === null ? 1 : (target.members.get(target.class)?.length ?? 1);
  return splitByRoutes({ name, members }, target).flatMap((group) => senders(group, target, size));
}

interface Senders {
  readonly name: string;
  readonly members: readonly number[];
}

/** An address with far routes belongs to no host, so the parts of a class keep its name. */
function splitByRoutes(group: Senders, { names, senders }: Target): readonly Senders[] {
  if (senders === names) return [group];
  return grouped(group.members, (host) => senders[host]).map((members) => ({ name: group.name, members }));
}

interface Sender {
  readonly from: number;
  readonly count: number;
}

/** The representative senders of one class: the owner itself, and one other host. */
function senders({ name, members }: Senders, target: Target, size: number): readonly Sender[] {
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
