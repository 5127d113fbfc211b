import { withRandomIpv6 } from "./dual-stack-fleet.js";
import { type Disagreement, type Evaluation, evaluateFleet } from "./evaluate.js";
import { allQuestions, type FleetSpecification, type FlowQuestion } from "./fleet-specification.js";
import { type Laboratory, openLaboratory } from "./laboratory.js";
import { randomFleet } from "./random-fleet.js";
import { randomSource } from "./random-source.js";
import { shrinkFleet } from "./shrink.js";
import type { Simulator } from "./simulator.js";

/** The length and breadth of a run. */
export interface CampaignOptions {
  readonly fleets: number;
  /** The first fleet's seed, incremented for each further fleet. */
  readonly seed: number;
  /** Fleets at a time; most of a flow's time is waiting. */
  readonly jobs: number;
  /** null records the kernel alone. */
  readonly simulate: Simulator | null;
  /** Only fleets of this profile. */
  readonly profile?: string;
  /** Gives the fleets IPv6, and sends its flows. */
  readonly isDualStack: boolean;
  /** Stop taking new fleets after this time. */
  readonly limitMs?: number;
  /** At most so many disagreements are shrunk. */
  readonly shrinkAtMost: number;
  readonly onFleet: (fleet: FleetSpecification, evaluation: Evaluation) => void;
}

/** A disagreement and the smallest fleet that still shows it. */
export interface ShrunkDisagreement {
  readonly fleet: FleetSpecification;
  readonly found: Disagreement;
  readonly isShrunk: boolean;
}

/** The result of a complete run. */
export interface CampaignResult {
  readonly fleets: number;
  readonly flows: number;
  readonly verdicts: Readonly<Record<string, number>>;
  readonly agreed: number;
  readonly unknown: readonly string[];
  readonly unsteady: readonly string[];
  readonly unfinished: number;
  readonly disagreements: readonly ShrunkDisagreement[];
  readonly seconds: number;
}

const FLOWS_PER_FLEET = 80;

/** Checks many random fleets, several at a time. */
export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const started = performance.now();
  const elapsed = (): number => performance.now() - started;
  const evaluated: { readonly fleet: FleetSpecification; readonly judgement: Evaluation }[] = [];
  const shrunk: ShrunkDisagreement[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    const laboratory = openLaboratory();
    try {
      while (next < options.fleets && elapsed() < (options.limitMs ?? Number.POSITIVE_INFINITY)) {
        const fleet = drawFleet(options.seed + next++, options);
        const judgement = await evaluateFleet(laboratory, options.simulate, {
          fleet,
          questions: sampledQuestions(fleet),
        });
        evaluated.push({ fleet, judgement });
        options.onFleet(fleet, judgement);
        for (const [index, found] of judgement.disagreements.entries()) {
          // The other disagreements of a fleet have most often the same cause.
          const isShrunk =
            index === 0 && shrunk.filter((other) => other.isShrunk).length < options.shrinkAtMost;
          const place = shrunk.push({ fleet, found, isShrunk }) - 1;
          if (isShrunk)
            shrunk[place] = await shrinkDisagreement(laboratory, options.simulate, { fleet, found });
        }
      }
    } finally {
      await laboratory.close();
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
  return { ...summary(evaluated), disagreements: shrunk, seconds: elapsed() / 1000 };
}

function drawFleet(seed: number, { profile, isDualStack }: CampaignOptions): FleetSpecification {
  const fleet = randomFleet(seed, profile);
  return isDualStack ? withStickyEntries(withRandomIpv6(seed, fleet)) : fleet;
}

/** IPv6 hosts send frames of their own at any time, which would move a bridge's entry before the flow starts. Only IPv4 tests moves. */
function withStickyEntries(fleet: FleetSpecification): FleetSpecification {
  const stick = (line: string): string =>
    line.replace(/ master (?:static|dynamic)$/, " master static sticky");
  return { ...fleet, hosts: fleet.hosts.map((host) => ({ ...host, fdb: host.fdb.map(stick) })) };
}

/** A limited sample of questions, seeded by the fleet's name. */
function sampledQuestions(fleet: FleetSpecification): readonly FlowQuestion[] {
  const seed = [...fleet.origin].reduce((sum, letter) => Math.imul(sum, 31) + letter.charCodeAt(0), 7);
  return randomSource(seed).shuffled(allQuestions(fleet)).slice(0, FLOWS_PER_FLEET);
}

async function shrinkDisagreement(
  laboratory: Laboratory,
  simulate: Simulator | null,
  start: { readonly fleet: FleetSpecification; readonly found: Disagreement },
): Promise<ShrunkDisagreement> {
  const { from, to } = start.found.kernel;
  let found = start.found;
  const asked = { ...start.fleet, strangers: [to] };
  const fleet = await shrinkFleet(asked, [from], async (smaller) => {
    try {
      const evaluation = await evaluateFleet(laboratory, simulate, {
        fleet: smaller,
        questions: [{ from, to }],
      });
      const [again] = evaluation.disagreements;
      if (again !== undefined) found = again;
      return again !== undefined;
    } catch {
      // A fleet that can no longer be built (a bridge without its port) shows nothing.
      return false;
    }
  });
  return { fleet, found, isShrunk: true };
}

function summary(
  evaluated: readonly { readonly fleet: FleetSpecification; readonly judgement: Evaluation }[],
): Omit<CampaignResult, "disagreements" | "seconds"> {
  const flows = evaluated.flatMap(({ judgement }) => judgement.flows);
  const verdicts: Record<string, number> = {};
  for (const { verdict } of flows) verdicts[verdict] = (verdicts[verdict] ?? 0) + 1;
  const named = (fleet: FleetSpecification, { from, to }: FlowQuestion): string =>
    `${fleet.origin}: ${from} to ${to}`;
  return {
    fleets: evaluated.length,
    flows: flows.length,
    verdicts,
    agreed: evaluated.reduce((sum, { judgement }) => sum + judgement.agreed, 0),
    unknown: evaluated.flatMap(({ fleet, judgement }) => judgement.unknown.map((flow) => named(fleet, flow))),
    unsteady: evaluated.flatMap(({ fleet, judgement }) =>
      judgement.unsteady.map(({ kernel }) => named(fleet, kernel)),
    ),
    unfinished: flows.filter((flow) => flow.isUnfinished).length,
  };
}
