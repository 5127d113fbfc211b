import { findPodNetworkMove } from "#checks/index.js";
import { findNicMoves } from "#model/difference/index.js";
import { attributeOf, linkOf } from "#model/index.js";
import { isNic, walkStack } from "#model/stack/index.js";
import { fewHosts } from "#model/text/index.js";
import type { FoundGap } from "#plan/file/index.js";
import { isDuringTurn } from "#plan/steps/index.js";
import { listMoves, type PhaseMove } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** The batch takes milliseconds, but an ARP request that it loses is repeated only after a second. */
const BATCH_SECONDS = 2;
/** An allowance for a NIC that was down to negotiate its speed, and LACP. */
const CARRIER_SECONDS = 10;
/** An allowance for the node to restart, or for flannel to notice that its routes are gone. */
const POD_SECONDS = 60;

/** The gap of each turn, and the longer one of pods whose network is set up again after it. */
export function findCutoverGaps(steps: PlannedSteps): readonly FoundGap[] {
  const atSwitch = new Set(steps.switchSteps?.filter(isDuringTurn).map(({ ports }) => ports[0]?.host));
  return listMoves(steps).flatMap((moves, index) => {
    const cut = moves.filter(({ operations }) => operations.some(({ kind }) => kind === "cutover-begin"));
    // A pod network whose timers are known has a gap of its own.
    const waiting = cut
      .filter(({ operations }) => operations.some((each) => each.kind === "cutover-end" && each.awaitsOwner))
      .filter(({ first, last }) => findPodNetworkMove(first, last) === null);
    const gapOf = (
      own: readonly PhaseMove[],
      cause: CutoverCause,
      seconds: number | null,
    ): readonly FoundGap[] => {
      const hosts = own.map(({ host }) => host);
      const message = CUTOVER_MESSAGES[cause](fewHosts(hosts), seconds ?? 0);
      const fields = { cause, hosts, addresses: [], phase: index + 1, seconds, message };
      return hosts.length === 0 ? [] : [{ kind: "interruption", ...fields }];
    };
    const brief = cut.filter(({ host }) => !atSwitch.has(host));
    return [
      ...gapOf(brief, "cutover", Math.max(...brief.map(cutoverSecondsOf))),
      ...gapOf(
        cut.filter(({ host }) => atSwitch.has(host)),
        "switch-tag",
        null,
      ),
      ...gapOf(steps.strategy === "full-stop" ? [] : waiting, "cutover-pods", POD_SECONDS),
    ];
  });
}

const SLOW_PORT = " A switch port without PortFast may block for another 30 s.";

type CutoverCause = keyof typeof CUTOVER_MESSAGES;

const CUTOVER_MESSAGES = {
  cutover: (hosts: string, seconds: number) =>
    `Traffic over the changed interfaces of ${hosts} stops for up to ${seconds} s, also for guests, and again in a rollback.${seconds > BATCH_SECONDS ? SLOW_PORT : ""}`,
  "switch-tag": (hosts: string) =>
    `Traffic of ${hosts} in the native VLAN stops until you have changed the switch port, also for guests, and again in a rollback.`,
  "cutover-pods": (hosts: string, seconds: number) =>
    `Pods on ${hosts} do not reach other nodes until the pod network is set up again, for up to ${seconds} s.`,
};

/** How long the host itself is cut off. */
export function cutoverSecondsOf({ stages, first, last }: PhaseMove): number {
  const goesDown = first.links.some(
    ({ name, isUp, type }) =>
      isUp &&
      (type.kind === "ethernet" || type.kind === "bond") &&
      stages.some((stage) => linkOf(stage, name)?.isUp === false),
  );
  const comesUp = findNicMoves(stages).some(({ to }) =>
    walkStack(last, linkOf(last, to), () => true).some(
      ({ link }) => isNic(link) && linkOf(first, link.name)?.isUp === false,
    ),
  );
  const delays = [...first.links, ...last.links].map((link) => Number(attributeOf(link, "bond.updelay")));
  return goesDown || comesUp ? CARRIER_SECONDS + Math.ceil(Math.max(...delays) / 1000) : BATCH_SECONDS;
}
