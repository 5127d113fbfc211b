import type { Host, HostId, Operation } from "#model/index.js";
import type { PlannedSteps } from "./planned-steps.js";

/** What one host does in one phase. */
export interface PhaseMove {
  readonly host: HostId;
  readonly first: Host;
  readonly last: Host;
  /** From `first` to `last`. */
  readonly stages: readonly Host[];
  /** What leads from each stage to the next; empty in a rollback. */
  readonly operations: readonly Operation[];
}

/** The moves of each phase. */
export function listMoves({
  changes,
  phases,
}: Pick<PlannedSteps, "changes" | "phases">): readonly PhaseMove[][] {
  const known = new Map(changes.map((change) => [change.host, change]));
  return phases.map(({ steps }) =>
    steps.flatMap(({ host, fromStage, toStage }) => {
      const { stages = [], operations = [] } = known.get(host) ?? {};
      const [first, last] = [stages[fromStage], stages[toStage]];
      if (first === undefined || last === undefined) return [];
      const between = stages.slice(fromStage, toStage + 1);
      return [{ host, first, last, stages: between, operations: operations.slice(fromStage, toStage) }];
    }),
  );
}

/** The moves of a rollback from the end, in its order. */
export function reverseMoves(phases: readonly (readonly PhaseMove[])[]): readonly (readonly PhaseMove[])[] {
  const reverse = ({ host, first, last, stages }: PhaseMove): PhaseMove => ({
    ...{ host, first: last, last: first },
    ...{ stages: stages.toReversed(), operations: [] },
  });
  return phases.toReversed().map((moves) => moves.map(reverse));
}

/** Every host as the last phase leaves it. */
export function listEnds({ before, changes }: PlannedSteps): ReadonlyMap<HostId, Host> {
  const ends = changes.flatMap(({ host, stages }) => stages.slice(-1).map((last) => [host, last] as const));
  return new Map([...before.hosts, ...ends]);
}
