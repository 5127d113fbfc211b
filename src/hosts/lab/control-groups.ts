import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorMessage } from "#model/index.js";
import { say } from "./messages.js";
import { within } from "./wait.js";

/** How long processes may take to exit or freeze. */
const END_MS = 20_000;
const MOUNT = "/sys/fs/cgroup";

/**
 * The cgroup hierarchies of this machine. `main` is version 2, used to kill and freeze. If version 1 is also present, each host needs
 * its own group in the hierarchy where systemd tracks units, or stopping a unit on one host would stop it on all.
 */
interface Hierarchies {
  readonly main: string;
  readonly ofHosts: readonly string[];
  /** Each kubelet makes `/kubepods` in all of them and removes what it does not know there, so its host needs a group in each. */
  readonly all: readonly string[];
  /** Limits the CPU share. */
  readonly cpu: { readonly folder: string; readonly version: 1 | 2 } | null;
}

function findHierarchies(): Hierarchies {
  if (existsSync(join(MOUNT, "cgroup.controllers")))
    return { main: MOUNT, ofHosts: [MOUNT], all: [MOUNT], cpu: { folder: MOUNT, version: 2 } };
  const main = join(MOUNT, "unified");
  if (!existsSync(join(main, "cgroup.controllers"))) throw say.noControlGroups();
  const cpu = join(MOUNT, "cpu");
  const hasCpu = existsSync(join(cpu, "cgroup.procs"));
  const others = [join(MOUNT, "systemd"), ...(hasCpu ? [cpu] : [])].filter((folder) => existsSync(folder));
  const all = foldersIn(MOUNT)
    .map((name) => join(MOUNT, name))
    .filter((folder) => existsSync(join(folder, "cgroup.procs")));
  return { main, ofHosts: [main, ...others], all, cpu: hasCpu ? { folder: cpu, version: 1 } : null };
}

/** A kubelet does not start without these. */
const POD_CONTROLLERS = ["cpu", "cpuset", "memory", "pids"];

/** The controllers that a kubelet needs and that this machine has in neither version. */
export function missingPodControllers(): readonly string[] {
  const { main } = findHierarchies();
  return POD_CONTROLLERS.filter((name) =>
    main === MOUNT ? !controllersOf(main).includes(name) : !existsSync(join(MOUNT, name, "cgroup.procs")),
  );
}

function controllersOf(group: string): readonly string[] {
  return readFileSync(join(group, "cgroup.controllers"), "utf8").split(/\s/);
}

/** The cgroups of one lab. Every lab process is in one of them, so processes can be killed without being tracked. */
export class ControlGroups {
  readonly #at: Hierarchies;
  readonly #lab: string;

  /** `lab`: its group below each hierarchy, such as `pml/incident`. */
  constructor(lab: string) {
    this.#at = findHierarchies();
    this.#lab = lab;
  }

