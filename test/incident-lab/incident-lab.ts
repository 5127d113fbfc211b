import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Direction,
  type LabPlaces,
  type LabSpecification,
  labCut,
  labDown,
  labExec,
  labHeal,
  labKill,
  labReboot,
  labStart,
  labUp,
  labWords,
  openLab,
} from "#hosts/lab/index.js";
import { hostId, sha256Of } from "#model/index.js";
import { installSystems } from "../../src/commands/lab/install-systems.js";
import { specifyLab } from "../../src/commands/lab/lab.js";
import { type FlowWatch, type WatchedFlow, watchFlows } from "../../src/commands/rehearse/flow-watch.js";
import { ETCDCTL } from "../lab-platforms/etcdctl.js";
import { type Ended, type Started, start } from "./start.js";

const ROOT = new URL("../..", import.meta.url).pathname;
const EXAMPLE = join(ROOT, "examples", "inc-0004");

/** The members of the cluster, with the address of each. */
export const NODES = [
  ["nl-k8s-01", "10.10.0.2"],
  ["nl-k8s-02", "10.10.0.4"],
  ["nl-k8s-03", "10.10.0.5"],
  ["nl-k8s-04", "10.10.0.3"],
] as const;

/** All hosts that a run reaches over SSH: every one of the fleet but the operator's own. */
export const HOSTS: readonly string[] = [...NODES.map(([node]) => node), "nl-pve-01", "nl-pve-02", "r5c"];

/** The example's target config directories, and those that a test adds. */
export type Tree = "before" | "fixed" | "wide" | "hypervisor";

type Words = readonly [string, ...string[]];

/** Options for a lab of the incident. */
export interface IncidentOptions {
  /** Also keeps the namespaces separate from those of other labs. */
  readonly places: LabPlaces;
  readonly name: string;
  /** Alters the lab's specification, but not the fleet file. */
  readonly alter?: (specification: LabSpecification) => LabSpecification;
  /** Changes the fleet file. */
  readonly fleetText?: (text: string) => string;
}

/** The status reported by a host's host program. */
export interface HostSays {
  /** The run that has claimed the host. */
  readonly claim: string | null;
  /** The records that are not archived. */
  readonly records: readonly {
    readonly id: string;
    readonly state: string;
    /** The host has booted since it was armed. */
    readonly hasRebooted: boolean;
  }[];
}

/** Eight hosts of the incident, booted, and an operator who reaches them over SSH alone. */
export class IncidentLab {
  readonly name: string;
  readonly folder: string;
  readonly fleetFile: string;
  readonly #places: LabPlaces;

  private constructor({ name, places }: IncidentOptions) {
    this.name = name;
    this.#places = places;
    this.folder = mkdtempSync(join(tmpdir(), "pointsman-incident-"));
    this.fleetFile = join(this.folder, "pointsman-lab.yaml");
  }

  /** Boots all hosts from the config directory `before`, and waits until every etcd member is healthy. */
  static async boot(options: IncidentOptions): Promise<IncidentLab> {
    const lab = new IncidentLab(options);
    try {
      cpSync(EXAMPLE, lab.folder, { recursive: true });
      const text = readFileSync(lab.fleetFile, "utf8");
      writeFileSync(lab.fleetFile, options.fleetText?.(text) ?? text);
      const source = { kind: "fleet", file: lab.fleetFile, tree: lab.tree("before"), nix: "never" } as const;
      const made = await specifyLab({ name: lab.name, source, kind: "systemd", operator: null });
      if (!made.ok) throw new Error(made.error.message);
      await labUp(options.alter?.(made.value) ?? made.value, options.places);
      await lab.waitForEtcd();
      return lab;
    } catch (error) {
      await lab.remove();
      throw error;
    }
  }

