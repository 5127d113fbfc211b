import { spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { NamedReach } from "#apply/prepare/index.js";
import { labExec, labStateFolder, openLab } from "#hosts/lab/index.js";
import { hostId } from "#model/index.js";
import { buildLab, removeLab } from "../../src/commands/lab/lab.js";
import { HAS_NARROW_RULE, installNarrowRule } from "../builders/lab-login.js";
import { ROOT } from "../repository/root.js";
import {
  type ControllerEnd,
  type ControllerOrder,
  type RunningController,
  startController,
} from "./kill-controller.js";
import type { SmallFleet } from "./small-fleets.js";
import { openSshDoors } from "./ssh-doors.js";

const INSPECTION_MS = 20;

/** The fields of a journal line that are checked here. */
export interface WrittenEntry {
  readonly seq: number;
  readonly kind: string;
  readonly verb?: string;
  readonly record?: string;
  readonly phase?: number;
  readonly decision?: string;
  readonly what?: string;
  readonly outcome?: { readonly kind: string };
}

/** The output of a local program. */
export interface Said {
  readonly code: number | null;
  readonly text: string;
}

/** A host's state according to its kernel and files, and the records that its host program reports. */
export interface HostStanding {
  readonly state: "old" | "new" | "other";
  /** The records that are not archived. */
  readonly records: readonly { readonly id: string; readonly state: string }[];
  /** The run that has claimed it, or null. */
  readonly claim: string | null;
  /** The kernel state and the files, for when the host is neither old nor new. */
  readonly facts: string;
}

/** All hosts of a fleet. */
export type FleetStanding = ReadonlyMap<string, HostStanding>;

/** How each host of a fleet looks before and after its plan. */
export interface KnownEnds {
  readonly old: ReadonlyMap<string, string>;
  readonly new: ReadonlyMap<string, string>;
}

const REQUEST_SECONDS = Number(process.env["POINTSMAN_CAMPAIGN_REQUEST_SECONDS"] ?? 5);

/** The shortest deadline that these plans' budget allows with this request timeout. */
export const QUICK = {
  logWatchSeconds: 0,
  deadlineSeconds: 27 + 3 * REQUEST_SECONDS,
  requestTimeoutMs: REQUEST_SECONDS * 1000,
  confirmMarginSeconds: 5,
} as const;

type Kill = ControllerOrder["kill"];

/** The configurable parts of an `apply` request. */
export interface ApplyChoice {
  readonly kill?: Kill;
  readonly policy?: Extract<ControllerOrder, { verb: "apply" }>["request"]["policy"];
}

/** One lab of a small fleet, with a directory for its controllers' runs. */
export class Bench {
  readonly lab: string;
  readonly fleet: SmallFleet;
  readonly stateFolder: string;
  #reach: NamedReach;

  private constructor(lab: string, fleet: SmallFleet) {
    this.lab = lab;
    this.fleet = fleet;
    this.stateFolder = join(fleet.folder, `state-${lab}`);
    this.#reach = { kind: "lab", name: lab };
  }

  /** Builds the lab, with the initial files on its hosts. */
  static async build(lab: string, fleet: SmallFleet, kind: "netns" | "systemd" = "netns"): Promise<Bench> {
    const { fleetFile: file, folder } = fleet;
    const source = { kind: "fleet", file, tree: join(folder, "before"), nix: "never" } as const;
    const built = await buildLab({ name: lab, source, kind, operator: null });
    if (!built.ok) throw new Error(`${built.error.message} ${built.error.more.join(" ")}`);
    const bench = new Bench(lab, fleet);
    try {
      for (const host of fleet.hosts) await bench.#seed(host);
      if (HAS_NARROW_RULE && kind === "netns") await bench.#useSsh();
      return bench;
    } catch (error) {
      await bench.remove();
      throw error;
    }
  }

  async #seed(host: string): Promise<void> {
    for (const [path, text] of this.fleet.filesOf(host)) {
      const script = 'mkdir -p "$2" && cat >"$1"';
      await this.must(host, ["sh", "-c", script, "sh", path, dirname(path)], text);
    }
  }

  async #useSsh(): Promise<void> {
    const { hosts, folder } = this.fleet;
    const configFile = await openSshDoors(this.lab, hosts, join(folder, `ssh-${this.lab}`));
    this.#reach = { kind: "ssh", configFile };
    await Promise.all(hosts.map((host) => this.reinstall(host)));
  }

  /** With the narrow sudo rule, root must install the host program on a host that has an empty state directory. */
  async reinstall(host: string): Promise<void> {
    if (this.#reach.kind === "ssh")
      await installNarrowRule((script, input) => this.must(host, ["sh", "-c", script], input), false);
  }

  /** The options with which a command reaches the hosts. */
  get reachOptions(): readonly string[] {
    const reach = this.#reach;
    return reach.kind === "ssh" ? ["--ssh-config", reach.configFile ?? ""] : ["--lab", this.lab];
  }

  /** A controller that logs in has no network, so that it can reach nothing but the lab. */
  get #prefix(): readonly string[] {
    return this.#reach.kind === "ssh" ? ["unshare", "--net"] : [];
  }

  #start(order: ControllerOrder): RunningController {
    return startController(order, this.#prefix);
  }

  async remove(): Promise<void> {
    await removeLab(this.lab);
  }

  /** Runs a command on a host; throws unless it exits 0. */
  async must(host: string, words: readonly [string, ...string[]], input = ""): Promise<string> {
    const { code, stdout, stderr } = await labExec(this.lab, host, words, { input });
    if (code !== 0) throw new Error(`${host}: ${words.join(" ")}: ${code} ${stdout} ${stderr}`);
    return stdout;
  }

  startApply({ kill = null, policy = {} }: ApplyChoice = {}): RunningController {
    return this.#start({
      verb: "apply",
      kill,
      request: {
        planPath: this.fleet.planPath,
        fleetPath: this.fleet.fleetFile,
        stateFolder: this.stateFolder,
        reach: this.#reach,
        policy: { ...QUICK, ...policy },
        configuration: null,
        systems: {},
        skippedChecks: [],
        window: null,
      },
    });
  }

  startAgain(verb: "resume" | "rollback", kill: Kill = null): RunningController {
    return this.#start({
      verb,
      kill,
      request: {
        stateFolder: this.stateFolder,
        fleetPath: null,
        run: null,
        repairsJournal: false,
        reach: null,
      },
    });
  }

  apply(choice: ApplyChoice = {}): Promise<ControllerEnd> {
    return this.startApply(choice).end;
  }

  resume(): Promise<ControllerEnd> {
    return this.startAgain("resume").end;
  }

  /** Runs a command as an operator types it. Pass `state` to simulate another machine. */
  say(verb: string, words: readonly string[] = [], state = this.stateFolder, cwd = ROOT): Promise<Said> {
    const [program = "", ...first] = [...this.#prefix, process.execPath, join(ROOT, "bin", "pointsman")];
    const all = [...first, verb, ...words, "--state", state];
    const child = spawn(program, all, { cwd, stdio: ["ignore", "pipe", "pipe"] });
    let text = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (piece: string) => {
        text += piece;
      });
    return new Promise((resolve) => child.once("close", (code) => resolve({ code, text })));
  }

  /** `apply`, as an operator types it. */
  sayApply(words: readonly string[] = [], state = this.stateFolder): Promise<Said> {
    const { planPath, fleetFile } = this.fleet;
    const fixed = [planPath, "--yes", "--fleet", fleetFile, ...this.reachOptions, "--log-watch", "0"];
    return this.say("apply", [...fixed, ...words], state);
  }

  /** Resolves with a matching journal entry once there is one, or with null if none arrives. */
  async awaitEntry(isIt: (entry: WrittenEntry) => boolean, seconds = 60): Promise<WrittenEntry | null> {
    for (let waited = 0; waited < seconds * 1000; waited += INSPECTION_MS) {
      const found = this.entries().find(isIt);
      if (found !== undefined) return found;
      await sleep(INSPECTION_MS);
    }
    return null;
  }

  /** The directory of the last run, or null if there is none. */
  runFolder(state = this.stateFolder): string | null {
    const runs = join(state, this.fleet.name, "runs");
    try {
      const last = readdirSync(runs).sort().at(-1);
      return last === undefined ? null : join(runs, last);
    } catch {
      return null;
    }
  }

  journalFile(state = this.stateFolder): string {
    return join(this.runFolder(state) ?? "", "journal.ndjson");
  }

  /** All complete lines of the last run's journal; empty if there is none. */
  entries(state = this.stateFolder): readonly WrittenEntry[] {
    try {
      const lines = readFileSync(this.journalFile(state), "utf8").split("\n").slice(0, -1);
      return lines.map((line) => JSON.parse(line) as WrittenEntry);
    } catch {
      return [];
    }
  }

  /** What a host has: addresses, routes, and the text of its own files. */
  async factsOf(host: string): Promise<string> {
    const files = [...this.fleet.filesOf(host).keys()];
    const script =
      "ip -o -4 addr show | sed 's/ valid_lft.*//; s/^[0-9]*: //' | sort; ip -4 route show table all | sort; cat \"$@\"";
    return this.must(host, ["sh", "-c", script, "sh", ...files]);
  }

  async facts(): Promise<ReadonlyMap<string, string>> {
    const all = await Promise.all(
      this.fleet.hosts.map(async (host) => [host, await this.factsOf(host)] as const),
    );
    return new Map(all);
  }

  /** The `status` output of a host's host program; empty if it was never installed. */
  async statusOf(host: string): Promise<string> {
    const script = '[ ! -e "$1/pointsman-host" ] || POINTSMAN_STATE=$1 sh "$1/pointsman-host" status';
    return this.must(host, ["sh", "-c", script, "sh", this.stateOnHost(host)]);
  }

  /** Where a host keeps its records. */
  stateOnHost(host: string): string {
    return labStateFolder(openLab(this.lab), hostId(host));
  }

  async standingOf(host: string, ends: KnownEnds): Promise<HostStanding> {
    const [facts, status] = await Promise.all([this.factsOf(host), this.statusOf(host)]);
    const isOld = facts === ends.old.get(host);
    const records = [...status.matchAll(/^record (\S+) (\S+) /gm)].map(([, id = "", state = ""]) => ({
      id,
      state,
    }));
    const claim = /^claim (\S+)$/m.exec(status)?.[1] ?? "-";
    return {
      state: isOld ? "old" : facts === ends.new.get(host) ? "new" : "other",
      records,
      claim: claim === "-" ? null : claim,
      facts,
    };
  }

  async standing(ends: KnownEnds): Promise<FleetStanding> {
    const all = await Promise.all(
      this.fleet.hosts.map(async (host) => [host, await this.standingOf(host, ends)] as const),
    );
    return new Map(all);
  }
}
