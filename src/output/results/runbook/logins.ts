import {
  type Address,
  fixedIpv6,
  hasRole,
  hostId,
  isContainerNetworkLink,
  isOfCutover,
  operationIn,
} from "#model/index.js";
import { formatIp, IPV4, IPV6 } from "#model/ip/index.js";
import { sshTarget } from "#model/nodes/index.js";
import { shellCommand, shellQuote, singleQuote } from "#model/text/index.js";
import { flowsOfPhase, type MarkedAction } from "#plan/file/index.js";
import type { Action } from "#plan/steps/index.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import type { RunbookFacts } from "./facts.js";

/** The state of the page as it is written from top to bottom. A host's login address can change during the plan. */
export interface RunbookPage {
  readonly plan: PlanView;
  readonly facts: RunbookFacts;
  readonly logins: RunbookLogins;
}

/** Commands that run in one login session. */
export interface LoginPart {
  /** Starts the root shell that reads the commands. */
  readonly shell: string;
  readonly commands: readonly MarkedAction[];
  /** The commands cut off their own session, so the host must continue unattended. */
  readonly endsItself: boolean;
}

/** A host's addresses before and after its commands in a phase. The phase is null during rollback. */
interface Move {
  readonly before: ReadonlySet<string>;
  readonly after: ReadonlySet<string>;
  readonly phase: PhaseView | null;
}

/**
 * Tracks how the operator logs in to each host: by name until the host gives up an address, then at an address that it keeps, using the
 * host key for its name.
 */
export class RunbookLogins {
  readonly #plan: PlanView;
  readonly #first = new Map<string, ReadonlySet<string>>();
  readonly #held = new Map<string, ReadonlySet<string>>();
  readonly #overIpv6 = new Set<string>();
  readonly #at = new Map<string, string>();

  constructor(plan: PlanView, { before }: RunbookFacts) {
    this.#plan = plan;
    for (const { name, ssh } of plan.hosts) {
      const state = before?.hosts.get(hostId(name));
      const isOverIpv6 =
        /:[\da-f]*:/i.test(ssh ?? "") || state?.addresses.every(({ scope }) => scope !== "global");
      if (isOverIpv6) this.#overIpv6.add(name);
      const own = isOverIpv6 ? fixedIpv6(state) : (state?.addresses ?? []);
      const held = new Set(
        own
          .filter(
            ({ scope, link }) =>
              scope === "global" && !isContainerNetworkLink(link) && !hasRole(link, "veth"),
          )
          .map(cidrOf),
      );
      this.#first.set(name, held);
      this.#held.set(name, held);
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

  /** Records a host's commands and splits them into sessions. If an address is removed, the remaining commands use a different one. */
  carryOut(host: HostView, commands: readonly MarkedAction[], phase: PhaseView | null): readonly LoginPart[] {
    const shell = this.rootShell(host);
    const hasCutover = commands.some(({ operation }) => isOfCutover(operation));
    const whole = [{ shell, commands, endsItself: hasCutover }];
    const before = this.#held.get(host.name) ?? new Set();
    const family = this.#overIpv6.has(host.name) ? IPV6 : IPV4;
    const operations = commands.map(({ operation }) => operation && operationIn(operation, family));
    const after = addressesAfter(before, operations);
    this.#held.set(host.name, after);
    const lost = [...ipsOf(before)].filter((ip) => !ipsOf(after).has(ip));
    const isAtLost =
      lost.length > 0 && (!this.#at.has(host.name) || lost.includes(this.#at.get(host.name) ?? ""));
    if (this.#isHere(host) || !isAtLost) return whole;
    const next = this.#choose({ before, after, phase });
    if (next === null) return [{ shell, commands, endsItself: true }];
    this.#move(host, next);
    const removed = operations.findIndex((operation) =>
      deletedBy(operation).some(({ ip }) => lost.includes(formatIp(ip))),
    );
    const added = operations.findIndex(
      (operation) => operation?.kind === "address-add" && formatIp(operation.address.ip) === next,
    );
    if (added > removed || hasCutover) return [{ shell, commands, endsItself: true }];
    return [
      { shell, commands: commands.slice(0, removed), endsItself: false },
      { shell: this.rootShell(host), commands: commands.slice(removed), endsItself: false },
    ];
  }

  /** A host that has all its original addresses back is reachable by name again. */
  #move({ name }: HostView, next: string): void {
    const now = ipsOf(this.#held.get(name) ?? new Set());
    const isBack = [...ipsOf(this.#first.get(name) ?? new Set())].every((ip) => now.has(ip));
    if (isBack) this.#at.delete(name);
    else this.#at.set(name, next);
  }

  /**
   * Picks an address that the host keeps or gains. Prefers new addresses, and those guaranteed to be reachable from the operator's
   * host.
   */
  #choose({ before, after, phase }: Move): string | null {
    const { operator = null } = this.#plan;
    const promised = (phase === null ? [] : flowsOfPhase(phase)).filter(
      ({ from, after: end }) => from === operator && String(end) === "delivered",
    );
    const [reached, known] = [new Set(promised.map(({ to }) => to)), ipsOf(before)];
    const all = [...ipsOf(after)].sort((a, b) => Number(known.has(a)) - Number(known.has(b)));
    return all.find((ip) => reached.has(ip)) ?? all[0] ?? null;
  }

  /** Starts a root shell that reads a script from its input. */
  rootShell(host: HostView): string {
    return `${this.#isHere(host) ? "" : `${this.#ssh(host)} `}${this.#sudo(host)}sh -e`;
  }

  #ssh(host: HostView, program = "ssh"): string {
    const destination = host.ssh ?? host.name;
    const at = this.#at.get(host.name);
    if (at === undefined) return `${program} ${renderDestination(host)}`;
    const [, ipv6, name = ipv6 ?? destination, port] =
      /^(?:ssh:\/\/)?(?:[^@]*@)?(?:\[(.+)\]|([^/]*:.*:.*|[^:/]+))(?::(\d+))?/.exec(destination) ?? [];
    const alias = port === undefined ? name : `[${name}]:${port}`;
    return `${program} -o HostName=${at} -o ${shellQuote(`HostKeyAlias=${alias}`)} ${renderDestination(host)}`;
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

function addressesAfter(
  before: ReadonlySet<string>,
  operations: readonly Action["operation"][],
): ReadonlySet<string> {
  const after = new Set(before);
  for (const operation of operations) {
    if (operation?.kind === "address-add") after.add(cidrOf(operation.address));
    for (const address of deletedBy(operation)) after.delete(cidrOf(address));
  }
  return after;
}

/** An address that is moved to the end disappears briefly and will soon be removed, so the login stops using it too. */
function deletedBy(operation: Action["operation"]): readonly Pick<Address, "ip" | "length" | "link">[] {
  if (operation?.kind === "address-last") return [operation.address];
  return operation?.kind === "address-delete" ? [operation] : [];
}

function cidrOf({ ip, length, link }: Pick<Address, "ip" | "length" | "link">): string {
  return `${formatIp(ip)}/${length} ${link}`;
}

function ipsOf(addresses: ReadonlySet<string>): ReadonlySet<string> {
  return new Set([...addresses].map((address) => address.slice(0, address.indexOf("/"))));
}
