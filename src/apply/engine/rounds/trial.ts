import type { HostStep, RunPhase } from "../terms/run-program.js";

/** Hosts of one phase that go through the three rounds together, under one record. */
export interface RoundTrial {
  readonly phase: RunPhase;
  readonly record: string;
  readonly steps: readonly HostStep[];
}