  /**
   * Creates the group for lab processes that belong to no host, and weights the lab by its host count. Otherwise all labs of a label
   * together would get only as much CPU as one ungrouped process.
   */
  makeFirst(hosts: number): void {
    mkdirSync(this.supervisors, { recursive: true });
    const { cpu } = this.#at;
    if (cpu === null) return;
    const lab = join(cpu.folder, this.#lab);
    mkdirSync(lab, { recursive: true });
    const label = join(lab, "..");
    weigh(lab, cpu.version, hosts);
    const labs = foldersIn(label).map((name) => weightOf(join(label, name), cpu.version));
    weigh(
      label,
      cpu.version,
      labs.reduce((sum, weight) => sum + weight, 0),
    );
  }

  /** Creates a host's groups unless they already exist. */
  make(host: number, runsPods: boolean): void {
    for (const hierarchy of runsPods ? this.#at.all : this.#at.ofHosts)
      makeGroup(join(hierarchy, this.#lab, `h${host}`, "console"));
    if (runsPods) this.#delegate(POD_CONTROLLERS);
    mkdirSync(join(this.supervisors, `h${host}`), { recursive: true });
  }

  /** The directories of a host's groups, one per hierarchy. */
  of(host: number): readonly string[] {
    return this.#at.all
      .map((hierarchy) => join(hierarchy, this.#lab, `h${host}`))
      .filter((folder) => existsSync(folder));
  }

  /** The supervisors that reboot hosts have a separate group, so they survive a host's power-off. */
  get supervisors(): string {
    return join(this.#at.main, this.#lab, "supervisors");
  }

  /** Ends every process of the lab at once, and waits until the last is gone. */
  async killAll(): Promise<void> {
    await killGroup(join(this.#at.main, this.#lab));
  }

  /** Kills all processes of a host at once and waits for its supervisor to notice. Kills the supervisor too if it does not. */
  async kill(host: number): Promise<void> {
    await killGroup(join(this.#at.main, this.#lab, `h${host}`));
    const supervisor = join(this.supervisors, `h${host}`);
    await within(END_MS, () => !isPopulated(supervisor));
    await killGroup(supervisor);
  }

  /** Freezes or thaws all processes of a host. */
  async freeze(host: number, isFrozen: boolean): Promise<void> {
    const group = join(this.#at.main, this.#lab, `h${host}`);
    writeFileSync(join(group, "cgroup.freeze"), isFrozen ? "1" : "0");
    const wanted = isFrozen ? 1 : 0;
    await within(END_MS, () => eventOf(group, "frozen") === wanted);
  }

  /** Resumes processes on a host's consoles that were stopped by a signal. */
  continueConsoles(host: number): void {
    const procs = join(this.#at.main, this.#lab, `h${host}`, "console", "cgroup.procs");
    // The lab may be removed while a host boots.
    if (!existsSync(procs)) return;
    for (const pid of readFileSync(procs, "utf8").split("\n").filter(Boolean)) {
      try {
        process.kill(Number(pid), "SIGCONT");
      } catch {
        // It has ended meanwhile.
      }
    }
  }

  /** Limits a host to a share of one CPU; null removes the limit. Returns whether this machine supports that. */
  limit(host: number, percent: number | null): boolean {
    const { cpu } = this.#at;
    if (cpu === null) return false;
    const period = 100_000;
    const quota = percent === null ? null : percent * (period / 100);
    const group = join(cpu.folder, this.#lab, `h${host}`);
    if (cpu.version === 1) {
      writeFileSync(join(group, "cpu.cfs_quota_us"), String(quota ?? -1));
      return true;
    }
    this.#delegate(["cpu"]);
    writeFileSync(join(group, "cpu.max"), `${quota ?? "max"} ${period}`);
    return true;
  }

  /** In version 2, a host has a controller only if every group above it delegates that. */
  #delegate(controllers: readonly string[]): void {
    let above = this.#at.main;
    const present = controllersOf(above);
    for (const part of ["", ...this.#lab.split("/")]) {
      above = join(above, part);
      for (const name of controllers.filter((each) => present.includes(each))) handOn(above, name);
    }
  }

  /** Whether this very process is in the lab. */
  holdsThisProcess(): boolean {
    const own = readFileSync("/proc/self/cgroup", "utf8").split("\n");
    return own.some((line) => line.startsWith(`0::/${this.#lab}/`));
  }

  /** Removes all of the lab's groups, which no longer contain processes. Returns those that remain. */
  async remove(): Promise<readonly string[]> {
    const folders = this.#at.all.map((hierarchy) => join(hierarchy, this.#lab));
    await within(5_000, () => folders.every(removeTree));
    for (const hierarchy of this.#at.all) removeEmpty(join(hierarchy, this.#lab, ".."));
    return folders.filter((folder) => existsSync(folder));
  }

  /** The labs of a label that have groups. */
  static labsOf(label: string): readonly string[] {
    const folders = findHierarchies().all.map((hierarchy) => join(hierarchy, label));
    return [...new Set(folders.flatMap(foldersIn))];
  }
}

function handOn(group: string, controller: string): void {
  try {
    writeFileSync(join(group, "cgroup.subtree_control"), `+${controller}`);
  } catch (cause) {
    throw say.notDelegated(group, controller, errorMessage(cause));
  }
}

/** A new cpuset of version 1 takes no process until it has CPUs and memory; cpuset(7). */
function makeGroup(group: string): void {
  if (existsSync(group)) return;
  makeGroup(dirname(group));
  mkdirSync(group, { recursive: true });
  if (!existsSync(join(group, "cpuset.effective_cpus"))) return;
  for (const file of ["cpuset.cpus", "cpuset.mems"])
    writeFileSync(join(group, file), readFileSync(join(dirname(group), file)));
}

/** The default and maximum weight of a group (sched_group_set_shares, cgroup-v2.rst). */
const WEIGHTS = {
  1: { file: "cpu.shares", one: 1024, most: 262_144 },
  2: { file: "cpu.weight", one: 100, most: 10_000 },
} as const;

/** Gives a group the weight of `count` groups. In version 2 the file exists only if the controller is delegated. */
function weigh(group: string, version: 1 | 2, count: number): void {
  const { file, one, most } = WEIGHTS[version];
  const path = join(group, file);
  if (existsSync(path)) writeFileSync(path, String(Math.min(most, Math.max(one, Math.round(count * one)))));
}

function weightOf(group: string, version: 1 | 2): number {
  const { file, one } = WEIGHTS[version];
  const path = join(group, file);
  return existsSync(path) ? Number(readFileSync(path, "utf8")) / one : 1;
}

async function killGroup(group: string): Promise<void> {
  if (!existsSync(group)) return;
  writeFileSync(join(group, "cgroup.kill"), "1");
  await within(END_MS, () => !isPopulated(group));
}

function isPopulated(group: string): boolean {
  return eventOf(group, "populated") === 1;
}

function eventOf(group: string, name: "populated" | "frozen"): number | null {
  const lines = readFileSync(join(group, "cgroup.events"), "utf8").split("\n");
  const found = lines.find((line) => line.startsWith(`${name} `));
  return found === undefined ? null : Number(found.slice(name.length + 1));
}

/** Removes children first. Returns true if the directory is gone. */
function removeTree(folder: string): boolean {
  for (const name of foldersIn(folder)) removeTree(join(folder, name));
  removeEmpty(folder);
  return !existsSync(folder);
}

function foldersIn(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
}

/** Removes a directory if it is empty. */
export function removeEmpty(folder: string): void {
  try {
    rmdirSync(folder);
  } catch {
    // Missing, or in use by another lab or by a process that is about to end. The caller checks whether it is gone.
  }
}
