import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultPlaces, labNetworkWords, labWords } from "#hosts/lab/index.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";

type Words = readonly [string, ...string[]];

const LAB = "small";
const PROGRAM = join(ROOT, "bin/pointsman");
const address = (number: number): string => `10.7.0.${number}`;
const interfaces = (number: number): string =>
  `auto eth0\niface eth0 inet static\n  address ${address(number)}/24\n  gateway 10.7.0.1\n`;

/** Three booted hosts, each configured by a different tool, and an operator's directory with a fleet file and their files. */
export const HOSTS = ["n1", "n2", "n3"] as const;

/** The fleet file, unless a test replaces it. */
export const FLEET = `version: 1
name: small
operator: desk
hosts:
  n1: { role: node, os: debian, ssh: root@n1, configuration: [{ ifupdown: n1/uplink, at: /etc/network/interfaces.d/10-uplink }] }
  n2: { role: node, os: ubuntu, ssh: ops@n2, configuration: [{ netplan: n2/netplan }] }
  n3: { role: node, os: debian, ssh: root@n3, configuration: [{ networkd: n3/network }] }
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24] } } }
segments:
  main: { mtu: 9000, ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: desk, link: eth0 }, { host: gw, link: lan }] }
`;

const FILES = {
  "n1/uplink": interfaces(11),
  "n2/netplan/50-cloud-init.yaml": `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${address(12)}/24]\n      routes:\n        - to: default\n          via: 10.7.0.1\n`,
  "n3/network/10.network": `[Match]\nName=eth0\n\n[Network]\nAddress=${address(13)}/24\nGateway=10.7.0.1\n`,
  "desk/interfaces": interfaces(90),
};

/** A user with full `sudo` rights, who logs in as root does. */
const OPS = `useradd -m -s /bin/bash ops && usermod -p '*' ops && cp -r /root/.ssh /home/ops/ && chown -R ops /home/ops/.ssh
echo 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ops`;

/** The hosts as a separate lab; the caller must remove it. */
export class SmallHome {
  readonly #folder = mkdtempSync(join(tmpdir(), "small-home-"));
  /** The operator's working directory. */
  readonly desk = join(this.#folder, "desk");
  readonly #labs: Readonly<Record<string, string>>;

  /**
   * @param label for the lab's namespaces: 2 to 8 lower-case letters that no other test uses.
   * @param files replace those with the same paths, or are added.
   */
  constructor(label: string, files: Readonly<Record<string, string>> = {}) {
    this.#labs = { POINTSMAN_LAB_LABEL: label, POINTSMAN_LAB_FOLDER: join(this.#folder, "labs") };
    mkdirSync(join(this.#folder, "labs"));
    writeFiles(this.desk, { "pointsman.yaml": FLEET, ...FILES, ...files });
  }

  async open(): Promise<void> {
    const up = await this.#start([
      process.execPath,
      PROGRAM,
      "lab",
      "up",
      "--from",
      ".",
      "--systemd",
      "--name",
      LAB,
    ]);
    if (up.code !== 0) throw new Error(`${up.stdout}${up.stderr}`);
    await this.on("n2", OPS);
  }

  /** Runs Pointsman at the desk. */
  run(...args: readonly string[]): Promise<Run> {
    return this.atDesk([process.execPath, PROGRAM, ...args]);
  }

  /** Runs Pointsman at the desk, in a subdirectory that is created if necessary. Programs in its `bin` replace the machine's. */
  runIn(folder: string, ...args: readonly string[]): Promise<Run> {
    const directory = join(this.desk, folder);
    mkdirSync(directory, { recursive: true });
    const script = 'cd "$0" && PATH=$0/bin:$PATH exec "$@"';
    return this.atDesk(["sh", "-c", script, directory, process.execPath, PROGRAM, ...args]);
  }

  /** The same in the network of a host, as an operator who has logged in there. */
  runOn(host: string, folder: string, ...args: readonly string[]): Promise<Run> {
    const directory = join(this.desk, folder);
    mkdirSync(directory, { recursive: true });
    const words = [
      "sh",
      "-c",
      'cd "$0" && exec "$@"',
      directory,
      process.execPath,
      PROGRAM,
      ...args,
    ] as const;
    return this.#start(this.wordsInNetwork(host, words));
  }

  /** Runs Pointsman in the desk's directory but outside the lab, for commands that log in to no host. */
  runOutside(...args: readonly string[]): Promise<Run> {
    return this.#start([process.execPath, PROGRAM, ...args]);
  }

  /** Runs a command of this machine at the desk, in its network. */
  atDesk(words: Words, input = ""): Promise<Run> {
    return this.#start(this.wordsAtDesk(words), input);
  }

  /** The command line that does so. */
  wordsAtDesk(words: Words): Words {
    return labWords(LAB, "operator", words, defaultPlaces(this.#labs));
  }

  /** The command line that runs a program of this machine in a host's network. */
  wordsInNetwork(host: string, words: Words): Words {
    return labNetworkWords(LAB, host, words, defaultPlaces(this.#labs));
  }

  /** For `ssh -F`. */
  get sshConfig(): string {
    return join(this.#folder, "labs", LAB, "ssh/config");
  }

  /** What a script prints on a host, as at its console. */
  async on(host: string, script: string, input = ""): Promise<string> {
    const done = await this.#start(
      labWords(LAB, host, ["sh", "-c", script], defaultPlaces(this.#labs)),
      input,
    );
    if (done.code !== 0) throw new Error(`${host}: ${script}: ${done.code}\n${done.stdout}${done.stderr}`);
    return done.stdout.trim();
  }

  /** The text of each file that gives a host its network, with its mode and owner. */
  filesOf(): Promise<readonly string[]> {
    const files = [
      "interfaces.d/10-uplink",
      "/etc/netplan/50-cloud-init.yaml",
      "/etc/systemd/network/10.network",
    ];
    return Promise.all(
      HOSTS.map((host, index) =>
        this.on(host, `cd /etc/network; stat -c '%a %U' ${files[index]}; cat ${files[index]}`),
      ),
    );
  }

  /** Boots hosts again; resolves when they answer. */
  async reboot(hosts: readonly string[]): Promise<void> {
    for (const host of hosts) {
      const { code, stderr } = await this.#start([process.execPath, PROGRAM, "lab", "reboot", LAB, host]);
      if (code !== 0) throw new Error(stderr);
    }
  }

  async remove(): Promise<void> {
    await this.#start([process.execPath, PROGRAM, "lab", "down", "--all"]);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #start(words: Words, input = ""): Promise<Run> {
    const env = { PATH: process.env["PATH"], HOME: this.#folder, ...this.#labs };
    return runProgram(words, { cwd: this.desk, env }, input);
  }
}
