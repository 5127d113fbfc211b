import { type Address, hasRole, hostId, isContainerNetworkLink } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { shellQuote, singleQuote } from "#model/text/index.js";
import type { MarkedAction } from "#plan/file/index.js";
import type { Action } from "#plan/steps/index.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import type { RunbookFacts } from "./facts.js";

/** The page as it is written, from the top to the bottom: where a host is logged in to changes on the way. */
export interface RunbookPage {
  readonly plan: PlanView;
  readonly facts: RunbookFacts;
  readonly logins: RunbookLogins;
}

/** Commands that are carried out in one login. */
export interface LoginPart {
  /** Begins the script that reads them, as root. */
  readonly shell: string;
  readonly commands: readonly MarkedAction[];
  /** They end the login that they came by: the host has to go on by itself. */
  readonly endsItself: boolean;
}

/** The addresses of a host around its commands of a phase; null: on the way back. */
interface Move {
  readonly before: ReadonlySet<string>;
  readonly after: ReadonlySet<string>;
  readonly phase: PhaseView | null;
}

/**
 * How a person logs in to the hosts, while the page goes on: by name, until a host gives an address up; from then on at one that it keeps, with the
 * key of its name.
 */
export class RunbookLogins {
  readonly #plan: PlanView;
  readonly #first = new Map<string, ReadonlySet<string>>();
  readonly #held = new Map<string, ReadonlySet<string>>();
  readonly #at = new Map<string, string>();

  constructor(plan: PlanView, { before }: RunbookFacts) {
    this.#plan = plan;
    for (const { name } of plan.hosts) {
      const own = before?.hosts.get(hostId(name))?.addresses ?? [];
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

  /** One command of a host, as whoever logs in there. It reads nothing: else it would take the lines that are pasted behind it. */
  run(host: HostView, command: string): string {
    return this.#isHere(host) ? command : `${this.#ssh(host, "ssh -n")} ${singleQuote(command)}`;
  }

  /** One command of a host as root; of a pipe its first one. */
  runAsRoot(host: HostView, command: string): string {
    return this.run(host, `${this.#sudo(host)}${command}`);
  }

  /** The same for a command that reads what stands behind it. */
  feedAsRoot(host: HostView, command: string): string {
    const whole = `${this.#sudo(host)}${command}`;
    return this.#isHere(host) ? whole : `${this.#ssh(host)} ${singleQuote(whole)}`;
  }

  /** Whether a host has moved away from where its name leads. */
  movedTo({ name }: HostView): string | null {
    return this.#at.get(name) ?? null;
  }

  /** Takes commands of a host into account, in the logins that they need: where an address goes, the rest comes by another one. */
  carryOut(host: HostView, commands: readonly MarkedAction[], phase: PhaseView | null): readonly LoginPart[] {
    const shell = this.rootShell(host);
    const whole = [{ shell, commands, endsItself: false }];
    const before = this.#held.get(host.name) ?? new Set();
    const after = addressesAfter(before, commands);
    this.#held.set(host.name, after);
    const lost = [...ipsOf(before)].filter((ip) => !ipsOf(after).has(ip));
    const isAtLost =
      lost.length > 0 && (!this.#at.has(host.name) || lost.includes(this.#at.get(host.name) ?? ""));
    if (this.#isHere(host) || !isAtLost) return whole;
    const next = this.#choose({ before, after, phase });
    if (next === null) return [{ shell, commands, endsItself: true }];
    this.#move(host, next);
    const removed = commands.findIndex(({ operation }) =>
      deletedBy(operation).some(({ ip }) => lost.includes(formatIPv4(ip))),
    );
    const added = commands.findIndex(
      ({ operation }) => operation?.kind === "address-add" && formatIPv4(operation.address.ip) === next,
    );
    if (added > removed) return [{ shell, commands, endsItself: true }];
    return [
      { shell, commands: commands.slice(0, removed), endsItself: false },
      { shell: this.rootShell(host), commands: commands.slice(removed), endsItself: false },
    ];
  }

  /** A host that has all of its first addresses again is where its name leads. */
  #move({ name }: HostView, next: string): void {
    const now = ipsOf(this.#held.get(name) ?? new Set());
    const isBack = [...ipsOf(this.#first.get(name) ?? new Set())].every((ip) => now.has(ip));
    if (isBack) this.#at.delete(name);
    else this.#at.set(name, next);
  }

  /** An address that the host keeps or gets, a new one first, and those first at which the operator's host is promised to reach it. */
  #choose({ before, after, phase }: Move): string | null {
    const { operator = null } = this.#plan;
    const promised = (phase?.expected ?? []).filter(
      ({ from, after: end }) => from === operator && String(end) === "delivered",
    );
    const [reached, known] = [new Set(promised.map(({ to }) => to)), ipsOf(before)];
    const all = [...ipsOf(after)].sort((a, b) => Number(known.has(a)) - Number(known.has(b)));
    return all.find((ip) => reached.has(ip)) ?? all[0] ?? null;
  }

  /** Begins a script of root, which it reads. */
  rootShell(host: HostView): string {
    return `${this.#isHere(host) ? "" : `${this.#ssh(host)} `}${this.#sudo(host)}sh -e`;
  }

  #ssh({ name, ssh }: HostView, program = "ssh"): string {
    const destination = ssh ?? name;
    const at = this.#at.get(name);
    if (at === undefined) return `${program} ${shellQuote(destination)}`;
    const [, host = destination, port] =
      /^(?:ssh:\/\/)?(?:[^@]*@)?([^:/]+)(?::(\d+))?/.exec(destination) ?? [];
    const alias = port === undefined ? host : `[${host}]:${port}`;
    return `${program} -o HostName=${at} -o ${shellQuote(`HostKeyAlias=${alias}`)} ${shellQuote(destination)}`;
  }

  /** Who logs in is known where the fleet file says it; a name alone has to lead to root. */
  #sudo(host: HostView): string {
    return this.#isHere(host) || !isRoot(host) ? "sudo " : "";
  }

  /** The machine that the page is followed on. */
  #isHere({ name, ssh }: HostView): boolean {
    return ssh === null && name === this.#plan.operator;
  }
}

/** Whether a login is one of root, as far as the fleet file says it. */
export function isRoot({ ssh }: HostView): boolean {
  const user = /^(?:ssh:\/\/)?([^@]+)@/.exec(ssh ?? "")?.[1];
  return user === undefined || user === "root";
}

function addressesAfter(before: ReadonlySet<string>, actions: readonly Action[]): ReadonlySet<string> {
  const after = new Set(before);
  for (const { operation } of actions) {
    if (operation?.kind === "address-add") after.add(cidrOf(operation.address));
    for (const address of deletedBy(operation)) after.delete(cidrOf(address));
  }
  return after;
}

/** An address that is put last is gone for a moment, and is about to be given up: the login leaves it too. */
function deletedBy(operation: Action["operation"]): readonly Pick<Address, "ip" | "length">[] {
  if (operation?.kind === "address-last") return [operation.address];
  return operation?.kind === "address-delete" ? [operation] : [];
}

function cidrOf({ ip, length }: Pick<Address, "ip" | "length">): string {
  return `${formatIPv4(ip)}/${length}`;
}

function ipsOf(addresses: ReadonlySet<string>): ReadonlySet<string> {
  return new Set([...addresses].map((address) => address.slice(0, address.indexOf("/"))));
}
