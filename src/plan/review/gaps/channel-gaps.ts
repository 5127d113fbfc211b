import { groupBy, hostId, isSpareNic, linkName } from "#model/index.js";
import type { FoundGap } from "#plan/file/index.js";
import { gap } from "./messages.js";
import type { PlannedSteps } from "./planned-steps.js";

/** A switch takes its ports down when they join or leave a channel. How long that lasts is up to it and to the operator. */
export function findChannelGaps({ switchSteps = [], before }: PlannedSteps): readonly FoundGap[] {
  const cut = switchSteps.flatMap(({ bond, ports, beforePhase }) => {
    const used = ports.find(({ host, link }) => !isSpareNic(before.hosts.get(hostId(host)), linkName(link)));
    return bond === undefined || used === undefined ? [] : { host: hostId(used.host), beforePhase };
  });
  return [...groupBy(cut, ({ beforePhase }) => beforePhase)].map(([phase, same]) =>
    gap.switchChannel(
      same.map(({ host }) => host),
      phase,
    ),
  );
}
