import { lookup } from "node:dns/promises";
import { availableParallelism } from "node:os";
import { type CommandWords, cached, type HostId, type Result, type Unreachable } from "#model/index.js";
import { singleQuote } from "#model/text/index.js";
import type { HostConnection } from "../connection.js";
import { openReach } from "../open-reach.js";
import type { Opened, Reach } from "../reach.js";
import { findWay, type SshWay } from "./find-way.js";
import type { LoginMemory } from "./log-in.js";
import { say } from "./messages.js";
import { type OpenedAt, openAnywhere } from "./open-anywhere.js";
import { type SshOptions, sshCommandWords } from "./ssh-words.js";
import { Turnstile } from "./turnstile.js";

/** An sshd drops logins from its tenth on while they wait (sshd_config(5), MaxStartups): so many at once go through one host on the way. */
const AT_ONCE_THROUGH = 8;

/**
 * A host on the way to others. Until it has let a login through they go one by one, and who waits meanwhile is told what kept the first one out:
 * an sshd counts each failure, and shuts out who has too many (sshd_config(5), PerSourcePenalties).
 */
class Door {
  readonly #first = new Turnstile(1);
  readonly #others = new Turnstile(AT_ONCE_THROUGH);
  #isOpen = false;
  /** How many logins were kept out. */
  #refusals = 0;
  #refusal: ((host: HostId) => Unreachable) | null = null;

  /** Lets a login through when it is its turn. */
  async pass(host: HostId, login: () => Promise<OpenedAt>): Promise<OpenedAt> {
    const seen = this.#refusals;
    const tried = await this.#first.pass(async (): Promise<OpenedAt | null> => {
      if (this.#isOpen) return null;
      const refusal = this.#refusals === seen ? null : this.#refusal;
      return refusal === null ? this.#tryFirst(login) : { opened: { ok: false, error: refusal(host) } };
    });
    return tried ?? this.#others.pass(login);
  }

  async #tryFirst(login: () => Promise<OpenedAt>): Promise<OpenedAt> {
    const result = await login();
    this.#refusal = result.keptOut ?? null;
    if (this.#refusal === null) this.#isOpen = true;
    else this.#refusals += 1;
    return result;
  }
}

/** How hosts are reached over SSH. */
export interface SshReachOptions {
  /** What `ssh` is given to reach a host, such as `root@nl-k8s-01.lan`; null where the fleet says nothing. */
  readonly destinationOf: (host: HostId) => string | null;
  /** A configuration file instead of the user's own (`ssh -F`). */
  readonly configFile?: string | null;
  /** A key of a host that nobody knows yet is taken and kept (`accept-new`); one that has changed is refused all the same. */
  readonly acceptsNewHostKeys?: boolean;
  /** Other addresses of a host, which it has before or after a change: tried when the one that it was found at does not answer. */
  readonly addressesOf?: (host: HostId) => readonly string[];
  /** Words before `ssh`, such as those that enter a network namespace. */
  readonly prefix?: readonly string[];
  /** The addresses of a name; missing: as this machine resolves it. */
  readonly lookUp?: (name: string) => Promise<readonly string[]>;
  /** How long one address may take to answer; missing: 5 s. */
  readonly connectSeconds?: number;
  /** A host that says nothing for three times as long is gone, and its commands are `lost`; missing: 3 s. */
  readonly aliveSeconds?: number;
}

/** A reach that also leads streams to a host which are no text of a session, such as archives. */
export interface SshReach extends Reach {
  /** The words of this machine that run a command on a host, at the address of its last session; an error in words where there is no way. */
  readonly wordsOn: (host: HostId, command: CommandWords) => Promise<Result<CommandWords, string>>;
}

/**
 * A name may come from a fleet file that somebody else wrote, and a configuration may hand it to a shell (`ProxyCommand`, `Match exec`): these are
 * the signs that OpenSSH refuses since 9.6, and a dash at the beginning would be an option.
 */
