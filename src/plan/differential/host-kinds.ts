import {
  cached,
  groupBy,
  grouped,
  isSameValue,
  listLinkNames,
  roleOf,
  type StagedHost,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { namedBy } from "#plan/planner/index.js";
import {
  classifyHosts,
  classifyWithMain,
  type FleetClasses,
  findBystanders,
  fits,
} from "#simulate/dataplane/index.js";
import { describeWithoutPorts } from "./own-ports.js";
import { describeListed } from "./rule-lists.js";
import { readRules } from "./rule-terms.js";
import { asStaged, type ComparedSides, type HostPair } from "./sides.js";

/** Hosts of one kind may still differ in far routes, and in the ports that they open for themselves. */
export interface PacketKinds {
  /** By host index. */
  readonly kinds: readonly number[];
  readonly classes: FleetClasses;
}

/** How the hosts of a change resemble each other on both sides. */
export interface HostKinds extends PacketKinds {
  /** The hosts that can be exchanged for all packets. A loss of one is a loss of each. */
  readonly groups: readonly (readonly HostPair[])[];
  /** The wider kinds for packets that meet no side link. */
  readonly main: (PacketKinds & { readonly covers: (address: Ip) => boolean }) | null;
  /** The hosts that no packet between others meets. */
  readonly bystanders: ReadonlySet<number>;
}

/**
 * Sorts the hosts by how alike they are, so that a large fleet need not be compared host by host.
 *
 * Hosts of one *group* are alike for every packet, so one sends for all. A *kind* is wider: its hosts may differ in
 * their far routes and in the ports that they open for themselves, which few packets meet. The `main` kinds are wider
 * still, and also ignore side links, such as a storage NIC that only some hosts have.
 */
export function findHostKinds(sides: ComparedSides): HostKinds {
  const { hosts, networks } = sides;
  const [staged, { segments }] = [hosts.map(asStaged), networks.before.snapshot];
  // The wider kinds rest on the classes of hosts. Those know only the old cables, and where NAT sends a cluster's own
  // ports. So with new wiring or any other NAT, each kind is just one group.
  const isPlain =
    isSameValue(segments, networks.after.snapshot.segments) &&
    hosts.every(({ before, after }) =>
      [before, after].every((host) => readRules(host).translations.length === 0),
    );
  const classes = (isPlain ? classifyWithMain : classifyHosts)(staged, segments);
  const labels = labelHosts(sides, classes);
  const all = findKinds(classes, staged, labels);
  const describeOwn = ({ index, before, after }: HostPair): string =>
    [
      all.kinds[index],
      [...(classes.farRoutes[index] ?? [])],
      readRules(before).text,
      readRules(after).text,
    ].join(" ");
  const groups = grouped(hosts, describeOwn);
  if (!isPlain)
    return { groups, classes, kinds: numberTexts(hosts.map(describeOwn)), main: null, bystanders: new Set() };
  const { main } = classes;
  return {
    ...all,
    groups,
    main: main === undefined ? null : { ...findKinds(main.classes, main.hosts, labels), covers: main.covers },
    bystanders: findBystanders(staged, segments, classes),
  };
}

/** What tells hosts apart besides their classes. */
function labelHosts(sides: ComparedSides, classes: FleetClasses): readonly string[] {
  const { hosts, intent, uses } = sides;
  const dnsServers = groupBy(
    uses.filter(({ evidence }) => evidence.kind === "dns"),
    ({ host }) => host,
  );
  const shapes = describeWithoutPorts(hosts);
  const listed = describeListed(sides, classes);
  return hosts.map((host) =>
    [
      host.change,
      intent.clusters.map((cluster) => roleOf(cluster, host.id)),
      namedBy(intent.invariants, asStaged(host)),
      shapes[host.index],
      listed[host.index],
      JSON.stringify(dnsServers.get(host.id)?.map(({ to, port }) => [to, port])),
    ].join(" "),
  );
}

function findKinds(
  classes: FleetClasses,
  hosts: readonly StagedHost[],
  labels: readonly string[],
): PacketKinds {
  const texts = hosts.map((host, at) => `${classes.names[at]} ${listNamedLinks(host)} ${labels[at]}`);
  return { classes, kinds: numberTexts(texts) };
}

function numberTexts(texts: readonly string[]): readonly number[] {
  const numbers = new Map<string, number>();
  return texts.map((text) => cached(numbers, text, () => numbers.size));
}

/** The classes compare only the rules for a cluster's ports, and so leave out the names of links that only other rules test. */
function listNamedLinks({ stages }: StagedHost): readonly string[] {
  const patterns = stages.flatMap((host) => readRules(host).links);
  return listLinkNames(stages).map((name) => (patterns.some((each) => fits(each, name)) ? name : ""));
}
