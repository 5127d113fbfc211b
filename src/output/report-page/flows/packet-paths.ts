import { type Snapshot, snapshotIn } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { buildSnapshotWorld, type World } from "#simulate/dataplane/index.js";
import type { Block, PacketPath } from "../document/page.js";
import type { FlowSet, ShownFlow } from "./flow-set.js";
import { type FlowWay, followFlow } from "./follow-flow.js";

/** Enough for a matrix in which everything fails. */
const MAX_PATHS = 144;

const UNKNOWN =
  "The path is unknown: the report has no network state for this flow. Run `pointsman trace` for it.";
const OMITTED = `Not shown: a report has at most ${MAX_PATHS} packet paths. Run \`pointsman trace\` for this flow.`;

/** Traces flows, and numbers the paths that matrices link to. Equal paths share a number. */
export class PacketPaths {
  readonly #snapshot: Snapshot | null;
  readonly #worlds = new Map<Snapshot, World>();
  readonly #paths = new Map<string, PacketPath>();

  /** `snapshot` is the state for sets that have none of their own. */
  constructor(snapshot: Snapshot | null) {
    this.#snapshot = snapshot;
  }

  /** The path in the first state of the set in which the flow fails, or else in its first state. */
  follow(flow: ShownFlow, { snapshots, isPlanned }: FlowSet): FlowWay {
    const states = snapshots ?? (this.#snapshot === null ? [] : [this.#snapshot]);
    const ways = states.map((state) =>
      followFlow(flow, this.#worldOf(snapshotIn(state, flow.address.includes(":") ? IPV6 : IPV4)), isPlanned),
    );
    return ways.find(({ failsAt }) => failsAt.length > 0) ?? ways[0] ?? followFlow(flow, null);
  }

  /** The number of the flow's path, or of an entry that says why there is none. */
  add(flow: ShownFlow, set: FlowSet): number {
    const { text, steps, isTraced } = this.follow(flow, set);
    if (!isTraced) return this.#number({ text: UNKNOWN, steps: [] });
    const path = { text, steps: steps.map(({ tone, text, why }) => ({ tone, text, why })) };
    const fits = this.#paths.size < MAX_PATHS || this.#paths.has(JSON.stringify(path));
    return this.#number(fits ? path : { text: OMITTED, steps: [] });
  }

  /** All paths that were added so far. */
  list(): readonly Block[] {
    return this.#paths.size === 0 ? [] : [{ kind: "paths", paths: [...this.#paths.values()] }];
  }

  #number(path: Omit<PacketPath, "number">): number {
    const key = JSON.stringify(path);
    const numbered = this.#paths.get(key) ?? { ...path, number: this.#paths.size + 1 };
    this.#paths.set(key, numbered);
    return numbered.number;
  }

  #worldOf(state: Snapshot): World {
    const world = this.#worlds.get(state) ?? buildSnapshotWorld(state);
    this.#worlds.set(state, world);
    return world;
  }
}
