import {
  fixedIpv6,
  type Host,
  hasRole,
  hostId,
  isContainerNetworkLink,
  virtualAddressesOf,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { sshTarget } from "#model/nodes/index.js";
import { shellCommand, singleQuote } from "#model/text/index.js";
import { flowsOfPhase } from "#plan/file/index.js";
import { listTrialAddresses } from "#plan/steps/index.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import type { RunbookFacts } from "./facts.js";
import { knownAs } from "./words.js";

/** The state of the page as it is written from top to bottom. A host's login address can change during the plan. */
export interface RunbookPage {
  readonly plan: PlanView;
  readonly facts: RunbookFacts;
  readonly logins: RunbookLogins;
}

/** What a command does to its host's network. */
interface NetworkChange {
  /** The host afterwards, if that is known. */
  readonly target: Host | undefined;
  /** Says which addresses the operator reaches afterwards; undefined in a rollback. */
  readonly phase: PhaseView | undefined;
  /** It may cut a session even at an address that stays. */
  readonly interrupts: boolean;
}

/** Ends within seconds if the host stops answering. A shared connection would ignore that. */
const IMPATIENT_SSH = "ssh -n -o ControlPath=none -o ServerAliveInterval=2";

/**
 * Tracks how the operator logs in to each host: by name until the host gives up an address, then at an address that it keeps, using the
 * host key for its name.
 */
export class RunbookLogins {
  readonly #plan: PlanView;
  readonly #first = new Map<string, ReadonlySet<string>>();
  readonly #last = new Map<string, ReadonlySet<string>>();
  readonly #held = new Map<string, ReadonlySet<string>>();
  readonly #overIpv6 = new Set<string>();
  readonly #at = new Map<string, string>();

  constructor(plan: PlanView, { before, after }: RunbookFacts) {
    this.#plan = plan;
    for (const { name, ssh } of plan.hosts) {
      const state = before.hosts.get(hostId(name));
      const isOverIpv6 =
        /:[\da-f]*:/i.test(ssh ?? "") || state?.addresses.every(({ scope }) => scope !== "global");
      if (isOverIpv6) this.#overIpv6.add(name);
      const held = this.#addressesOf(name, state);
      this.#first.set(name, held);
      this.#held.set(name, held);
      this.#last.set(name, this.#addressesOf(name, after.hosts.get(hostId(name))));
    }
  }

  /** Runs one command on a host as the login user. It reads no input, or it would consume the lines pasted after it. */
  run(host: HostView, command: string): string {
    return this.#isHere(host) ? command : `${this.#ssh(host, "ssh -n")} ${singleQuote(command)}`;
  }

  /** Runs one command on a host as root. In a pipeline, this applies only to the first command. */
  runAsRoot(host: HostView, command: string): string {
    return this.run(host, `${this.#sudo(host)}${command}`);
  }

  /** The same for a command that reads the text after it. */
  feedAsRoot(host: HostView, command: string): string {
    const whole = `${this.#sudo(host)}${command}`;
    return this.#isHere(host) ? whole : `${this.#ssh(host)} ${singleQuote(whole)}`;
  }

  /** The host's new address, if its name no longer reaches it. */
  movedTo({ name }: HostView): string | null {
    return this.#at.get(name) ?? null;
  }

  /** Runs a command as root that changes the network. If that removes an address, this login and later ones use another. */
  change(
    host: HostView,
    command: string,
    { target, phase, interrupts }: NetworkChange,
  ): { readonly line: string; readonly mayBeCut: boolean } {
    if (this.#isHere(host)) return { line: this.runAsRoot(host, command), mayBeCut: false };
    const before = this.#held.get(host.name) ?? new Set<string>();
    const after = target === undefined ? before : this.#addressesOf(host.name, target);
    this.#held.set(host.name, after);
    const at = this.#at.get(host.name);
    // A name may lead to any of the host's first addresses.
    const used = at === undefined ? [...(this.#first.get(host.name) ?? [])] : [at];
    const isLost = used.some((ip) => !after.has(ip));
    const next = isLost ? this.#choose(host, after, phase) : undefined;
    const movesFirst = next !== undefined && before.has(next);
    if (movesFirst) this.#move(host, next);
    if (!interrupts && (!isLost || movesFirst))
      return { line: this.runAsRoot(host, command), mayBeCut: false };
    // ssh exits 255 if it loses the connection.
    const line = `${this.#ssh(host, IMPATIENT_SSH)} ${singleQuote(`${this.#sudo(host)}${command}`)} || [ $? = 255 ]`;
    if (next !== undefined) this.#move(host, next);
    return { line, mayBeCut: true };
  }

  /** A virtual address may lead to another host, and that of a trial is only lent. */
  #addressesOf(name: string, state: Host | undefined): ReadonlySet<string> {
    const lent = listTrialAddresses(this.#plan.switchSteps);
    const own = this.#overIpv6.has(name) ? fixedIpv6(state) : (state?.addresses ?? []);
    return new Set(
      own
        .filter(
          ({ scope, link }) => scope === "global" && !isContainerNetworkLink(link) && !hasRole(link, "veth"),
        )
        .filter(({ ip }) => !virtualAddressesOf(state ?? {}).includes(ip))
        .map(({ ip }) => formatIp(ip))
        .filter((ip) => !lent.has(ip)),
    );
  }

  /** A host that has all its original addresses back is reachable by name again. */
  #move({ name }: HostView, next: string): void {
    const isBack = [...(this.#first.get(name) ?? [])].every((ip) => this.#held.get(name)?.has(ip));
    if (isBack) this.#at.delete(name);
    else this.#at.set(name, next);
  }

  /** Prefers the addresses that the operator is proved to reach. Among those, one that this direction of the change brings. */
  #choose(
    { name }: HostView,
    addresses: ReadonlySet<string>,
    phase: PhaseView | undefined,
  ): string | undefined {
    const promised = (phase === undefined ? [] : flowsOfPhase(phase)).filter(
      ({ from, after }) => from === this.#plan.operator && String(after) === "delivered",
    );
    const reached = new Set(promised.map(({ to }) => to));
    const known = phase === undefined ? this.#last.get(name) : this.#first.get(name);
    const all = [...addresses].sort((a, b) => Number(known?.has(a)) - Number(known?.has(b)));
    return all.find((ip) => reached.has(ip)) ?? all[0];
  }

  /** Starts a root shell that reads a script from its input. */
  rootShell(host: HostView): string {
    return `${this.#isHere(host) ? "" : `${this.#ssh(host)} `}${this.#sudo(host)}sh -e`;
  }

  #ssh(host: HostView, program = "ssh"): string {
    const destination = renderDestination(host);
    const at = this.#at.get(host.name);
    if (at === undefined) return `${program} ${destination}`;
    return `${program} -o HostName=${at} -o "HostKeyAlias=${knownAs(destination)}" ${destination}`;
  }

  /** The login user is known only if the fleet file specifies it. A bare host name must log in as root. */
  #sudo(host: HostView): string {
    return this.#isHere(host) || !isRoot(host) ? "sudo " : "";
  }

  /** Whether this is the machine on which the operator follows the runbook. */
  #isHere({ name, ssh }: HostView): boolean {
    return ssh === null && name === this.#plan.operator;
  }
}

/** The words after `ssh` that name a host. */
export function renderDestination(host: HostView): string {
  const { options, name } = sshTarget(host.ssh ?? host.name);
  return shellCommand([...options, name]);
}

/** Whether the login user is root, according to the fleet file. */
export function isRoot({ ssh }: HostView): boolean {
  const user = /^(?:ssh:\/\/)?([^@]+)@/.exec(ssh ?? "")?.[1];
  return user === undefined || user === "root";
}
