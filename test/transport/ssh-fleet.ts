import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { labCut, labDown, labUp, labWords } from "#hosts/lab/index.js";
import { openSshReach } from "#hosts/transport/index.js";
import { type HostId, hostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { type TestPlaces, testPlaces } from "../lab-hosts/places.js";
import { flatLab } from "../lab-hosts/small-lab.js";

const NAME = "fleet";
const LISTENS_WITHIN_MS = 20_000;

/** Hosts `h1` to `hN` on one segment, each with an OpenSSH server; the caller must remove them. The controller uses the network of `h1`. */
export class SshFleet {
  readonly size: number;
  readonly #folder = mkdtempSync(join(tmpdir(), "pointsman-ssh-"));
  readonly #places: TestPlaces = testPlaces("shf");
  readonly #servers: ChildProcess[] = [];

  private constructor(size: number) {
    this.size = size;
  }

  static async start(size: number): Promise<SshFleet> {
    const fleet = new SshFleet(size);
    try {
      await labUp(flatLab(NAME, size), fleet.#places.places);
      fleet.#writeFiles();
      for (const number of fleet.#numbers()) fleet.#serve(number);
      for (const number of fleet.#numbers()) await fleet.#listens(number);
      return fleet;
    } catch (error) {
      await fleet.remove();
      throw error;
    }
  }

  /** From every host to the address of every other one. */
  get cells(): readonly Cell[] {
    return this.#numbers().flatMap((from) =>
      this.#numbers()
        .filter((to) => to !== from)
        .map((to) => ({ from: nameOf(from), to: addressOf(to), expected: "delivered" as const })),
    );
  }

  /** A reach that has opened nothing yet, as `pointsman` makes one. */
  reach(): ReturnType<typeof openSshReach> {
    return openSshReach({
      destinationOf: (host) => addressOf(Number(host.slice(1))),
      configFile: this.configFile,
      prefix: this.prefix,
    });
  }

  /** For `ssh -F`. */
  get configFile(): string {
    return this.#path("config");
  }

  /** The argv prefix that runs a command in the controller's network. */
  get prefix(): readonly [string, string] {
    return ["nsenter", `--net=/run/netns/${this.#places.places.label}-${NAME}-h1`];
  }

  /** Unplugs a host's cable. */
  async cut(number: number): Promise<void> {
    await labCut({ lab: NAME, host: nameOf(number), link: "eth0", places: this.#places.places }, "both");
  }

  async remove(): Promise<void> {
    for (const server of this.#servers) server.kill("SIGKILL");
    await labDown(NAME, this.#places.places);
    await this.#places.remove();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #numbers(): readonly number[] {
    return Array.from({ length: this.size }, (_, index) => index + 1);
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }

  #writeFiles(): void {
    for (const key of ["client", "server"])
      spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", key, "-f", this.#path(key)]);
    const server = readFileSync(this.#path("server.pub"), "utf8");
    const known = this.#numbers().map((number) => `${addressOf(number)} ${server}`);
    writeFileSync(this.#path("known_hosts"), known.join(""));
    writeFileSync(
      this.#path("sshd_config"),
      `HostKey ${this.#path("server")}\nAuthorizedKeysFile ${this.#path("client.pub")}\n${SERVER_LINES}`,
    );
    writeFileSync(
      this.#path("config"),
      `Host *\n  User root\n  IdentityFile ${this.#path("client")}\n  IdentitiesOnly yes\n  IdentityAgent none\n  UserKnownHostsFile ${this.#path("known_hosts")}\n`,
    );
  }

  #serve(number: number): void {
    const script =
      'mount -t tmpfs tmpfs /run && mkdir /run/sshd && exec /usr/sbin/sshd -D -E "$1.log" -f "$2" -o "ListenAddress=$3"';
    const own = ["unshare", "--mount", "sh", "-c", script, "sh"] as const;
    const words = [...own, this.#path(nameOf(number)), this.#path("sshd_config"), addressOf(number)] as const;
    const [program, ...rest] = labWords(NAME, nameOf(number), words, this.#places.places);
    this.#servers.push(spawn(program, rest, { stdio: "ignore" }));
  }

  async #listens(number: number): Promise<void> {
    const log = `${this.#path(nameOf(number))}.log`;
    for (let waited = 0; waited < LISTENS_WITHIN_MS; waited += 50) {
      if (textOf(log).includes("Server listening")) return;
      await sleep(50);
    }
    throw new Error(`sshd of ${nameOf(number)} does not listen: ${textOf(log)}`);
  }
}

/** A nonexistent home, so that this machine's shell start-up files are not measured. */
const SERVER_LINES = `PidFile none
SetEnv HOME=/nonexistent
StrictModes no
UsePAM no
KexAlgorithms curve25519-sha256
PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin yes
`;

function nameOf(number: number): HostId {
  return hostId(`h${number}`);
}

function addressOf(number: number): string {
  return `10.9.${number >> 8}.${number & 255}`;
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
