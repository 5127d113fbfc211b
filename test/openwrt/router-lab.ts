import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultPlaces, labWords } from "#hosts/lab/index.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { ROOT } from "../repository/root.js";

type Words = readonly [string, ...string[]];

const POINTSMAN = [process.execPath, join(ROOT, "bin/pointsman")] as const;

/** The hosts of `fleet/` on this machine, and an empty working directory for their operator. */
export class RouterLab {
  readonly #folder = mkdtempSync(join(tmpdir(), "openwrt-"));
  readonly #desk = join(this.#folder, "desk");
  readonly #labs = { POINTSMAN_LAB_LABEL: "owrt", POINTSMAN_LAB_FOLDER: join(this.#folder, "labs") };
  readonly #places = defaultPlaces(this.#labs);

  async open(): Promise<void> {
    for (const name of ["desk", "labs"]) mkdirSync(join(this.#folder, name));
    const tree = join(import.meta.dirname, "fleet");
    const fleet = ["--fleet", join(tree, "pointsman.yaml"), "--from", tree];
    printed(await this.#start([...POINTSMAN, "lab", "up", ...fleet, "--systemd", "--name", "r"]));
  }

  /** The options by which commands reach the hosts. */
  get ssh(): readonly string[] {
    return ["--ssh-config", join(this.#folder, "labs/r/ssh/config")];
  }

  /** Writes a file into the operator's directory. */
  write(name: string, text: string): void {
    writeFileSync(join(this.#desk, name), text);
  }

  /** Runs Pointsman on the operator's machine. */
  run(...args: readonly string[]): Promise<Run> {
    return this.#start(labWords("r", "operator", [...POINTSMAN, ...args], this.#places));
  }

  /** The same without waiting, for a test that kills it. */
  spawn(...args: readonly string[]): ChildProcess {
    const [program, ...words] = labWords("r", "operator", [...POINTSMAN, ...args], this.#places);
    return spawn(program, words, { ...this.#place(), stdio: "ignore" });
  }

  /** Runs a script at the console of a host. */
  on(host: string, script: string): Promise<Run> {
    return this.#start(labWords("r", host, ["sh", "-c", script], this.#places));
  }

  async remove(): Promise<void> {
    printed(await this.#start([...POINTSMAN, "lab", "down", "--all"]));
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #start(words: Words): Promise<Run> {
    return runProgram(words, this.#place());
  }

  #place(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
    const env = { ...process.env, HOME: this.#folder, XDG_STATE_HOME: this.#folder, ...this.#labs };
    return { cwd: this.#desk, env };
  }
}

/** Returns a command's stdout. Throws with all its output unless it exits with this code. */
export function printed({ code, stdout, stderr }: Run, expected = 0): string {
  if (code !== expected) throw new Error(`Exit code ${code}, not ${expected}:\n${stdout}\n${stderr}`);
  return stdout;
}
