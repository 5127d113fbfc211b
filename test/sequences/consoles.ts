import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Site } from "../everyday/site.js";
import { parseFacts } from "./facts.js";
import { firstAddressOf, type HostName, userOf } from "./hosts.js";
import { lanAddress } from "./jobs.js";
import type { Facts, SiteState } from "./state.js";

const OBSERVE = readFileSync(new URL("observe.sh", import.meta.url), "utf8");

/** How often a state is read before a difference counts. Leases, duplicate detection and flannel take a moment. */
const LOOKS = 20;

/** Reads and writes hosts at their consoles, without Pointsman and without their network. */
export class Consoles {
  readonly site: Site;
  readonly off = new Set<HostName>();
  /** The last facts of each host, also if it is off now. */
  readonly known = new Map<HostName, Facts>();

  readonly #hosts: readonly HostName[];

  constructor(site: Site, hosts: readonly HostName[]) {
    this.#hosts = hosts;
    this.site = site;
  }

  get running(): readonly HostName[] {
    return this.#hosts.filter((host) => !this.off.has(host));
  }

  async observe(hosts = this.running): Promise<SiteState> {
    const read = async (host: HostName) => [host, parseFacts(await this.site.feed(host, OBSERVE))] as const;
    const state = new Map(await Promise.all(hosts.map(read)));
    for (const [host, facts] of state) this.known.set(host, facts);
    return state;
  }

  /** The last facts of the running hosts. */
  get last(): SiteState {
    return new Map(this.running.map((host) => [host, this.known.get(host) ?? []]));
  }

  /**
   * What `complain` still says once the hosts have had time to settle. It begins with their last facts. Each complaint starts with a
   * host and a colon, and only those hosts are read again.
   */
  async settle(complain: (state: SiteState) => Facts): Promise<Facts> {
    for (let look = 1; ; look += 1) {
      const complaints = complain(this.last);
      if (complaints.length === 0 || look === LOOKS) return complaints;
      await sleep(1000);
      await this.observe(
        this.running.filter((host) => complaints.some((text) => text.startsWith(`${host}:`))),
      );
    }
  }

  /** The running hosts on which a new SSH session from the operator's subnet does not get root. */
  async lockedOut(hasSudo: boolean): Promise<readonly HostName[]> {
    const logins = this.running.map((host) => {
      const address =
        host === "wrt" || host === "pc" ? firstAddressOf(host) : lanAddress(this.known.get(host) ?? []).ip;
      const user = userOf(host, hasSudo);
      const ssh = `ssh -F "$SSH_CONFIG" -o ConnectTimeout=5 -o HostKeyAlias=${host} ${user}@${address}`;
      const login = `timeout 30 ${ssh} ${user === "root" ? "true" : "sudo -n true"}`;
      return `(for _ in 1 2 3 4; do ${login} && exit; sleep 2; done; echo ${host}) &`;
    });
    const failed = await this.site.feed(
      "operator",
      `SSH_CONFIG='${this.site.sshConfig}'\n${logins.join("\n")}\nwait`,
    );
    return this.running.filter((host) => failed.split("\n").includes(host));
  }

  read(host: HostName, path: string): Promise<string> {
    return this.site.feed(host, `cat ${path}`);
  }

  /** Keeps the file's owner and mode. */
  async write(host: HostName, path: string, text: string): Promise<void> {
    await this.site.feed(host, `cat >${path}`, text);
  }
}
