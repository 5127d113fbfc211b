import type { Requirement } from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import type { AskFlow } from "#plan/search/index.js";
import {
  buildWorld,
  evaluateExits,
  evaluateFlow,
  packetsOf,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { stageIn } from "./one-family.js";
import { isDelivered, isLost } from "./rate-flows.js";

/** Checks one flow in one state against its requirement, and returns the walk if it fails. */
export const askFlow: AskFlow = (state, segments, { flow, demand, memories }) => {
  const world = buildWorld(
    state.map((host) => ({ id: host.id, stages: [stageIn(host, familyOf(flow.to))] })),
    segments,
    memories,
  );
  const host = world.indexOf.get(flow.from);
  if (host === undefined) return null;
  const key = { host, to: flow.to, ...packetsOf(flow) };
  const { verdict, verdicts, path, back, hops } = evaluateFlow(world, key, true);
  if (isMet(demand, verdicts, () => leavesBy(world, key, demand))) return null;
  return { flow, demand, verdict, path, back, hops };
};

function isMet(requirement: Requirement, verdicts: readonly Verdict[], leavesRight: () => boolean): boolean {
  if (requirement === "any") return true;
  if (requirement === "free") return !verdicts.includes("loop");
  if (requirement === "delivered") return isDelivered(verdicts);
  if (requirement === "lost") return isLost(verdicts) && !verdicts.includes("loop");
  return !verdicts.includes("loop") && !verdicts.includes("unknown") && leavesRight();
}

function leavesBy(world: World, key: Parameters<typeof evaluateExits>[1], requirement: Requirement): boolean {
  if (typeof requirement === "string") return true;
  const allowed = new Set<string>(requirement.exits);
  return evaluateExits(world, key).every(
    (exit) => allowed.has(exit) || (exit === "self" && allowed.has(world.hosts[key.host]?.id ?? "")),
  );
}
