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
  type StagedHost,
} from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { buildSnapshotWorld, evaluateFlow, packetsOf } from "#simulate/dataplane/index.js";
import { type ChangeToRate, stageHosts } from "./change-to-rate.js";
import { isRouter } from "./reach/routers.js";

/**
 * Finds the flows from another subnet to a device with one interface and no stated route, such as a guest, that need not stop a plan.
 * Whatever its gateway is, it can only answer through a router of its subnet. So such a flow is kept if no router changes above layer 2,
 * and each of its legs is a flow that works now: the proof protects those.
 */
export function findDeviceReplies({ before, after, changes }: ChangeToRate): (flow: Flow) => boolean {
  const hosts = [...before.hosts.values()];
  const changed = new Set(changes.map(({ host }) => host));
  const nextHops = new Set(hosts.flatMap(({ routes }) => routes.flatMap(({ gateway }) => gateway ?? [])));
  const staged = stageHosts(before, changes)
    .filter(({ id }) => changed.has(id))
    .map(({ id, stages }) => ({ id, stages: [...stages, after.hosts.get(id) ?? []].flat() }));
  if (staged.some((host) => mayRouteDifferently(host, nextHops))) return () => false;
  const world = buildSnapshotWorld(before);
  const routers = hosts.filter((host) => isRouter(host, nextHops));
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
function mayRouteDifferently({ stages }: StagedHost, nextHops: ReadonlySet<Ip>): boolean {
  const [start] = stages;
  if (start === undefined) return false;
  const seesBridged = (stage: Host): boolean =>
    stage.filter?.seesBridged === true ||
    (stage.firewall !== undefined &&
      stage.firewall.seesBridged !== false &&
      stage.firewall.tables.length > 0);
  const portsOf = ({ links }: Host): string => links.map(({ name, master }) => `${name} ${master}`).join();
  if (stages.some((stage) => seesBridged(stage) && portsOf(stage) !== portsOf(start))) return true;
  const isSameAbove = (stage: Host): boolean =>
    areHostsSame(start, stage, { kinds: ["cluster", "link", "fdb", "neighbour"] });
  return stages.some((stage) => isRouter(stage, nextHops)) && !stages.every(isSameAbove);
}

function isEndDevice(host: Host): boolean {
  const ports = host.links.filter((link) => link.type.kind !== "loopback" && !isUnstatedWay(link));
  return isDescribedByFacts(host) && ports.length === 1 && readSysctl(host.sysctls, "ip_forward") === 0;
}
