import { type Flow, groupBy, type HostId, type KeptMtus } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { HostIndex } from "../walk/world.js";
import type { FleetClasses } from "./classes.js";
import type { FlowKind, FoldedFlows } from "./fold.js";

/** What cluster nodes need in addition to their flows as hosts. Neither function may distinguish hosts of one class. */
export interface ClusterFlows {
  /** The Service addresses that a host needs a route to. */
  readonly servicesOf: (host: HostId) => readonly Ip[];
  /** The MTUs of the running pods at the ends of a flow; null if their packets behave like the hosts'. */
  readonly podMtusOf: (flow: Flow) => KeptMtus | null;
}

interface Fleet {
  readonly world: HostIndex;
  readonly classes: FleetClasses;
}

/** Any port would do, because only the route matters. This is the port of the Service `kubernetes`. */
const TO_SERVICE = { port: { protocol: "tcp", number: 443 }, isService: true } as const;

/** Adds the full-size packets of running pods, and each node's flows to Services. */
export function addClusterFlows<D>(
  { kinds, kindOf }: FoldedFlows<D>,
  { servicesOf, podMtusOf, ...fleet }: ClusterFlows & Fleet,
  requirementOf: (flow: Flow) => D | null,
): FoldedFlows<D> {
  const ofPods = new Map<FlowKind<D> | null, FlowKind<D>>();
  for (const kind of kinds) {
    const keptMtus = (kind.flow.size ?? kind.flow.port) === undefined ? podMtusOf(kind.flow) : null;
    if (keptMtus === null) continue;
    const packets = { size: "full", keptMtus } as const;
    const flow = { ...kind.flow, ...packets };
    const demand = requirementOf(flow);
    if (demand !== null) ofPods.set(kind, { ...kind, flow, key: { ...kind.key, ...packets }, demand });
  }
  const toServices = foldServices(fleet, servicesOf, requirementOf);
  return {
    kinds: [...kinds, ...ofPods.values(), ...toServices.values()],
    kindOf: (flow) => {
      if (flow.keptMtus !== undefined) return ofPods.get(kindOf({ from: flow.from, to: flow.to })) ?? null;
      if (flow.isService === undefined) return kindOf(flow);
      const name = fleet.classes.names[fleet.world.indexOf.get(flow.from) ?? -1];
      return toServices.get(`${name} ${flow.to}`) ?? null;
    },
  };
}

/** By class and address; the first host of a class represents it. */
function foldServices<D>(
  { world, classes }: Fleet,
  servicesOf: ClusterFlows["servicesOf"],
  requirementOf: (flow: Flow) => D | null,
): ReadonlyMap<string, FlowKind<D>> {
  const groups = groupBy(world.hosts.entries(), ([host]) => classes.names[host] ?? "");
  const kinds = new Map<string, FlowKind<D>>();
  for (const [name, members] of groups) {
    const [[host, { id: from }]] = members;
    for (const to of servicesOf(from)) {
      const flow = { from, to, ...TO_SERVICE };
      const demand = requirementOf(flow);
      if (demand !== null)
        kinds.set(`${name} ${to}`, { flow, key: { host, to, ...TO_SERVICE }, demand, count: members.length });
    }
  }
  return kinds;
}
