import { type CheckRule, RULES } from "#checks/index.js";
import { attempt, type Failure, ok, type Result } from "#model/index.js";
import type { CheckResult } from "#output/results/index.js";
import { evaluateNetwork } from "#plan/review/index.js";
import { withTriedAdvice } from "#plan/safety/index.js";
import { type Network, NO_DETAILS } from "#simulate/boot/index.js";
import { fillMissingParts } from "#simulate/live/index.js";
import {
  type NetworkSource,
  openNetwork,
  openScans,
  withOtherInputs,
  withPodNetworks,
} from "#workspace/index.js";
import { findUnchecked } from "./find-unchecked.js";
import { withOtherFiles } from "./other-files.js";

/** The findings for a network, with locations that can be opened from the working directory. */
export interface Check extends CheckResult {
  /** The rules that were run. */
  readonly rules: readonly CheckRule[];
}

/** Runs every rule on the network. */
export function check(source: NetworkSource): Result<Check, Failure> {
  const network = openNetwork(source);
  if (!network.ok) return network;
  return attempt(() => ok(checkNetwork(network.value)));
}

/** Runs every rule on an already open network. A fix that suggests a change has itself passed check and plan. */
export function checkNetwork(network: Network): Check {
  const whole = withOtherFiles(withFilledParts(withOtherInputs(withPodNetworks(network))));
  return {
    hosts: [...network.snapshot.hosts.keys()],
    findings: withTriedAdvice(evaluateNetwork(whole), {
      now: network,
      target: network,
      details: NO_DETAILS,
      openScans,
    }),
    unchecked: findUnchecked(whole),
    assumptions: network.assumptions,
    rules: RULES,
  };
}

/** What a snapshot lacks stays among the network's issues, as a note. */
function withFilledParts(network: Network): Network {
  const { snapshot, booted } = network;
  return booted === undefined ? network : { ...network, snapshot: fillMissingParts(snapshot, booted) };
}