const DESTINATION = /^(?!-)(?!.*@-)[^\s\p{Cc}'"`$\\;&<>|(){}]+$/u;

/** A login keeps a processor of this machine busy for a good part of the time that it takes. */
const AT_ONCE = 8 * availableParallelism();

/**
 * Reaches hosts by the system's OpenSSH with the user's own configuration, keys and agent. Each host's address is looked up once, at its first
 * opening; later ones go to the same, and to `addressesOf`. Nothing is asked of a person.
 */
export function openSshReach(options: SshReachOptions): SshReach {
  const ssh: SshOptions = {
    configFile: options.configFile ?? null,
    acceptsNewHostKeys: options.acceptsNewHostKeys ?? false,
    connectSeconds: options.connectSeconds ?? 5,
    aliveSeconds: options.aliveSeconds ?? 3,
  };
  const prefix = options.prefix ?? [];
  const words = [...prefix, "ssh", ...(ssh.configFile === null ? [] : ["-F", ssh.configFile])];
  const lookUp = options.lookUp ?? lookUpHere;
  const ways = new Map<HostId, SshWay>();
  const questions = new Turnstile(AT_ONCE);
  const logins = new Turnstile(AT_ONCE);
  const doors = new Map<string, Door>();
  const memory: LoginMemory = { withoutPort: new Set(), lastMs: new Map() };

  const wayTo = async (host: HostId): Promise<SshWay | Unreachable> => {
    const known = ways.get(host);
    if (known !== undefined) return known;
    const destination = options.destinationOf(host);
    if (destination === null) return say.noDestination(host);
    if (!DESTINATION.test(destination)) return say.noDestinationWord(host, destination);
    // Beside the logins, or these would wait for questions that are short.
    return questions.pass(() => findWay({ words, lookUp }, host, destination));
  };

  const doorOf = ({ before, settings }: SshWay): Door | null => {
    const [first] = before;
    if (first === undefined && !settings.hasProxyCommand) return null;
    // Whoever a command of the user's own leads through may be the same for all.
    const name = first?.settings.hostname ?? "";
    return cached(doors, name, () => new Door());
  };

  const open = async (host: HostId): Promise<Opened<HostConnection>> => {
    const way = await wayTo(host);
    if ("why" in way) return { ok: false, error: way };
    const others = (options.addressesOf?.(host) ?? []).filter(
      (address) => DESTINATION.test(address) && !way.addresses.includes(address),
    );
    const all = { ...way, addresses: [...way.addresses, ...others] };
    const login = (): Promise<OpenedAt> =>
      logins.pass(() => openAnywhere({ way: all, ssh, prefix, host, memory }));
    const { opened, address } = await (doorOf(way)?.pass(host, login) ?? login());
    const isPinned = address !== undefined;
    if (isPinned) ways.set(host, { ...all, addresses: putFirst(address, all.addresses) });
    return opened;
  };

  const wordsOn: SshReach["wordsOn"] = async (host, command) => {
    const way = await wayTo(host);
    if ("why" in way) return { ok: false, error: way.why };
    const { before, destination, settings, addresses } = way;
    const hops = [...before, { destination, settings, address: addresses[0] ?? null }];
    const said = command.map((word) => singleQuote(word)).join(" ");
    // The proxy's command is written for a POSIX shell.
    return { ok: true, value: ["env", "SHELL=/bin/sh", ...prefix, ...sshCommandWords(hops, ssh, said)] };
  };

  return { ...openReach(open), wordsOn };
}

function putFirst(first: string | null, addresses: readonly (string | null)[]): readonly (string | null)[] {
  return [first, ...addresses.filter((address) => address !== first)];
}

async function lookUpHere(name: string): Promise<readonly string[]> {
  const found = await lookup(name, { all: true }).catch(() => []);
  return found.map(({ address }) => address);
}
