import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultPlaces, labWords } from "#hosts/lab/index.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";
import { startApiServers } from "./api-servers.js";
import { configurationFiles, fleetText } from "./fleet.js";
import { LEASED, leaseServer } from "./lease.js";
import { liveRules } from "./live-rules.js";
import { NODES } from "./nodes.js";

type Words = readonly [string, ...string[]];

/** A home network on this machine, and the directory of an operator who is just starting out. */
export class HomeLab {
  /** The operator's working directory, initially empty. */
  readonly desk: string;
  readonly #folder = mkdtempSync(join(tmpdir(), "first-day-"));

  /** Restricts lab commands to this test's labs. */
  readonly #labs = { POINTSMAN_LAB_LABEL: "fday", POINTSMAN_LAB_FOLDER: join(this.#folder, "labs") };
  readonly #places = defaultPlaces(this.#labs);
  readonly #printed: string[] = [];

  constructor() {
    this.desk = join(this.#folder, "desk");
    for (const name of ["desk", "labs"]) mkdirSync(join(this.#folder, name));
  }

  async open(): Promise<void> {
    const built = join(this.#folder, "built");
    writeFiles(built, { "lab.yaml": fleetText(), ...configurationFiles() });
    const fleet = ["--fleet", join(built, "lab.yaml"), "--from", built];
    await this.#done([process.execPath, PROGRAM, "lab", "up", ...fleet, "--systemd", "--name", "h"]);
    await Promise.all([
      ...Object.keys(NODES).map((name) => this.#furnish(name)),
      startApiServers((host, script, input) => this.on(host, script, input)),
    ]);
    await this.#lease();
    // The node's volumes and backups are on these devices; nothing else reveals that they exist.
    await this.on("node-2", "ping -c 1 10.7.0.50 && ping -c 1 10.7.9.5");
    const tunnel = readFileSync(join(ROOT, "test/first-day/tailscale.sh"));
    await this.on("node-1", "sh -s 100.64.0.1 100.64.0.3 10.7.0.13", tunnel);
    await this.on("node-3", "sh -s 100.64.0.3 100.64.0.1 10.7.0.11", tunnel);
  }

  /** Gives a node the firewall rules of a live one. */
  async #furnish(name: string): Promise<void> {
    const unit = NODES[name]?.isServer === true ? "k3s" : "k3s-agent";
    const script = `
iptables-nft-restore <<'END OF FILE' || exit 1
${liveRules(name)}
END OF FILE
# Ends when etcd has a leader and the pod network is there.
timeout 300 systemctl start ${unit} || {
  journalctl --quiet --lines 20 --unit ${unit} >&2
  exit 1
}`;
    await this.#done(labWords("h", name, ["sh"], this.#places), script);
  }

  /** From now on, one node leases its existing address from the router. */
  async #lease(): Promise<void> {
    const configuration = join(this.#folder, "udhcpd.conf");
    writeFileSync(configuration, leaseServer(this.#folder, NODES[LEASED.name]?.address ?? ""));
    await this.on("gw", `exec setsid busybox udhcpd '${configuration}' >/dev/null 2>&1`);
    await this.on(LEASED.name, TAKE_LEASE, LEASED.text);
  }

  /** Runs Pointsman in the operator's directory, on a machine inside the network. */
  run(...args: readonly string[]): Promise<Run> {
    return this.#runAtDesk([process.execPath, PROGRAM, ...args]);
  }

  /** The same for a command that runs until it is stopped: here by SIGTERM, once it has printed a line. */
  runToFirstLine(...args: readonly string[]): Promise<Run> {
    return this.#runAtDesk(["sh", "-c", TO_FIRST_LINE, "sh", process.execPath, PROGRAM, ...args]);
  }

  async #runAtDesk(words: Words): Promise<Run> {
    const run = await this.#start(labWords("h", "operator", words, this.#places));
    this.#printed.push(run.stdout, run.stderr);
    return run;
  }

  /** Everything Pointsman has printed so far, and the contents of the files it has stored on the operator's machine. */
  get traces(): ReadonlyMap<string, string> {
    const files = [this.desk, join(this.#folder, ".local/state")]
      .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
      .flatMap((entry) => (entry.isFile() ? [join(entry.parentPath, entry.name)] : []));
    return new Map([
      ["output", this.#printed.join("")],
      ...files.map((file) => [file, readFileSync(file, "utf8")] as const),
    ]);
  }

  /** The options that commands need to reach this lab's hosts. */
  get ssh(): readonly string[] {
    return ["--ssh-config", join(this.#folder, "labs/h/ssh/config")];
  }

  /** What a script prints on a host, as at its console. */
  async on(host: string, script: string, input: string | Buffer = ""): Promise<string> {
    return (await this.#done(labWords("h", host, ["sh", "-c", script], this.#places), input)).stdout.trim();
  }

  async remove(): Promise<void> {
    await this.#done([process.execPath, PROGRAM, "lab", "down", "--all"]);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #done(words: Words, input: string | Buffer = ""): Promise<Run> {
    const run = await this.#start(words, input);
    if (run.code !== 0) throw new Error(`${words.join(" ")}: ${run.code}\n${run.stdout}${run.stderr}`);
    return run;
  }

  #start(words: Words, input: string | Buffer = ""): Promise<Run> {
    const env = { PATH: process.env["PATH"], HOME: this.#folder, ...this.#labs };
    return runProgram(words, { cwd: this.desk, env }, input);
  }
}

const PROGRAM = join(ROOT, "bin/pointsman");

const TO_FIRST_LINE = `
"$@" >first.log & pid=$!
timeout 120 sh -c 'until [ -s first.log ]; do sleep 0.1; done'
kill $pid; wait $pid; code=$?
cat first.log; exit $code`;

const TAKE_LEASE = `
cat > ${LEASED.file} && networkctl reload &&
timeout 120 sh -c 'until ip -4 addr show dynamic dev eth0 | grep -q inet; do sleep 0.1; done' || {
  networkctl status eth0 >&2
  exit 1
}
`;
