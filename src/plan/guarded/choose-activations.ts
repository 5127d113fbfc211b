import { maskSecrets } from "#formats/secrets/index.js";
import {
  type Activation,
  DISTRIBUTIONS,
  err,
  type FleetHost,
  findRenamedUnit,
  type K3sConfiguration,
  type NodeProgram,
  ok,
  type RequestedFile,
  type Result,
} from "#model/index.js";
import { findActivations, NIXOS_ACTIVATION } from "#plan/activation/index.js";

interface HostWork {
  readonly files: readonly RequestedFile[];
  readonly switchesSystem: boolean;
  /** The program that must restart once the network has changed, or null. */
  readonly restarts: NodeProgram | null;
  /** What was read of its node's files. */
  readonly k3s: K3sConfiguration | null;
  /** Those that no path implies, such as the change file's. */
  readonly requested: readonly Activation[];
}

/** A host's activations: its system, the known tools, the operator's commands, and last its node, which needs all of those. */
export function chooseActivations(
  host: FleetHost,
  { files, switchesSystem, restarts, k3s, requested }: HostWork,
): Result<Activation[], string> {
  const changed = files
    .filter(({ hasCommand }) => hasCommand !== true)
    .map(({ at, old, text }) => ({
      at,
      before: old && maskSecrets(at, old),
      after: text && maskSecrets(at, text),
    }));
  // A restart is what activates the node's config file.
  const ofNode =
    restarts === null
      ? []
      : [{ at: `${DISTRIBUTIONS[restarts].configDir}/config.yaml`, before: "", after: "" }];
  const { activations, problems } = findActivations({
    os: host.os,
    unit: findRenamedUnit(host, k3s),
    files: [...changed, ...ofNode],
  });
  if (problems[0] !== undefined) return err(problems[0]);
  return ok([
    ...(switchesSystem ? [NIXOS_ACTIVATION] : []),
    ...activations.filter(({ tool }) => tool !== "k3s"),
    ...requested,
    ...activations.filter(({ tool }) => tool === "k3s"),
  ]);
}

/** Whether Pointsman knows how to activate a file at this path. */
export function hasTool(host: FleetHost, at: string): boolean {
  const files = [{ at, before: "", after: "" }];
  return findActivations({ os: host.os, unit: findRenamedUnit(host), files }).unknownPaths.length === 0;
}
