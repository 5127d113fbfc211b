import { appendFileSync, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { vi } from "vitest";
import { defaultPlaces } from "#hosts/lab/index.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { ROOT } from "../repository/root.js";

const SCRIPTS = fileURLToPath(new URL(".", import.meta.url));
const DEBIAN = join(defaultPlaces().base, "virtual-machine");
/** An emulated boot takes a minute on an idle core, and several on a busy one. */
const PATIENCE = { timeout: 900_000, interval: 3000 };

/** One virtual machine, `vm`, behind a router, and an operator who reaches it over SSH. The README has the network. */
export class VirtualMachine {
  readonly #folder = mkdtempSync(join(tmpdir(), "vm-"));
  readonly #tool: string;
  /** The file that gets each command with its output. */
  readonly log: string;

  constructor(tool: "netplan" | "ifupdown2" | "vendor", log: string) {
    this.#tool = tool;
    this.log = log;
    mkdirSync(join(this.#folder, "site"));
  }

  /** Resolves when it accepts a login. */
  async turnOn(): Promise<void> {
    await this.#expect([join(SCRIPTS, "build.sh"), DEBIAN]);
    await this.#expect([join(SCRIPTS, "up.sh"), DEBIAN, this.#folder, this.#tool]);
    await this.readBootId();
  }

  /** Resolves when it has booted again. */
  async reboot(): Promise<void> {
    const old = await this.readBootId();
    await this.attempt('ssh -F "$SSH_CONFIG" vm systemctl reboot');
    await vi.waitUntil(async () => (await this.readBootId()) !== old, PATIENCE);
  }

  /** Waits for a login, and for the end of the boot. */
  readBootId(): Promise<string> {
    const script = "systemctl is-system-running --wait >/dev/null; cat /proc/sys/kernel/random/boot_id";
    return vi.waitFor(() => this.on(script), PATIENCE);
  }

  /** Pulls a NIC's cable, or plugs it in. */
  async setCable(nic: "ens3" | "ens4", state: "on" | "off"): Promise<void> {
    const send = `require("net").connect("../monitor").end("set_link ${nic} ${state}\\n").resume()`;
    await this.#expect([process.execPath, "-e", send]);
  }

  /** Runs a script on the machine; throws if it fails. */
  on(script: string): Promise<string> {
    const options = [
      "-F",
      join(this.#folder, "ssh_config"),
      "-o",
      "BatchMode=yes",
      "-o",
      "ConnectTimeout=30",
    ];
    return this.#expect([...this.#atDesk, "ssh", ...options, "vm", script]);
  }

  /** Runs a script in the operator's directory; throws if it fails. It can use `$SSH_CONFIG`. */
  sh(script: string): Promise<string> {
    return this.#expect([...this.#atDesk, "sh", "-c", script]);
  }

  /** The same, whatever its exit code. */
  attempt(script: string): Promise<Run> {
    return this.#run([...this.#atDesk, "sh", "-c", script]);
  }

  /** Adds the console's output to the log, and removes the lab. */
  async remove(): Promise<void> {
    try {
      appendFileSync(this.log, readFileSync(join(this.#folder, "console.log")));
    } finally {
      await this.#expect([join(SCRIPTS, "down.sh"), this.#folder]);
    }
  }

  get #atDesk() {
    return ["ip", "netns", "exec", `${basename(this.#folder)}-operator`] as const;
  }

  async #expect(words: readonly [string, ...string[]]): Promise<string> {
    const { code, stdout, stderr } = await this.#run(words);
    if (code !== 0) throw new Error(`\`${words.at(-1)}\` exited ${code}\n${stderr}${stdout}`);
    return stdout.trim();
  }

  async #run(words: readonly [string, ...string[]]): Promise<Run> {
    const env = {
      PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}`,
      HOME: this.#folder,
      SSH_CONFIG: join(this.#folder, "ssh_config"),
    };
    const run = await runProgram(words, { cwd: join(this.#folder, "site"), env });
    const end = `[exit ${run.code}, ${(run.milliseconds / 1000).toFixed(1)} s]`;
    appendFileSync(this.log, `$ ${words.at(-1)}\n${run.stderr}${run.stdout}${end}\n\n`);
    return run;
  }
}
