import type { Family } from "#model/ip/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import type { ExpectedPair } from "#monitor/verify/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildIsDesired, findBarrier } from "./desired.js";
import { outcomeOf, type SceneFlow } from "./flows.js";
import { buildScene } from "./scene.js";

type Pair = ExpectedPair & MeasuredPair;

/**
 * Corrects what a snapshot predicts, because it may show a broken network. A flow that should work by the config files, the cluster
 * or the invariants is expected to, so `verify` accepts no loss that `diagnose` would call a symptom. The exception is a ping that an
 * unread firewall may drop on purpose. A loss that the routes explain is expected, whatever such a firewall does.
 */
export function reviseExpectations(
  network: Network,
  pairs: readonly Pair[],
  family: Family,
): readonly Pair[] {
  if (network.directory === undefined || !pairs.some(isInDoubt)) return pairs;
  const scene = buildScene(network, undefined, family);
  const isDesired = buildIsDesired(
    scene,
    pairs.filter(({ observed }) => observed === "delivered").map(flowOf),
  );
  return pairs.map((pair): Pair => {
    if (!isInDoubt(pair)) return pair;
    const flow = flowOf(pair);
    const outcome = outcomeOf(scene.snapshot, flow);
    if (isDesired(flow))
      return outcome === "delivered" && flow.probe.kind !== "tcp" ? pair : { ...pair, expected: "delivered" };
    if (outcome !== "lost") return pair;
    return { ...pair, expected: "lost", ...(findBarrier(scene, flow) !== null && { isBlocked: true }) };
  });
}

function isInDoubt({ expected, observed }: Pair): boolean {
  return expected === "lost" ? observed !== "not-measured" : expected === "any" && observed === "lost";
}

function flowOf(pair: Pair): SceneFlow {
  return { ...pair, isMeasured: true };
}
