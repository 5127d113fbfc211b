import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type LabPlaces, labDown, labExec, labUp, labWords, openLab } from "#hosts/lab/index.js";
import { SET_ETCD_HOST } from "#model/index.js";
import { specifyLab } from "../../src/commands/lab/lab.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { type Ended, type Started, start } from "../incident-lab/start.js";
import { ETCDCTL } from "../lab-platforms/etcdctl.js";
import { ROOT } from "../repository/root.js";
import { type ApiManner, apiFiles, startAddOns, startApiServer } from "./api-server.js";
import { fleetFiles, type LabNode, nodesOf, type RenumberCase, type Tree, USUAL } from "./fleet.js";

/** Omitted options default to `USUAL`. */
export interface RenumberOptions extends Partial<RenumberCase> {
  readonly places: LabPlaces;
  readonly name: string;
  /** One real API server on the router, which the servers' kubectl reaches and in which each node writes its objects. */
  readonly api?: true | Partial<ApiManner>;
  /** Changes the fleet file and the config directories before anything boots. */
  readonly alter?: (files: Readonly<Record<string, string>>) => Readonly<Record<string, string>>;
}

/** What a member says of itself on its metrics port. */
export interface MemberState {
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  readonly activePeers: number;
}

/** A cluster booted from the config directory `before`, and an operator who reaches it only over SSH. */
export class RenumberLab {
  readonly name: string;
  /** With `name`, for `labReboot`, `labKill` and the other faults. */
  readonly places: LabPlaces;
  readonly given: RenumberCase;
  readonly nodes: readonly LabNode[];
  readonly servers: readonly LabNode[];
  readonly folder = mkdtempSync(join(tmpdir(), "pointsman-renumber-"));
  readonly fleetFile = join(this.folder, "pointsman.yaml");
  readonly stateFolder = join(this.folder, "state");
  readonly data: string;
  readonly tls: string;

  private constructor(options: RenumberOptions) {
    this.name = options.name;
    this.places = options.places;
    this.given = { ...USUAL, ...options };
    this.data = `/var/lib/rancher/${this.given.distribution}`;
    this.tls = `${this.data}/server/tls/etcd`;
    this.nodes = nodesOf(this.given);
    this.servers = this.nodes.filter(({ isServer }) => isServer);
  }

