import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import {
  defaultPlaces,
  type LabFile,
  labDown,
  labKill,
  labList,
  labNetworkWords,
  labReboot,
  labStart,
  labUp,
  labWords,
  type ProxyMode,
} from "#hosts/lab/index.js";
import type { CommandWords } from "#model/index.js";
import { specifyLab } from "../../src/commands/lab/lab.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";

/** What a site is built from. The operator sees none of it. */
export interface SiteDesign {
  readonly name: string;
  /** Returns the lab's fleet file and config directory, which it may write into this directory. */
  readonly source: (folder: string) => { readonly file: string; readonly tree: string };
  /** What a host has on its disk besides its config files. */
  readonly filesOf: (host: string) => readonly LabFile[];
  /** The Kubernetes unit of each node. */
  readonly units: Readonly<Record<string, string>>;
  readonly proxyMode?: ProxyMode;
  /** The directory of a site that outlives this process, so that the next one finds it up. */
  readonly keptIn?: string | undefined;
  /** The host in whose network the operator works, if not the lab's own. */
  readonly operatorOn?: string | undefined;
  /** What is done on the booted hosts before anyone uses them. */
  readonly install?: (site: Site) => Promise<unknown>;
  /** What the operator does in an empty directory. */
  readonly discover: (site: Site) => Promise<unknown>;
}

/** A script that starts a Kubernetes unit. On a node with DHCP, that fails until the lease has come. */
export function startUnit(unit: string): string {
  const retry = `timeout 180 sh -c 'until systemctl start ${unit}; do sleep 2; done'`;
  return `${retry} || { ip address; journalctl --lines 40; exit 1; }`;
}

/** Booted hosts, and an operator with a shell who reaches them over SSH. */
export class Site {
  readonly design: SiteDesign;
  readonly nodes: readonly string[];
  /** The file that gets each command with its output. */
  log: string;
  /** More of the environment of each command. */
  readonly variables: Record<string, string> = {};
  readonly #folder: string;
  readonly #labs: Readonly<Record<"POINTSMAN_LAB_LABEL" | "POINTSMAN_LAB_FOLDER", string>>;
  readonly #places: ReturnType<typeof defaultPlaces>;
  readonly #lab: string;
  /** The operator's working directory. */
  readonly desk: string;

