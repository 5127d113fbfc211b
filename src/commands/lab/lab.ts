import {
  type Cable,
  type Direction,
  type Lab,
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
} from "#hosts/lab/index.js";
import {
  err,
  type Failure,
  type FailureKind,
  failure,
  type HostId,
  hostId,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { type FleetSource, type NetworkSource, openWholeNetwork } from "#workspace/index.js";
import { say } from "../trace/messages.js";
import { openFleetNetwork } from "./fleet-network.js";
import { say as sayOfLab } from "./messages.js";
import { specifyNamespaces } from "./specify.js";
import { specifyFleet } from "./specify-fleet.js";

/** What a lab is to be made from. */
export interface LabRequest {
  readonly name: string;
  /** `systemd` needs a fleet: a snapshot has no files to boot from. */
  readonly source: NetworkSource;
  readonly kind: "netns" | "systemd";
  /** Instead of the operator that the fleet names; null: that one. */
  readonly operator: string | null;
  readonly places?: LabPlaces;
  /** Aborted: what there is of it is removed again, and that is a failure. */
  readonly signal?: AbortSignal;
}

/** Builds the lab of a fleet or snapshot: read it, say what each host is to be, and make it. */
export async function buildLab(request: LabRequest): Promise<Result<Lab, Failure>> {
  const specification = await specifyLab(request);
  if (!specification.ok) return specification;
  return asResult(() => labUp(specification.value, request.places, request.signal));
}

/** Says what each host of a lab is to be, and makes nothing but the shared root where that is needed. */
export async function specifyLab(request: LabRequest): Promise<Result<LabSpecification, Failure>> {
  const { source, name } = request;
  if (request.kind === "systemd") {
    if (source.kind !== "fleet") return err(sayOfLab.needsFleet());
    return specifyBooted(request, source);
  }
  const network = openWholeNetwork(source);
  if (!network.ok) return network;
  const { snapshot, fleet } = network.value;
  const operator = chooseOperator(request.operator, { fleet: fleet?.operator ?? null, snapshot });
  if (!operator.ok) return operator;
  return asFailure(specifyNamespaces(snapshot, { name, operator: operator.value }, fleet?.segments));
}

async function specifyBooted(
  request: LabRequest,
  source: FleetSource,
): Promise<Result<LabSpecification, Failure>> {
  const opened = openFleetNetwork(source);
  if (!opened.ok) return opened;
  const { fleet, network } = opened.value;
  const operator = chooseOperator(request.operator, { fleet: fleet.operator, snapshot: network.snapshot });
  if (!operator.ok) return operator;
  const chosen = { ...fleet, operator: operator.value };
  return asResultOf(() => specifyFleet({ ...opened.value, fleet: chosen }, request.name));
}

function chooseOperator(
  wanted: string | null,
  { fleet, snapshot }: { readonly fleet: HostId | null; readonly snapshot: Snapshot },
): Result<HostId | null, Failure> {
  if (wanted === null) return ok(fleet);
  const names = [...snapshot.hosts.keys()];
  if (names.includes(hostId(wanted))) return ok(hostId(wanted));
  return err(say.unknownHost(wanted, names));
}

/** Removes a lab, or with null all labs of this machine; gives the names. */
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
export function cutCable(cable: Cable, direction: Direction): Promise<Result<void, Failure>> {
  return asResult(() => labCut(cable, direction));
}

/** Makes a cable of a lab whole again. */
export function healCable(cable: Cable): Promise<Result<void, Failure>> {
  return asResult(() => labHeal(cable));
}

/** Does something with a lab; what it says of its failure becomes the verb's. */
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

async function asResultOf<T>(work: () => Promise<Result<T, string>>): Promise<Result<T, Failure>> {
  const done = await asResult(work);
  return done.ok ? asFailure(done.value) : done;
}

function asFailure<T>(result: Result<T, string>): Result<T, Failure> {
  return result.ok ? result : err(sayOfLab.cannotBuild(result.error));
}
