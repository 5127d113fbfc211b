import {
  areHostsSame,
  cached,
  type Flow,
  type Host,
  type HostId,
  isDescribedByFacts,
  isUnstatedWay,
  networkOf,
  readSysctl,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";
import { buildSnapshotWorld, evaluateFlow, packetsOf } from "#simulate/dataplane/index.js";
import { listChangedHosts, type ReachOfHost } from "../reach/host-reach.js";
import { findRouters } from "../reach/routers.js";

/**
 * Finds the flows from another subnet to a device with one interface and no stated route, such as a guest, that need not stop a plan.
 * Whatever its gateway is, it can only answer through a router of its subnet. So such a flow is kept if no router changes above layer 2,
 * and each of its legs is a flow that works now: the proof protects those.
 */
export function findDeviceReplies(
  { before, changes }: { readonly before: Snapshot; readonly changes: readonly HostChange[] },
  staged: readonly StagedHost[],
): (flow: Flow) => boolean {
  const routerIds = findRouters(staged);
  const isRerouting = ({ id, stages }: ReachOfHost): boolean =>
    changesBridgedRules(stages) || (routerIds.has(id) && changesAboveLayer2(stages));
  if (listChangedHosts(staged).some(isRerouting)) return () => false;
  const hosts = [...before.hosts.values()];
  const changed = new Set(changes.map(({ host }) => host));
  const world = buildSnapshotWorld(before);
  const routers = hosts.filter(({ id }) => routerIds.has(id));
  const isKept = (flow: Flow): boolean => {
    const device = hosts.find(({ addresses }) => addresses.some(({ ip }) => ip === flow.to));
    if (device === undefined || !isEndDevice(device) || changed.has(device.id) || changed.has(flow.from))
      return false;
    const works = (from: HostId, to: Ip): boolean => {
      const key = { host: world.indexOf.get(from) ?? 0, to, ...packetsOf(flow) };
      return evaluateFlow(world, key, false).verdict === "delivered";
    };
    const gateways = routers.flatMap(({ id, addresses }) =>
      addresses.flatMap((own) => (contains(networkOf(own), flow.to) ? { id, ip: own.ip } : [])),
    );
    return gateways.length > 0 && gateways.every(({ id, ip }) => works(id, flow.to) && works(flow.from, ip));
  };
  const known = new Map<string, boolean>();
  return (flow) =>
    flow.pod === undefined &&
    flow.port === undefined &&
    cached(known, `${flow.from} ${flow.to} ${flow.size}`, () => isKept(flow));
}

/** A bridge that comes or goes may also show frames to the host's firewall, which tells the flow from its legs. */
function changesBridgedRules(stages: ReachOfHost["stages"]): boolean {
  const seesBridged = (stage: Host): boolean =>
    stage.filter?.seesBridged === true ||
    (stage.firewall !== undefined &&
      stage.firewall.seesBridged !== false &&
      stage.firewall.tables.length > 0);
  const portsOf = ({ links }: Host): string => links.map(({ name, master }) => `${name} ${master}`).join();
  return stages.some((stage) => seesBridged(stage) && portsOf(stage) !== portsOf(stages[0]));
}

function changesAboveLayer2([now, ...later]: ReachOfHost["stages"]): boolean {
  return !later.every((stage) =>
    areHostsSame(now, stage, { kinds: ["cluster", "link", "fdb", "neighbour"] }),
  );
}

function isEndDevice(host: Host): boolean {
  const ports = host.links.filter((link) => link.type.kind !== "loopback" && !isUnstatedWay(link));
  return isDescribedByFacts(host) && ports.length === 1 && readSysctl(host.sysctls, "ip_forward") === 0;
}
