import { cached, groupBy, type Host, type HostId } from "#model/index.js";
import { few } from "#model/text/index.js";
import type { FoundGap } from "#plan/file/index.js";
import {
  buildWire,
  type FindLosses,
  findLastingLosses,
  type GuestLoss,
  watchGuests,
} from "#plan/planner/index.js";
import { listMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** An allowance for the commands of one step, and for a NIC that has to come up again. */
const STEP_SECONDS = 5;

/** Unlisted guests that steps cut off: briefly, until a later phase, or permanently if an invariant allows it. */
export function findGuestGaps(steps: PlannedSteps): readonly FoundGap[] {
  const wire = buildWire(steps.before.segments);
  const lasting = findLastingLosses(steps);
  const isLasting = new Set(lasting.map(nameOf));
  const watchers = new Map<Host, FindLosses | null>();
  const passing = listMoves(steps).flatMap((moves, index) =>
    moves.flatMap(({ host, stages }) => {
      const start = steps.before.hosts.get(host);
      const findLosses = start && cached(watchers, start, () => watchGuests(wire(start), steps.before));
      if (!findLosses) return [];
      // A cutover declares its own gap.
      const byStage = stages
        .filter(({ isInCutover }) => !isInCutover)
        .map((stage) => findLosses(wire(stage)).filter((loss) => !isLasting.has(nameOf(loss))));
      if (byStage.every(({ length }) => length === 0)) return [];
      const isBrief = byStage[0]?.length === 0 && byStage.at(-1)?.length === 0;
      const how = isBrief ? "briefly, and again in a rollback" : "beyond the end of this phase";
      return [gapOf(host, byStage.flat(), { how, phase: index + 1, seconds: isBrief ? STEP_SECONDS : null })];
    }),
  );
  const cut = [...groupBy(lasting, ({ host }) => host)].map(([host, losses]) => {
    const phase = steps.phases.findIndex(({ steps: own }) => own.some((step) => step.host === host)) + 1;
    return gapOf(host, losses, { how: "permanently", phase: Math.max(1, phase), seconds: null });
  });
  return [...passing, ...cut];
}

function nameOf({ host, port, lost, size }: GuestLoss): string {
  return `${host} ${port} ${lost} ${size}`;
}

function gapOf(
  host: HostId,
  losses: readonly GuestLoss[],
  { how, phase, seconds }: Pick<FoundGap, "phase" | "seconds"> & { readonly how: string },
): FoundGap {
  const ports = few([...new Set(losses.map(({ port }) => `\`${port}\``))]);
  const places = new Set(
    losses.map(({ lost, size }) => (size === undefined ? lost : `full-size packets to ${lost}`)),
  );
  const message = `The guests at ${ports} on \`${host}\` lose ${few([...places])} ${how}.`;
  return {
    kind: "interruption",
    cause: "guests-cut-off",
    hosts: [host],
    addresses: [],
    phase,
    seconds,
    message,
  };
}
