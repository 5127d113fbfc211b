import { type TestPlaces, testPlaces } from "../lab-hosts/places.js";
import type { Trial } from "../rollout-lab/faults.js";
import { IncidentLab, type IncidentOptions, NODES } from "./incident-lab.js";
import { lastRun } from "./last-run.js";
import { differencesFrom, type FleetFacts, fleetFacts, type KnownEnds } from "./standing.js";

/** The result of the change without faults. */
export interface CleanRun {
  readonly ends: KnownEnds;
  /** The number of journal entries. */
  readonly entries: number;
}

/** A lab with its nodes in the old state, and everything needed to run the change. */
export interface ReadyLab extends CleanRun {
  readonly lab: IncidentLab;
  readonly plan: string;
  /** Options of `apply`. */
  readonly systems: readonly string[];
}

/** The routes in each node's kernel after the change, as `ip route` prints them. */
const NEW_ROUTES = ["10.0.0.0/16", "10.11.0.0/16", "10.20.0.0/16"].map((to) => `${to} via 10.0.0.1 dev`);

/** Whether the network has the routes that the change adds. */
function hasNewRoutes(network: string): boolean {
  return NEW_ROUTES.every((route) => network.includes(route));
}

/**
 * A bounded pool of reusable incident labs: a trial leaves its lab as it found it. A lab on which a guarantee failed is removed, and
 * the next trial gets a new one.
 */
export class IncidentLabs {
  readonly #places: TestPlaces;
  readonly #idle: ReadyLab[] = [];
  readonly #waiting: (() => void)[] = [];
  #free: number;
  #made = 0;
  #clean: Promise<CleanRun> | null = null;
  /** One boot at a time: two would only wait for one another. */
  #lastBoot: Promise<unknown> = Promise.resolve();

  constructor(label: string, atOnce: number) {
    this.#places = testPlaces(label);
    this.#free = atOnce;
  }

  async close(): Promise<void> {
    const idle = this.#idle.splice(0);
    await Promise.all(idle.map(({ lab }) => lab.remove()));
    await this.#places.remove();
  }

  /** Runs one trial as soon as a lab is free. Never rejects: errors become problems of the trial. */
  on(what: string, work: (ready: ReadyLab) => Promise<Trial>): Promise<Trial> {
    return this.#inTurn(what, async () => {
      const ready = this.#idle.pop() ?? (await this.#prepare());
      const trial = await work(ready).catch((error: unknown) => broken(what, error));
      if (trial.problems.length === 0) this.#idle.push(ready);
      else await ready.lab.remove();
      return trial;
    });
  }

  /** The same on a lab created for these trials and removed afterwards. */
  onOwn(
    what: string,
    options: Pick<IncidentOptions, "alter" | "fleetText">,
    work: (lab: IncidentLab) => Promise<Trial>,
  ): Promise<Trial> {
    return this.#inTurn(what, async () => {
      const lab = await this.#boot(options);
      return work(lab).finally(() => lab.remove());
    });
  }

  async #inTurn(what: string, work: () => Promise<Trial>): Promise<Trial> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await work().catch((error: unknown) => broken(what, error));
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free += 1;
      else next();
    }
  }

  #boot(options: Pick<IncidentOptions, "alter" | "fleetText"> = {}): Promise<IncidentLab> {
    this.#made += 1;
    const name = `campaign-${this.#made}`;
    const boot = this.#lastBoot.then(() =>
      IncidentLab.boot({ name, places: this.#places.places, ...options }),
    );
    this.#lastBoot = boot.catch(() => undefined);
    return boot;
  }

  async #prepare(): Promise<ReadyLab> {
    const lab = await this.#boot();
    try {
      const systems = await lab.installSystems("fixed");
      const { path, code, stdout, stderr } = await lab.plan("fixed");
      if (code !== 0) throw new Error(`plan ended with ${code}: ${stdout}${stderr}`);
      const old = await fleetFacts(lab);
      this.#clean ??= runOnce({ lab, plan: path, systems }, old);
      const clean = await this.#clean;
      const other = differencesFrom(clean.ends.old, old);
      if (other.length > 0) throw new Error(`a lab that is not as the first one: ${other.join("; ")}`);
      return { lab, plan: path, systems, ...clean };
    } catch (error) {
      await lab.remove();
      throw error;
    }
  }
}

/** Applies the change without faults and rolls it back. The applied state defines "new". */
async function runOnce(
  { lab, plan, systems }: Pick<ReadyLab, "lab" | "plan" | "systems">,
  old: FleetFacts,
): Promise<CleanRun> {
  const applied = await lab.apply(plan, systems).ended;
  if (applied.code !== 0) throw new Error(`a clean run ended with ${applied.code}: ${applied.stdout}`);
  const entries = lastRun(lab.stateFolder)?.length ?? 0;
  const after = await fleetFacts(lab);
  for (const [node] of NODES)
    if (hasNewRoutes(old.get(node) ?? "") || !hasNewRoutes(after.get(node) ?? ""))
      throw new Error(`a clean run did not make the change: ${after.get(node)}`);
  const back = await lab.rollback().ended;
  if (back.code !== 0) throw new Error(`rollback of a clean run ended with ${back.code}: ${back.stdout}`);
  await lab.waitForEtcd();
  return { ends: { old, new: after }, entries };
}

function broken(what: string, error: unknown): Trial {
  const problem = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { what, problems: [`the trial itself broke: ${problem}`], whole: "mixed", seconds: 0 };
}