  constructor(design: SiteDesign, log: string) {
    this.design = design;
    this.nodes = Object.keys(design.units);
    this.log = log;
    const { name, keptIn } = design;
    this.#lab = keptIn === undefined ? `${name}${process.pid}` : name;
    this.#folder = resolve(keptIn ?? mkdtempSync(join(tmpdir(), "everyday-")));
    this.#labs = { POINTSMAN_LAB_LABEL: "daily", POINTSMAN_LAB_FOLDER: join(this.#folder, "labs") };
    this.#places = defaultPlaces(this.#labs);
    this.desk = join(this.#folder, "site");
    mkdirSync(this.desk, { recursive: true });
  }

  /** Whether its lab exists, booted by this process or an earlier one. */
  get isUp(): boolean {
    return labList(this.#places).some(({ name }) => name === this.#lab);
  }

  /** Resolves when the cluster runs. */
  async boot(): Promise<void> {
    const { source, filesOf, units, proxyMode: kubernetes = "iptables" } = this.design;
    const fleet = { kind: "fleet", ...source(join(this.#folder, "design")) } as const;
    const warn = (text: string): never => {
      throw new Error(text);
    };
    const lab = await specifyLab({
      warn,
      name: this.#lab,
      source: fleet,
      kind: "systemd",
      operator: null,
      kubernetes,
    });
    if (!lab.ok) throw new Error(lab.error.message);
    const hosts = lab.value.hosts.map((host) =>
      host.kind === "systemd" ? { ...host, files: [...host.files, ...filesOf(host.id)] } : host,
    );
    await labUp({ ...lab.value, hosts }, this.#places);
    await Promise.all(Object.entries(units).map(([node, unit]) => this.on(node, startUnit(unit))));
    await this.design.install?.(this);
  }

  /** Empties the operator's directory, runs `init` there, and commits the result. */
  async init(): Promise<void> {
    rmSync(this.desk, { recursive: true });
    mkdirSync(this.desk);
    await this.design.discover(this);
    await this.sh("git init -q && git add . && git -c user.name=ops -c user.email=ops@lan commit -qm init");
  }

  /** Runs a script in the operator's directory; throws if it has another exit code. It can use `$LAB`, `$SSH_CONFIG` and `$KNOWN_HOSTS`. */
  sh(script: string, code = 0): Promise<string> {
    return this.on("operator", script, code);
  }

  /** The same at the console of a host. */
  async on(host: string, script: string, code = 0): Promise<string> {
    const run = await this.attempt(host, script);
    if (run.code !== code) throw new Error(`\`${script}\` exited ${run.code}\n${run.stderr}${run.stdout}`);
    return run.stdout.trim();
  }

  /** Of each command. */
  get environment(): Readonly<Record<string, string>> {
    return {
      ...{ PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}`, HOME: this.#folder, ...this.#labs },
      // No test may reach for a binary cache.
      NIX_CONFIG: "substitute = false",
      ...{ LAB: this.#lab, SSH_CONFIG: this.sshConfig, KNOWN_HOSTS: join(this.sshConfig, "../known_hosts") },
      ...this.variables,
    };
  }

  /** Runs a script on a host or at the `operator`, whatever its exit code. */
  async attempt(host: string, script: string): Promise<Run> {
    const words = this.wordsAt(host, ["sh", "-c", script]);
    const run = await runProgram(words, { cwd: this.desk, env: this.environment });
    const end = `[exit ${run.code}, ${(run.milliseconds / 1000).toFixed(1)} s]`;
    appendFileSync(this.log, `${host}$ ${script}\n${run.stderr}${run.stdout}${end}\n\n`);
    return run;
  }

  /** For `--ssh-config`. */
  get sshConfig(): string {
    return join(this.#labs.POINTSMAN_LAB_FOLDER, this.#lab, "ssh/config");
  }

  /** The words that run a command in the operator's network. */
  wordsAtDesk(words: CommandWords): CommandWords {
    return labWords(this.#lab, "operator", words, this.#places);
  }

  /** Resolves when the host answers on SSH again. */
  reboot(host: string): Promise<void> {
    return labReboot(this.#lab, host, this.#places);
  }

  /** Cuts the host's power. */
  switchOff(host: string): Promise<void> {
    return labKill(this.#lab, host, this.#places);
  }

  /** Resolves when the host has booted. */
  switchOn(host: string): Promise<void> {
    return labStart(this.#lab, host, this.#places);
  }

  /** The words that run a command at a host's console. */
  wordsAt(host: string, words: CommandWords): CommandWords {
    const { operatorOn } = this.design;
    if (host === "operator" && operatorOn !== undefined)
      return labNetworkWords(this.#lab, operatorOn, words, this.#places);
    return labWords(this.#lab, host, words, this.#places);
  }

  /** Runs a script with this input, and logs nothing; throws if it fails. */
  async feed(host: string, script: string, input = ""): Promise<string> {
    const words = this.wordsAt(host, ["sh", "-c", script]);
    const run = await runProgram(words, { cwd: this.desk, env: process.env }, input);
    if (run.code !== 0) throw new Error(`The console of ${host} exited ${run.code}: ${run.stderr}`);
    return run.stdout;
  }

  /** Reads a file in the operator's directory. */
  read(path: string): string {
    return readFileSync(join(this.desk, path), "utf8");
  }

  /** Writes one. */
  write(path: string, text: string): void {
    writeFiles(this.desk, { [path]: text });
  }

  async remove(): Promise<void> {
    await labDown(this.#lab, this.#places);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
