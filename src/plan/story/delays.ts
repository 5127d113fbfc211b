import { type Host, type Operation, viewsOf } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { listLearnedHops, runsRoutingDaemon } from "#model/pools/index.js";
import type { RunStep } from "#plan/file/index.js";
import type { Interruption, PhaseEffects } from "./phase-effects.js";
import type { SteppedPlan } from "./stepped-plan.js";

type Kind = "restart" | "pod-network" | "lease" | "election" | "routing-daemon" | "arp-entry" | "link";

/** Something that a phase sets off on a host, and that ends in its own time. */
interface Delay {
  readonly host: string;
  readonly kind: Kind;
}

/**
 * What must happen for a declared gap to end. Open connections are not probed, and a gate waits for an address that moves in any phase.
 */
const ENDS_GAP: Readonly<Record<Interruption["of"], Kind | null>> = {
  api: "restart",
  services: null,
  vip: null,
  elected: null,
  pods: "pod-network",
  "large-packets": "pod-network",
  traffic: "link",
  guests: "link",
  dns: "lease",
  connections: null,
};

/** What the addresses of a whole run are used for. */
interface AddressUses {
  /** The hosts whose addresses a pod network uses. */
  readonly nodes: ReadonlySet<string>;
  /** Each has been on more than one interface, so a device may have its old MAC address. */
  readonly moved: ReadonlySet<Ip>;
  readonly gateways: ReadonlySet<Ip>;
  /** The next hops of the routes that routing daemons have learnt. */
  readonly speakers: ReadonlySet<Ip>;
}

/** Lists what goes on after the commands of a phase have returned. Its gate waits for that, and the plan's estimate counts it. */
export function buildDelayFinder(plan: SteppedPlan): (phase: PhaseEffects) => readonly Delay[] {
  const uses = findAddressUses(plan);
  return ({ steps, restarts, stopped, interruptions }) => [
    ...[...restarts.map(({ host }) => host), ...stopped].map((host): Delay => ({ host, kind: "restart" })),
    ...interruptions.flatMap(({ host, of }) => {
      const kind = ENDS_GAP[of];
      return kind === null ? [] : { host, kind };
    }),
    ...steps.flatMap((step) => listOfStep(step, uses).map((kind) => ({ host: step.host, kind }))),
  ];
}

function findAddressUses({ clusters, ends, phases }: SteppedPlan): AddressUses {
  const later = phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ change, toStage }) => change.stages[toStage] ?? []);
  const hosts = [...(ends?.before.hosts.values() ?? []), ...later];
  const places = new Map<Ip, string>();
  const [moved, gateways] = [new Set<Ip>(), new Set<Ip>()];
  for (const { id, addresses, routes } of hosts.flatMap(viewsOf)) {
    for (const { ip, link } of addresses)
      if (places.getOrInsert(ip, `${id} ${link}`) !== `${id} ${link}`) moved.add(ip);
    for (const { gateway } of routes.flatMap((route) => route.nextHops ?? route))
      if (gateway !== null) gateways.add(gateway);
  }
  const nodes = new Set(clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return { nodes, moved, gateways, speakers: new Set(hosts.flatMap(listLearnedHops)) };
}

function listOfStep({ change, fromStage, toStage }: RunStep, uses: AddressUses): readonly Kind[] {
  const host = change.stages[fromStage];
  if (host === undefined) return [];
  const kinds = change.operations
    .slice(fromStage, toStage)
    .flatMap((each) => listOfOperation(each.kind === "ipv6" ? each.operation : each, host, uses));
  // A daemon may pass on any route or address of its host.
  if (runsRoutingDaemon(host)) kinds.push("routing-daemon");
  if (host.elected?.some(({ ip }) => uses.gateways.has(ip))) kinds.push("election");
  return kinds;
}

function listOfOperation(operation: Operation, host: Host, uses: AddressUses): readonly Kind[] {
  switch (operation.kind) {
    case "owner-acts":
      return [operation.isLease ? "lease" : "pod-network"];
    case "address-add":
      return uses.moved.has(operation.address.ip) ? ["arp-entry"] : [];
    case "address-delete":
      return listOfRemoval(operation.ip, host, uses);
    case "address-last":
      return listOfRemoval(operation.address.ip, host, uses);
    default:
      // Many drivers reset the link for a new MTU, and a switch takes a link that comes up for a new one.
      return /^(?:link|bridge-vlan|cutover)-/.test(operation.kind) ? ["link"] : [];
  }
}

/** The routes and sessions that other programs have made from an address go with it, and they make them again. */
function listOfRemoval(ip: Ip, { id }: Host, { nodes, speakers }: AddressUses): readonly Kind[] {
  const kinds: Kind[] = nodes.has(id) ? ["pod-network"] : [];
  return speakers.has(ip) ? [...kinds, "routing-daemon"] : kinds;
}
