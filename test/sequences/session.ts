import type { Site } from "../everyday/site.js";
import { Clients } from "./clients.js";
import { type Condition, leftovers, type SequenceViolation, violated } from "./conditions.js";
import { Consoles } from "./consoles.js";
import { Desk } from "./desk.js";
import { type HostName, hostsOf } from "./hosts.js";
import type { JobEdit } from "./job-parts.js";
import { type JobTask, lanAddress } from "./jobs.js";
import { renew } from "./renewal.js";
import { isFile, type SiteState } from "./state.js";
import type { JobStep, Sequence } from "./steps.js";
import { Untidiness } from "./untidy.js";
import { HOST_OF_WAY, openWayIn } from "./way-in.js";

/** A run that is done and was not rolled back. */
export interface StandingRun {
  readonly id: string;
  readonly what: JobStep["what"];
  readonly hosts: readonly HostName[];
  readonly before: SiteState;
  readonly after: SiteState;
  /** The operator's own edits are not taken out by a rollback. These do it. */
  reverts: readonly JobEdit[];
  /** Set until the host that the run left out has been brought up to date. */
  missed: { readonly host: HostName; readonly job: JobStep; readonly task: JobTask } | null;
}

/**
 * How a job or rollback went. `advised`: it stopped before any change, and the advice worked. `stuck`: no advice did. `failed`: it
 * changed hosts and did not reach its goal. `averted`: a harmful job was refused or rolled back. `skipped`: there was nothing to do.
 */
export type Ending = "hands-off" | "advised" | "stuck" | "failed" | "averted" | "skipped";

export interface StepResult {
  readonly ending: Ending;
  /** Nothing that the generator did gives a reason to stop. */
  readonly isSafe: boolean;
  readonly remedies: readonly string[];
  readonly violations: readonly SequenceViolation[];
  /** The hosts are between two states, so the next job needs a new site. */
  readonly leavesSiteMixed?: boolean;
}

export const SKIPPED: StepResult = { ending: "skipped", isSafe: false, remedies: [], violations: [] };

/** After these, no further job can be judged on the site. */
export const FATAL: readonly Condition[] = ["login", "lock", "names", "clients", "renewal"];

/** All that lasts from one step of a sequence to the next. */
export class Session {
  readonly consoles: Consoles;
  readonly desk: Desk;
  readonly clients: Clients;
  readonly untidiness: Untidiness;
  /** Oldest first. */
  readonly runs: StandingRun[] = [];
  readonly #sequence: Sequence;
  #inSnapshot = "";

  constructor(site: Site, checkout: string, sequence: Sequence) {
    this.consoles = new Consoles(site, hostsOf(sequence));
    this.desk = new Desk(site, checkout);
    this.clients = new Clients(this.consoles);
    this.untidiness = new Untidiness(this.consoles, this.clients);
    this.#sequence = sequence;
  }

  /** Runs `init`, `collect` or `sync`, and commits what it wrote. */
  async refresh(command: string): Promise<void> {
    await this.desk.type(`timeout 600 ${command}`);
    await this.desk.commit();
    this.noteSnapshot();
    if (!/^pointsman (?:init|sync$)/.test(command)) return;
    for (const host of this.consoles.running) this.untidiness.edited.delete(host);
  }

  /** Call it when Pointsman has saved a snapshot of the hosts as they were last observed. */
  noteSnapshot(): void {
    this.#inSnapshot = this.#madeByHand();
  }

  /** Whether a route or a setting was made by hand since the last snapshot, or was lost in a reboot. `apply` may then ask for a new plan. */
  get hasDrifted(): boolean {
    return this.#inSnapshot !== this.#madeByHand();
  }

  #madeByHand(): string {
    const { untidiness, consoles } = this;
    const isByHand = (fact: string, host: HostName): boolean =>
      !fact.startsWith("nft ") && !isFile(fact) && untidiness.isByHand(fact, host);
    return [...consoles.known]
      .flatMap(([host, facts]) => facts.filter((fact) => isByHand(fact, host)))
      .join();
  }

  /** The conditions that hold after every step, once leases are renewed. Timers are read first, because waiting would let them run out. */
  async checkAccess(): Promise<readonly SequenceViolation[]> {
    const { consoles, clients } = this;
    const left = [...leftovers(await consoles.observe()), ...(await this.desk.heldLocks())];
    const unrenewed = this.#sequence.hasBranch ? await renew(consoles.site) : [];
    if (this.#sequence.hasBranch) await consoles.observe(["pc"]);
    const [lockedOut, names, connections] = await Promise.all([
      this.#lockedOut(),
      clients.checkNames(),
      clients.check(),
    ]);
    const logins = lockedOut.map((host) => `${host}: the operator cannot log in`);
    return [
      ...violated("login", logins),
      ...violated("lock", left),
      ...violated("names", names),
      ...violated("clients", connections),
      ...violated("renewal", unrenewed),
    ];
  }

  async #lockedOut(): Promise<readonly HostName[]> {
    const { site, known } = this.consoles;
    const first = HOST_OF_WAY[this.#sequence.wayIn];
    const isOpen =
      first === null || (await openWayIn(site, this.#sequence, lanAddress(known.get(first) ?? []).ip));
    return isOpen ? this.consoles.lockedOut(this.#sequence.hasSudo) : [first];
  }
}
