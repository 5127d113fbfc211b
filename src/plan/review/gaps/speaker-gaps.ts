import { formatIp } from "#model/ip/index.js";
import { listMovingAddresses } from "#model/pools/index.js";
import { few, fewHosts } from "#model/text/index.js";
import { buildRunStep, type FoundGap } from "#plan/file/index.js";
import { movesNode } from "#plan/steps/index.js";
import { cutsNodeLink } from "#plan/story/index.js";
import type { Network } from "#simulate/boot/index.js";
import { cutoverSecondsOf } from "./cutover-gaps.js";
import { listMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** A speaker looks for new interfaces this often (internal/layer2/announcer.go). The others notice sooner than that if it is replaced. */
const SCAN_SECONDS = 10;

/**
 * The gaps of the addresses that MetalLB announces in layer 2, on nodes that get another interface or address. A host cannot hand those
 * over by itself. A plan file does not store the Services, so it only states these gaps.
 */
export function findSpeakerGaps(
  steps: Pick<PlannedSteps, "changes" | "phases">,
  network: Network,
): readonly FoundGap[] {
  if (!network.balancers?.pools.some(({ announcers }) => announcers.includes("MetalLB"))) return [];
  const announced = listMovingAddresses(network).filter(({ program }) => program === "MetalLB");
  const candidates = new Set(announced.flatMap((address) => address.candidates));
  const addresses = announced.map(({ ip }) => formatIp(ip));
  const known = new Map(steps.changes.map((change) => [change.host, change]));
  return listMoves(steps).flatMap((moves, index): readonly FoundGap[] => {
    const hosts = (steps.phases[index]?.steps ?? [])
      .filter(({ host }) => candidates.has(host))
      .map((step) => buildRunStep(step, known.get(step.host)))
      .filter((step) => cutsNodeLink(step) || (step.hasLastRestart && movesNode(step.change)))
      .map(({ host }) => host);
    if (hosts.length === 0) return [];
    const seconds = SCAN_SECONDS + Math.max(...moves.map(cutoverSecondsOf));
    const message = `${few(addresses)} may not answer for up to ${seconds} s, also in a rollback. MetalLB's speaker on ${fewHosts(hosts)} must follow its node to another interface or address.`;
    return [
      { kind: "interruption", cause: "speaker-moves", hosts, addresses, phase: index + 1, seconds, message },
    ];
  });
}
