import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ensureRoot } from "#hosts/lab/index.js";
import { runProgram } from "../builders/run-program.js";
import type { Run } from "../cli/command-line.js";
import { ROOT } from "../repository/root.js";

/** Each job in the guest can run a command `on` a host, or `at` its network alone. The numbers follow the fleet file. */
const PRELUDE = `pve=1 ubu=2 vm=3 gw=4
on() { n=$1; shift; sh /var/lib/pointsman-lab/lab/lab-host $n enter "$@"; }
at() { n=$1; shift; nsenter --net=/run/netns/pml-lab-h$n "$@"; }
`;

/** As Proxmox starts a guest without a tag (pve-common, Network.pm, bridge_add_interface). */
const START_GUEST = `on $pve sh -ec 'ip link set tap100i0 mtu $(cat /sys/class/net/vmbr0/mtu) master vmbr0 up
grep -q 0 /sys/class/net/vmbr0/bridge/vlan_filtering || bridge vlan add dev tap100i0 vid 2-4094'`;

const DESK = `ip link set lo up; ip tuntap add eth0 mode tap; ip addr add 10.9.0.2/24 dev eth0
ip link set eth0 up; ip route add default via 10.9.0.1`;

/**
 * The fleet of `site/`, booted under the full kernel. Node.js is slow there, so the operator's desk is a namespace of this machine, with
 * a tap into the segment `office`.
 */
export class Site {
  readonly #folder = mkdtempSync(join(tmpdir(), "layer2-"));
  readonly #namespace = basename(this.#folder);
  readonly desk = join(this.#folder, "desk");
  #guest: Promise<Run> | null = null;
  #end: Run | null = null;
  #jobs = 0;

  /** @param variant a directory whose files replace those of `site/`. */
  async boot(variant: string): Promise<void> {
    await ensureRoot();
    for (const name of ["site", variant])
      cpSync(join(import.meta.dirname, name), join(this.#folder, "site"), { recursive: true });
    mkdirSync(this.desk);
    // The first start downloads the kernel, and the desk has no way out.
    await this.#run(["pointsman", "lab", "kernel", "--", "true"]);
    await this.#run(["ip", "netns", "add", this.#namespace]);
    await this.sh(DESK);
    this.#guest = this.#atDesk(
      `cd ..; FULL_KERNEL_TAP=eth0 exec pointsman lab kernel -- bash '${import.meta.dirname}/serve.sh'`,
    );
    void this.#guest.then((end) => (this.#end = end));
    await this.inGuest(`pointsman lab up --fleet site/pointsman.yaml --systemd; ${START_GUEST}
ip link set eth0 netns pml-lab-sw; ip -n pml-lab-sw link set eth0 master s1 up
cp -r /var/lib/pointsman-lab/lab/ssh .; sed -i "s,/var/lib/pointsman-lab/lab,$PWD," ssh/config`);
  }

  /** Cuts the power of both hosts, and starts them again. */
  async coldStart(): Promise<void> {
    await this.inGuest(`for host in pve ubu; do pointsman lab kill lab $host; pointsman lab start lab $host; done
on $ubu /lib/systemd/systemd-networkd-wait-online; ${START_GUEST}`);
  }

  /** Runs a script at the desk, and throws unless it exits with this code. */
  async sh(script: string, expected = 0): Promise<string> {
    const { code, stdout } = await this.#atDesk(`exec 2>&1; ${script}`);
    console.log(`$ ${script}\n${stdout}`);
    if (code !== expected) throw new Error(`exit code ${code}: ${script}`);
    return stdout;
  }

  /** Runs a script under the full kernel, and throws if it fails. */
  async inGuest(script: string): Promise<string> {
    this.#jobs += 1;
    const job = join(this.#folder, String(this.#jobs));
    const read = (part: string): string => (existsSync(job + part) ? readFileSync(job + part, "utf8") : "");
    writeFileSync(job, PRELUDE + script);
    renameSync(job, `${job}.job`);
    while (read(".code") === "" && this.#end === null) await sleep(200);
    rmSync(`${job}.job`);
    if (read(".code") !== "0\n") throw new Error(`${script}\n${read(".out")}${this.#end?.stderr ?? ""}`);
    return read(".out");
  }

  async remove(): Promise<void> {
    writeFileSync(join(this.#folder, "end"), "");
    await this.#guest;
    await this.#run(["ip", "netns", "del", this.#namespace]);
    rmSync(this.#folder, { recursive: true });
  }

  #atDesk(script: string): Promise<Run> {
    return this.#run(["nsenter", `--net=/run/netns/${this.#namespace}`, "sh", "-ec", script]);
  }

  #run(words: readonly [string, ...string[]]): Promise<Run> {
    const { PATH, FULL_KERNEL_CPU, POINTSMAN_LAB_CACHE } = process.env;
    const env = {
      PATH: `${join(ROOT, "bin")}:${PATH}`,
      HOME: this.#folder,
      FULL_KERNEL_CPU,
      POINTSMAN_LAB_CACHE,
    };
    return runProgram(words, { cwd: this.desk, env });
  }
}