  async remove(): Promise<void> {
    await labDown(this.name, this.#places);
    rmSync(this.folder, { recursive: true, force: true });
  }

  tree(name: Tree): string {
    return join(this.folder, name);
  }

  /** Runs a command on a host's console; throws unless it exits 0. */
  async must(host: string, ...words: Words): Promise<string> {
    const done = await labExec(this.name, host, words, { places: this.#places });
    if (done.code !== 0)
      throw new Error(`${host}: ${words.join(" ")}: ${done.code} ${done.stdout} ${done.stderr}`);
    return done.stdout.trim();
  }

  /** The argv that runs a local command in a node's network: it sees the node's kernel state, and signals reach it. */
  #inNetworkOf(node: string, words: Words): Words {
    const number = openLab(this.name, this.#places).hosts.find(({ id }) => id === node)?.number;
    return ["nsenter", `--net=/run/netns/${this.#places.label}-${this.name}-h${number}`, ...words];
  }

  /** Starts a command of this machine in the network of a node. */
  inNetworkOf(node: string, words: Words): Started {
    return start(this.#inNetworkOf(node, words));
  }

  /** Starts a command in the network of the operator, with the files of this machine. */
  operate(words: Words): Started {
    return start(labWords(this.name, "operator", words, this.#places));
  }

  /** Starts `pointsman` where the operator sits; hosts are reached by SSH, and nothing else. */
  pointsman(...args: readonly string[]): Started {
    return this.operate([process.execPath, join(ROOT, "bin", "pointsman"), ...args]);
  }

  get sshConfig(): string {
    return openLab(this.name, this.#places).sshConfig ?? "";
  }

  #reach(): readonly string[] {
    return ["--ssh-config", this.sshConfig, "--state", this.stateFolder];
  }

  /** Writes a plan from `before` to another config directory and returns its path; `options` are passed to `plan`. */
  async plan(to: Tree, ...options: readonly string[]): Promise<Ended & { readonly path: string }> {
    const path = join(this.folder, `${to}-${sha256Of(options.join(" ")).slice(0, 8)}.json`);
    const ends = ["--from", this.tree("before"), "--to", this.tree(to)];
    const done = await this.pointsman("plan", "--fleet", this.fleetFile, ...ends, "-o", path, ...options)
      .ended;
    return { ...done, path };
  }

  /** Starts `apply` for a plan; systems are written if given. */
  apply(plan: string, systems: readonly string[], ...options: readonly string[]): Started {
    const written = systems.length === 0 ? ["--persist", "never"] : systems;
    const all = [...this.#reach(), "--yes", "--guarded", "--log-watch", "0", ...written, ...options];
    return this.pointsman("apply", plan, "--fleet", this.fleetFile, ...all);
  }

  /** Boots a host again, as its systemd does it; resolves when it answers. */
  reboot(host: string): Promise<void> {
    return labReboot(this.name, host, this.#places);
  }

  /** Powers a host off and leaves it off. */
  cutPower(host: string): Promise<void> {
    return labKill(this.name, host, this.#places);
  }

  /** Restores power; resolves when the host answers. */
  givePower(host: string): Promise<void> {
    return labStart(this.name, host, this.#places);
  }

  /** Cuts the cable of a host; its console still works. */
  cut(host: string, direction: Direction): Promise<void> {
    return labCut(this.#cableOf(host), direction);
  }

  heal(host: string): Promise<void> {
    return labHeal(this.#cableOf(host));
  }

  #cableOf(host: string): Parameters<typeof labHeal>[0] {
    const link = openLab(this.name, this.#places).hosts.find(({ id }) => id === host)?.links[0]?.link ?? "";
    return { lab: this.name, host, link, places: this.#places };
  }

  /** Where runs of this fleet are kept. */
  get stateFolder(): string {
    return join(this.folder, "state");
  }

  rollback(): Started {
    return this.pointsman("rollback", ...this.#reach(), "--yes");
  }

  resume(): Started {
    return this.pointsman("resume", ...this.#reach());
  }

  /** Installs the system built from a config directory's modules in each node's store; returns the matching `apply` options. */
  async installSystems(to: Tree): Promise<readonly string[]> {
    const source = { kind: "fleet", file: this.fleetFile, tree: this.tree(to), nix: "never" } as const;
    const installed = await installSystems({ lab: this.name, source, places: this.#places });
    if (!installed.ok) throw new Error(installed.error.message);
    return installed.value.flatMap(({ host, system }) => ["--system", `${host}=${system}`]);
  }

  /** A ping every 10 ms between every two nodes, both ways. */
  watch(): FlowWatch {
    return this.#watch(
      NODES.flatMap(([from]) =>
        NODES.filter(([to]) => to !== from).map(([owner, to]) => ({
          from: hostId(from),
          to,
          owner: hostId(owner),
        })),
      ),
    );
  }

  /** A ping every 10 ms from a node to one address of another. */
  watchAddress(from: string, to: string, owner: string): FlowWatch {
    return this.#watch([{ from: hostId(from), to, owner: hostId(owner) }]);
  }

  #watch(flows: readonly WatchedFlow[]): FlowWatch {
    return watchFlows(flows, (host, words) => this.#inNetworkOf(host, words));
  }

  /** Whether each node's member reports that it reads through a leader, and its term. Each election starts a new term. */
  async etcd(): Promise<readonly { readonly isHealthy: boolean; readonly term: number }[]> {
    const script = `curl -s -m 2 http://127.0.0.1:2381/health; ${ETCDCTL} --command-timeout=2s endpoint status -w json`;
    return Promise.all(
      NODES.map(async ([node]) => {
        const words = ["sh", "-c", script] as const;
        const { stdout } = await labExec(this.name, node, words, { places: this.#places });
        const term = /"raftTerm":(\d+)/.exec(stdout)?.[1];
        return { isHealthy: stdout.includes('"health":"true"'), term: Number(term ?? Number.NaN) };
      }),
    );
  }

  async waitForEtcd(): Promise<void> {
    const end = performance.now() + 90_000;
    while (!(await this.etcd()).every(({ isHealthy }) => isHealthy)) {
      if (performance.now() > end) throw new Error("etcd did not become healthy");
      await new Promise((resolve) => setTimeout(resolve, 300));
    }
  }

  /** Addresses and routes of a host, without what flannel and the pods have, and whether a cable is cut. */
  async networkOf(host: string): Promise<string> {
    return this.must(host, "sh", "-c", NETWORK_SCRIPT);
  }

  /** The same of every node, in order. */
  networks(): Promise<readonly string[]> {
    return Promise.all(NODES.map(([node]) => this.networkOf(node)));
  }

  /** A node's profile, which determines its next boot. */
  bootsNext(node: string): Promise<string> {
    return this.must(node, "readlink", "-f", "/nix/var/nix/profiles/system");
  }

  /** The status reported by a host's host program; empty if it was never installed. */
  async saysOf(host: string): Promise<HostSays> {
    const script =
      'for s in /var/lib/pointsman /etc/pointsman; do [ ! -e "$s/pointsman-host" ] || sh "$s/pointsman-host" status; done';
    const text = await this.must(host, "sh", "-c", script);
    const claim = /^claim (\S+)$/m.exec(text)?.[1] ?? "-";
    const records = [...text.matchAll(/^record (\S+) (\S+) rebooted (yes|no) /gm)];
    return {
      claim: claim === "-" ? null : claim,
      records: records.map(([, id = "", state = "", rebooted]) => ({
        id,
        state,
        hasRebooted: rebooted === "yes",
      })),
    };
  }
}

const NETWORK_SCRIPT = `
ip -o -4 addr show | grep -v -e cni0 -e flannel -e veth | sed 's/ valid_lft.*//; s/^[0-9]*: //' | sort
ip -4 route show table all | grep -v -e cni0 -e flannel -e veth | sed 's/ linkdown//; s/ *$//' | sort`;