  /** Resolves when k3s is ready on every node, and every member sees all others. */
  static async boot(options: RenumberOptions): Promise<RenumberLab> {
    const lab = new RenumberLab(options);
    try {
      const files = fleetFiles(lab.given);
      writeFiles(lab.folder, options.alter?.(files) ?? files);
      const source = { kind: "fleet", file: lab.fleetFile, tree: lab.tree("before"), nix: "never" } as const;
      const made = await specifyLab({ name: lab.name, source, kind: "systemd", operator: null });
      if (!made.ok) throw new Error(made.error.message);
      const { api } = options;
      const hosts = made.value.hosts.map((host) =>
        host.kind === "systemd" && api !== undefined
          ? { ...host, files: [...host.files, ...apiFiles(lab, host.id, api === true ? {} : api)] }
          : host,
      );
      await labUp({ ...made.value, hosts }, lab.places);
      if (api !== undefined) await startApiServer(lab);
      await Promise.all(lab.nodes.map(({ name }) => lab.#untilReady(name, "start")));
      await lab.waitForEtcd();
      if (api !== true && api?.hasAddOns) await startAddOns(lab);
      return lab;
    } catch (error) {
      await lab.remove();
      throw error;
    }
  }

  async remove(): Promise<void> {
    await labDown(this.name, this.places);
    rmSync(this.folder, { recursive: true, force: true });
  }

  tree(name: Tree): string {
    return join(this.folder, name);
  }

  node(host: string): LabNode {
    const found = this.nodes.find(({ name }) => name === host);
    if (found === undefined) throw new Error(`no node ${host}`);
    return found;
  }

  /** Runs a script as at a host's console and returns its output; throws if any command fails. */
  async sh(host: string, script: string, ...words: readonly string[]): Promise<string> {
    const options = { places: this.places, timeoutMs: 200_000 };
    const done = await labExec(this.name, host, ["sh", "-ec", script, "sh", ...words], options);
    if (done.code !== 0) throw new Error(`${host}: ${script}: ${done.code} ${done.stdout} ${done.stderr}`);
    return done.stdout.trim();
  }

  /** Asks the member of a server. Only tests may: k3s has no etcdctl. */
  etcdctl(host: string, ...words: readonly string[]): Promise<string> {
    return this.sh(host, `${ETCDCTL} "$@"`, ...words);
  }

  /** Resolves when the unit is ready again. */
  restart(host: string): Promise<void> {
    return this.#untilReady(host, "restart");
  }

  async #untilReady(host: string, verb: "start" | "restart"): Promise<void> {
    const script = 'timeout 180 systemctl "$1" "$2" || { journalctl -q -n 30 -u "$2"; exit 1; }';
    await this.sh(host, script, verb, this.node(host).unit);
  }

  async memberState(host: string): Promise<MemberState> {
    const text = await this.sh(
      host,
      `${SET_ETCD_HOST}; curl -s -m 2 "http://$etcd_host:2381/metrics" | grep ^etcd_[sn]e || true`,
    );
    return {
      hasLeader: /^etcd_server_has_leader 1$/m.test(text),
      isLeader: /^etcd_server_is_leader 1$/m.test(text),
      activePeers: [...text.matchAll(/^etcd_network_active_peers.* 1$/gm)].length,
    };
  }

  /** Whether every member has a leader and sees all others. */
  async isEtcdWhole(): Promise<boolean> {
    const states = await Promise.all(this.servers.map(({ name }) => this.memberState(name)));
    return states.every(({ hasLeader, activePeers }) => hasLeader && activePeers === states.length - 1);
  }

  async waitForEtcd(): Promise<void> {
    const end = performance.now() + 120_000;
    while (this.given.datastore === "etcd" && !(await this.isEtcdWhole())) {
      if (performance.now() > end) throw new Error("etcd did not become whole");
      await sleep(300);
    }
  }

  /** Starts `pointsman` where the operator sits. */
  pointsman(...args: readonly string[]): Started {
    const words = [process.execPath, join(ROOT, "bin", "pointsman"), ...args] as const;
    return start(labWords(this.name, "operator", words, this.places));
  }

  get sshConfig(): string {
    return openLab(this.name, this.places).sshConfig ?? "";
  }

  /** Resolves the operator's host names to that config directory's addresses from now on, as after a DNS change. */
  pointNamesAt(tree: Tree): void {
    const text = readFileSync(this.sshConfig, "utf8").replace(/(?<=HostName )\S+/g, (address) => {
      const node = this.nodes.find(({ before, after }) => address === before || address === after);
      return node?.[tree] ?? address;
    });
    writeFileSync(this.sshConfig, text);
  }

  /** Writes the plan from `before` to `after`, and gives its path. */
  async plan(...options: readonly string[]): Promise<Ended & { readonly path: string }> {
    const path = join(this.folder, "plan.json");
    const ends = ["--from", this.tree("before"), "--to", this.tree("after")];
    const planning = this.pointsman("plan", "--fleet", this.fleetFile, ...ends, "-o", path, ...options);
    return { ...(await planning.ended), path };
  }

  apply(plan: string, ...options: readonly string[]): Started {
    return this.pointsman(
      "apply",
      plan,
      "--fleet",
      this.fleetFile,
      ...this.#reach(),
      "--yes",
      "--guarded",
      ...options,
    );
  }

  resume(...options: readonly string[]): Started {
    return this.pointsman("resume", ...this.#reach(), ...options);
  }

  rollback(...options: readonly string[]): Started {
    return this.pointsman("rollback", ...this.#reach(), "--yes", ...options);
  }

  #reach(): readonly string[] {
    return ["--ssh-config", this.sshConfig, "--state", this.stateFolder];
  }
}
