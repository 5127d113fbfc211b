import {
  findPods,
  type NoAnswer,
  type NodePods,
  type RunningPod,
  type SessionOf,
} from "#hosts/probe/index.js";
import { cached, err, type HostId, hostId, ok, type Result } from "#model/index.js";
import { type Cell, OVER, type ProbePath, type WorkloadTarget } from "#model/probes/index.js";
import { askPolicies, askServices } from "./ask-services.js";
import { say } from "./messages.js";

/** A cell of workloads, with its target read. */
export interface WorkloadCell extends Cell {
  readonly target: WorkloadTarget;
}

/** What the clusters run now. Each question is asked once, so a view serves one measurement. */
export interface WorkloadView {
  readonly podsOn: (node: HostId) => ReturnType<typeof findPods>;
  readonly servicesOf: (cell: Cell) => ReturnType<typeof askServices>;
  readonly mayIsolate: (cell: Cell) => Promise<boolean>;
}

/** The ways in which a cell can be measured now. */
interface FoundPaths {
  /** By sender. Empty if the cell's pods or its Service are gone. */
  readonly paths: readonly (readonly ProbePath[])[];
  /** A pod with which the cell worked has ended, and others stand in for it. */
  readonly hasOtherPods: boolean;
}

/** One pod that answers is enough. Several are tried, because a network policy may isolate some. */
const MAX_TRIED = 4;

/** A view for measuring these cells. It asks nothing until it is used. */
export function viewWorkloads(sessionOf: SessionOf, cells: readonly WorkloadCell[]): WorkloadView {
  const pods = new Map<HostId, ReturnType<typeof findPods>>();
  const services = new Map<string, ReturnType<typeof askServices>>();
  const policies = new Map<string, Promise<boolean>>();
  const knownOn = (node: HostId): readonly string[] =>
    cells.flatMap(({ target, path }) =>
      isToPod(target) && nodeOf(target) === node ? (path?.address ?? []) : [],
    );
  return {
    podsOn: (node) => cached(pods, node, () => findPods(sessionOf, node, knownOn(node))),
    servicesOf: ({ servers = [] }) => cached(services, `${servers}`, () => askServices(sessionOf, servers)),
    mayIsolate: ({ servers = [] }) =>
      cached(policies, `${servers}`, async () => (await askPolicies(sessionOf, servers))?.size !== 0),
  };
}

/** Looks up both ends of a cell. A pod with which it has worked is the only choice as long as that pod runs. */
export async function findPaths(
  view: WorkloadView,
  cell: WorkloadCell,
): Promise<Result<FoundPaths, NoAnswer>> {
  const { from, target, path } = cell;
  const own = target.isFromPod ? await view.podsOn(from) : null;
  if (own?.ok === false) return own;
  const found = await findReceivers(view, cell);
  if (!found.ok) return found;
  const all: readonly Partial<RunningPod>[] = own?.value.pods.filter(({ namespace }) => namespace) ?? [{}];
  const sender = all.find(({ namespace }) => namespace === path?.namespace);
  const receiver = found.value.find(({ address }) => isToPod(target) && address === path?.address);
  const receivers = receiver ? [receiver] : found.value.slice(0, MAX_TRIED);
  const paths = (sender ? [sender] : all.slice(0, MAX_TRIED)).map(({ namespace, mtu: most }) =>
    receivers.map(({ address, port, mtu }) => ({
      address,
      ...(namespace && { namespace }),
      ...(port && { port }),
      ...(target.kind === "to-pod-full" && mtu && { bytes: Math.min(mtu, most ?? mtu) }),
    })),
  );
  return ok({
    paths: receivers.length === 0 ? [] : paths,
    hasOtherPods: path !== undefined && (!sender || (isToPod(target) && !receiver)),
  });
}

type Receiver = Pick<ProbePath, "address" | "port"> & { readonly mtu?: number };

async function findReceivers(
  view: WorkloadView,
  cell: WorkloadCell,
): Promise<Result<readonly Receiver[], NoAnswer>> {
  const { kind, subject } = cell.target;
  if (kind === "address" || kind === "cluster-dns") return ok([{ address: subject }]);
  if (kind === "api") return ok([{ address: subject, port: 443 }]);
  if (!isToPod(cell.target)) return findServiceEnds(view, cell);
  const node = await view.podsOn(nodeOf(cell.target));
  if (!node.ok) return node;
  return ok(
    subject.endsWith(OVER.ipv6) ? (node.value.ipv6Pods ?? stillKnown(cell, node.value)) : node.value.pods,
  );
}

/** Pods that run but have lost their IPv6 are a fault, not gone. */
function stillKnown({ path }: WorkloadCell, { pods }: NodePods): readonly Receiver[] {
  return path !== undefined && pods.some(({ namespace }) => namespace) ? [path] : [];
}

function nodeOf({ subject }: WorkloadTarget): HostId {
  return hostId(subject.replace(OVER.ipv6, ""));
}

/** During a renumbering, kube-proxy may serve node ports at either address of its node. */
async function findServiceEnds(
  view: WorkloadView,
  cell: WorkloadCell,
): Promise<Result<readonly Receiver[], NoAnswer>> {
  const [name, host = ""] = cell.target.subject.split(" on ");
  const services = await view.servicesOf(cell);
  if (services === null) return cell.path ? ok([cell.path]) : err({ why: say.noApi });
  const service = services.find((each) => each.name === name);
  if (service === undefined) return ok([]);
  const { clusterIp, balancers, port, nodePort } = service;
  if (cell.target.kind === "service") return ok(clusterIp === null ? [] : [{ address: clusterIp, port }]);
  if (cell.target.kind === "load-balancer") {
    if (balancers?.length === 0) return err({ why: say.noBalancer });
    return ok((balancers ?? []).map((address) => ({ address, port })));
  }
  if (nodePort === null) return ok([]);
  const node = await view.podsOn(hostId(host));
  const isServed = (address: string): boolean => address.includes(":") === (service.isIpv6 ?? false);
  return node.ok
    ? ok(node.value.addresses.filter(isServed).map((address) => ({ address, port: nodePort })))
    : node;
}

function isToPod({ kind }: WorkloadTarget): boolean {
  return kind === "to-pod" || kind === "to-pod-port" || kind === "to-pod-full";
}
