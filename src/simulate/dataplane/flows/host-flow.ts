import type { MovingHost } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { startWalk, stateOf, type Walk } from "../walk/walk.js";
import type { Verdict } from "./ping.js";

interface Attempt {
  readonly verdict: Verdict;
  readonly path: readonly number[];
}

/**
 * Walks a flow to each address that its host has in this state, until one is delivered. Returns that outcome, else an unknown one, else
 * the last; `walk` is left as that attempt left it. `to` is tried if the host has none of the addresses.
 */
export function walkToHost<O extends Attempt>(
  walk: Walk,
  { to, follows }: { readonly to: Ip; readonly follows: MovingHost },
  walkTo: (attempt: Walk, address: Ip) => O,
): O & { readonly to: Ip } {
  const owner = walk.world.indexOf.get(follows.host) ?? -1;
  const { addresses } = stateOf(walk, owner).host;
  const [first = to, ...others] = follows.addresses.filter((ip) => addresses.some((own) => own.ip === ip));
  const attempt = (address: Ip): { readonly own: Walk; readonly outcome: O & { readonly to: Ip } } => {
    const own = retry(walk);
    const outcome = walkTo(own, address);
    const isMisled = outcome.verdict === "delivered" && outcome.path.at(-1) !== owner;
    if (own.isImpossible) walk.isImpossible = true;
    return { own, outcome: { ...outcome, to: address, ...(isMisled ? { verdict: "lost" as const } : {}) } };
  };
  let best = attempt(first);
  for (const address of others) {
    if (best.outcome.verdict === "delivered") break;
    const next = attempt(address);
    if (best.outcome.verdict !== "unknown" || next.outcome.verdict === "delivered") best = next;
  }
  Object.assign(walk, best.own, { isImpossible: walk.isImpossible });
  return best.outcome;
}

/** A new walk through the same state. It has learnt nothing, but shares the stages, memories and firewall questions. */
function retry({ world, chooser, hops, stageOf, support, recalled, questions }: Walk): Walk {
  return { ...startWalk(world, chooser, hops !== null), stageOf, support, recalled, questions };
}
