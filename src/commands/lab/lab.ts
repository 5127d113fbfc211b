import {
  type Direction,
  type Lab,
  type LabCable,
  LabError,
  type LabErrorCode,
  type LabPlaces,
  type LabSpecification,
  type LabSummary,
  labCut,
  labDown,
  labDownAll,
  labHeal,
  labList,
  labUp,
  type ProxyMode,
  requireDrivers,
} from "#hosts/lab/index.js";
import { err, type Failure, type FailureKind, failure, hostId, ok, type Result } from "#model/index.js";
import { type LiveSource, type NetworkSource, openWholeNetwork } from "#workspace/index.js";
import { say } from "../trace/messages.js";
import { findDrivers } from "./find-drivers.js";
import { fleetNetworkOf } from "./fleet-network.js";
import { withLiveCables } from "./live-cables.js";
import { say as sayOfLab } from "./messages.js";
import { findMissingAddresses } from "./missing-addresses.js";
import { specifyNamespaces } from "./specify.js";
import { withClusters } from "./specify-clusters.js";
import { specifyFleet } from "./specify-fleet.js";

/** What a lab is to be made from. */
export interface LabRequest {
  readonly name: string;
  /** `systemd` needs a fleet: a snapshot has no files to boot from. */
  readonly source: NetworkSource;
  readonly kind: "netns" | "systemd";
  /** Overrides the fleet's operator, unless null. */
  readonly operator: string | null;
  /** kube-proxy's mode in booted kubeadm clusters, by default `iptables`. With `off`, their hosts boot without Kubernetes. */
  readonly kubernetes?: ProxyMode | "off";
  readonly places?: LabPlaces;
  /** On abort, the partly built lab is removed and the result is a failure. */
  readonly signal?: AbortSignal;
  /** If given, it is told of each host that has booted without its network, and of each cluster that cannot run. */
  readonly warn?: (text: string) => void;
}

/** Builds a lab from a fleet or snapshot: reads it, specifies each host and creates it. */
export async function buildLab(request: LabRequest): Promise<Result<Lab, Failure>> {
  const specification = await specifyLab(request);
  if (!specification.ok) return specification;
  const { places, signal, warn } = request;
  return asResult(async () => {
    const lab = await labUp(specification.value, places, signal);
    if (warn !== undefined)
      for (const text of await findMissingAddresses(specification.value, places)) warn(text);
    return lab;
  });
}

/** Specifies each host of a lab. Creates nothing except the shared root, if needed. */
export async function specifyLab(request: LabRequest): Promise<Result<LabSpecification, Failure>> {
  const { source, name, kubernetes = "iptables" } = request;
  const isBooted = request.kind === "systemd";
  if (isBooted && source.kind === "live") return specifyWithGuests(request, source);
  if (isBooted && source.kind !== "fleet") return err(sayOfLab.needsFleet());
  const network = openWholeNetwork(source);
  if (!network.ok) return network;
  const { snapshot, fleet } = network.value;
  const wanted = request.operator === null ? null : hostId(request.operator);
  if (wanted !== null && !snapshot.hosts.has(wanted))
    return err(say.unknownHost(wanted, [...snapshot.hosts.keys()]));
  const operator = wanted ?? fleet?.operator ?? null;
  const drivers = findDrivers(snapshot.hosts.values(), snapshot.segments);
  const supported = await asResult(() =>
    requireDrivers(drivers, request.kind, (fleet?.clusters.length ?? 0) > 0),
  );
  if (!supported.ok) return supported;
  const finish = (lab: Result<LabSpecification, string>): Result<LabSpecification, Failure> =>
    lab.ok ? lab : err(sayOfLab.cannotBuild(lab.error));
  if (!isBooted) return finish(specifyNamespaces(snapshot, { name, operator }, fleet?.segments));
  const opened = fleetNetworkOf(network.value);
  const made = await asResult(async () => {
    const lab = await specifyFleet({ ...opened, fleet: { ...opened.fleet, operator } }, name);
    return lab.ok && kubernetes !== "off"
      ? ok(await withClusters(lab.value, opened, kubernetes, request.warn))
      : lab;
  });
  return made.ok ? finish(made.value) : made;
}

/** The hosts boot from their files, and the snapshot adds their guests' ports. */
async function specifyWithGuests(
  request: LabRequest,
  source: LiveSource,
): Promise<Result<LabSpecification, Failure>> {
  const live = openWholeNetwork(source);
  if (!live.ok) return live;
  const lab = await specifyLab({ ...request, source: source.fleet });
  return lab.ok ? ok(withLiveCables(lab.value, live.value.snapshot)) : lab;
}

/** Removes a lab, or all labs on this machine if given null. Returns their names. */
export function removeLab(
  name: string | null,
  places?: LabPlaces,
): Promise<Result<readonly string[], Failure>> {
  return asResult(async () => {
    if (name === null) return labDownAll(places);
    return (await labDown(name, places)) ? [name] : [];
  });
}

/** All labs of this machine. */
export function listLabs(places?: LabPlaces): Promise<Result<readonly LabSummary[], Failure>> {
  return asResult(async () => labList(places));
}

/** Cuts a cable of a lab. */
export function cutCable(cable: LabCable, direction: Direction): Promise<Result<void, Failure>> {
  return asResult(() => labCut(cable, direction));
}

/** Restores a lab cable. */
export function healCable(cable: LabCable): Promise<Result<void, Failure>> {
  return asResult(() => labHeal(cable));
}

/** Runs a lab operation and turns its error into the command's failure. */
export async function asResult<T>(work: () => Promise<T>): Promise<Result<T, Failure>> {
  try {
    return ok(await work());
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const failed = failure(KINDS[error.code], error.message, { hint: error.hint });
    return err(
      error.code === "not-possible" ? { ...failed, topic: "this-machine-cannot-run-a-lab" } : failed,
    );
  }
}

const KINDS: Readonly<Record<LabErrorCode, FailureKind>> = {
  usage: "usage",
  "not-possible": "refused",
  failed: "unreadable",
  "timed-out": "unreadable",
};
