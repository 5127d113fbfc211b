import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { HostClient, type RunEvent, type RunReport } from "#apply/engine/index.js";
import {
  type ApplyRequest,
  type ContinueRequest,
  type OpenedHosts,
  openFileJournals,
  PREFLIGHT_CHECKS,
} from "#apply/prepare/index.js";
import { apply, type resume } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { err, type Failure, ok, type Result, type Snapshot, sha256Of } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { buildSnapshot } from "../builders/fleet-builder.js";
import { renderLivePlan } from "../builders/proved-plan.js";
import { buildProgram, Controller, type ControllerOptions, FakeFleet } from "../rollout/fake-fleet.js";
import { makeScratch } from "./incident-plan.js";
import { sessionsAnswering } from "./scripted-sessions.js";

/** The sysctl that the plan changes. */
export const KEY = "conf.e0.arp_announce";
const PLACE = "/etc/rancher/k3s/config.yaml";
const [OLD, NEW] = ["token: old-secret\n", "token: new-secret\n"];

/** The two hosts, with this value of the sysctl. */
export function network(value: number, second = "10.0.0.2/24"): Snapshot {
  const host = (address: string): object => ({
    links: { e0: { on: "main", addresses: [address] } },
    sysctls: { [KEY]: value },
  });
  return buildSnapshot({ h1: host("10.0.0.1/24"), h2: host(second) });
}

/** Two in-memory hosts with a controller, and a plan that changes a sysctl and a file on each. */
export class Stage {
  readonly folder: string;
  readonly fleet = new FakeFleet(buildProgram({ hosts: 2, phases: 1 }));
  readonly events: RunEvent[] = [];
  live: Snapshot = network(0);
  hasSessions = true;
  /** Whether a probe is lost, whatever is expected of it. */
  isLost: (cell: Cell) => boolean = () => false;

  /** `wanted`: the value of the sysctl after the plan. */
  constructor(wanted = 1) {
    const scratch = makeScratch();
    onTestFinished(scratch.remove);
    this.folder = scratch.path;
    mkdirSync(join(this.folder, "tree"));
    for (const [name, host] of this.fleet.hosts) {
      host.kernel.set(`net.ipv4.${KEY}`, "0");
      host.files.set(PLACE, OLD);
      writeFileSync(join(this.folder, "tree", `${name}.yaml`), NEW);
    }
    writeFileSync(join(this.folder, "plan.json"), this.#plan(wanted));
  }

  #plan(wanted: number): string {
    const files = [...this.fleet.hosts.keys()].map((host): ChangedFile => {
      const [was, is] = [sha256Of(OLD), sha256Of(NEW)];
      return { host, dialect: "k3s", path: `${host}.yaml`, at: PLACE, before: was, after: is };
    });
    const to = join(this.folder, "tree");
    return renderLivePlan({ before: network(0), after: network(wanted) }, { to, files });
  }

  /** Runs in virtual time. Returns null if the controller was killed. */
  apply(
    given: Partial<ApplyRequest> = {},
    options: ControllerOptions = {},
  ): Promise<Result<RunReport, Failure> | null> {
    const controller = new Controller(this.fleet, options);
    return controller.run(() =>
      apply({
        ...this.#surroundings(controller),
        planPath: join(this.folder, "plan.json"),
        reach: { kind: "open", hosts: this.#hosts(controller) },
        policy: { logWatchSeconds: 0 },
        configuration: null,
        systems: new Map(),
        skippedChecks: PREFLIGHT_CHECKS,
        window: null,
        ...given,
      }),
    );
  }

  carryOn(
    subcommand: typeof resume,
    given: Partial<ContinueRequest> = {},
  ): Promise<Result<RunReport, Failure> | null> {
    const controller = new Controller(this.fleet);
    return controller.run(() =>
      subcommand({
        ...this.#surroundings(controller),
        reach: { kind: "open", hosts: this.#hosts(controller) },
        run: null,
        repairsJournal: false,
        ...given,
      }),
    );
  }

  #surroundings({ ports }: Controller) {
    return {
      stateFolder: join(this.folder, "state"),
      fleetPath: null,
      hooks: { before: null, after: null },
      webhook: null,
      control: ports.control,
      emit: (event: RunEvent) => void this.events.push(event),
      clock: ports.clock,
      version: "0.0.0",
    };
  }

  #hosts({ ports }: Controller): OpenedHosts {
    return {
      reach: ports.reach,
      hostProgram: ports.hostProgram,
      sessionOf: this.hasSessions
        ? sessionsAnswering((_, script) =>
            script.startsWith("date") ? String(Math.floor(Date.parse(ports.clock.now()) / 1000)) : "",
          )
        : async () => err({ why: "these hosts have no shell" }),
      statusOf: async (host) => {
        const client = new HostClient({ ...ports, host, requestTimeoutMs: 1000 });
        await client.install();
        await client.renew();
        return ok({
          bootId: "1",
          uptimeSeconds: 1,
          claim: this.fleet.host(host).claim,
          holder: "ann@desk",
          records: [],
        });
      },
      measure: async (cells) =>
        cells.map((cell) => ({
          cell,
          observed: cell.expected === "lost" || this.isLost(cell) ? "lost" : "delivered",
          why: "",
        })),
      collect: async (hosts) => ({
        files: renderSnapshot(this.live),
        hosts: hosts.map((host) => ({ host, outcome: "whole" as const, missing: [], why: "" })),
      }),
      close: async () => undefined,
    };
  }

  /** Each host's value in the kernel and in its file. */
  now(): readonly string[] {
    return [...this.fleet.hosts.values()].map(
      (host) => `${host.kernel.get(`net.ipv4.${KEY}`)} ${host.files.get(PLACE)?.trim()}`,
    );
  }

  get runFolder(): string {
    const runs = join(this.folder, "state", "%", "runs");
    return join(runs, readdirSync(runs).at(-1) ?? "");
  }
}

/** One for each skipped check, and one for the files that are not in git. */
export const CHECK_NOTES = PREFLIGHT_CHECKS.length + 1;
/** Skips every other check. */
export const ALL_BUT = (wanted: string): readonly string[] =>
  PREFLIGHT_CHECKS.filter((name) => name !== wanted);
/** What `Stage.now` gives after the run. */
export const ALL_NEW = ["1 token: new-secret", "1 token: new-secret"];
/** The same before it. */
export const ALL_OLD = ["0 token: old-secret", "0 token: old-secret"];

/** Throws unless there is a report. */
export function reportOf(result: Result<RunReport, Failure> | null): RunReport {
  if (result === null) throw new Error("the controller was killed");
  if (!result.ok) throw new Error([result.error.message, ...result.error.more].join("\n"));
  return result.value;
}

/** A failure's message; empty for any other result. */
export function messageOf(result: Result<RunReport, Failure> | null): string {
  return result === null || result.ok ? "" : result.error.message;
}

/** The entry numbers of a complete run, after its first entry and the notes on its checks. */
export async function laterEntries(): Promise<readonly number[]> {
  const { entries } = reportOf(await new Stage().apply());
  return entries.slice(CHECK_NOTES + 1).map(({ seq }) => seq);
}

/** A journal whose writes fail from this entry on. */
export const BROKEN = (entry: number): Partial<ApplyRequest> => ({
  openJournal: async (folder, use) => {
    const journal = await openFileJournals({ now: () => new Date().toISOString() })(folder, use);
    return {
      entries: journal.entries,
      append: async (next) => {
        if (journal.entries().length + 1 >= entry) throw new Error("the disk has died");
        await journal.append(next);
      },
    };
  },
});
