import { lookup } from "node:dns/promises";
import { availableParallelism } from "node:os";
import pLimit from "p-limit";
import { type CommandWords, cached, type HostId, type Result, type Unreachable } from "#model/index.js";
import { singleQuote } from "#model/text/index.js";
import type { HostConnection } from "../connection.js";
import { openReach } from "../open-reach.js";
import type { Opened, Reach } from "../reach.js";
import { ArpPins } from "./arp-pins.js";
import { type DetourOptions, type DetourPorts, Detours } from "./detours.js";
import { findWay, type SshWay, type WayFinder } from "./find-way.js";
import { listRoutes } from "./jump-routes.js";
import { findKnownKeys } from "./known-keys.js";
import type { LoginMemory } from "./log-in.js";
import { say } from "./messages.js";
import { type OpenedAt, openAnywhere } from "./open-anywhere.js";
import { type ProxyCommand, proxyCommandOf, readProxyCommand } from "./proxy-command.js";
import { type SshHop, type SshOptions, sshCommandWords } from "./ssh-words.js";

/** The limit on concurrent logins through one jump host. sshd starts dropping at the tenth pending login (sshd_config(5), MaxStartups). */
const AT_ONCE_THROUGH = 8;

/**
 * A jump host. Logins go one at a time until one succeeds, and queued logins receive the first one's error, because sshd counts
 * failures and blocks clients with too many (sshd_config(5), PerSourcePenalties).
 */
class Door {
  readonly #first = pLimit(1);
  readonly #others = pLimit(AT_ONCE_THROUGH);
  #isOpen = false;
  /** How many logins were refused. */
  #refusals = 0;
  #refusal: ((host: HostId) => Unreachable) | null = null;

  /** Lets a login through when it is its turn. */
  async pass(host: HostId, login: () => Promise<OpenedAt>): Promise<OpenedAt> {
    const seen = this.#refusals;
    const tried = await this.#first(async (): Promise<OpenedAt | null> => {
      if (this.#isOpen) return null;
      const refusal = this.#refusals === seen ? null : this.#refusal;
      return refusal === null ? this.#tryFirst(login) : { opened: { ok: false, error: refusal(host) } };
    });
    return tried ?? this.#others(login);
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
  /** The `ssh` destination of a host, such as `root@nl-k8s-01.lan`; null if the fleet has none. */
  readonly destinationOf: (host: HostId) => string | null;
  /** Its destination before a renumbering. That one is used while `known_hosts` has a key only for it. */
  readonly formerOf?: (host: HostId) => string | null;
  /** A configuration file instead of the user's own (`ssh -F`). */
  readonly configFile?: string | null;
  /** Accepts and stores the key of an unknown host (`accept-new`). A changed key is still refused. */
  readonly acceptsNewHostKeys?: boolean;
  /** A host's addresses before or after a change. They are tried if the address at which it was found does not respond. */
  readonly addressesOf?: (host: HostId) => readonly string[];
  /** The hosts that gain or lose an address. A jump host that is one of them is tried at its `addressesOf` too. */
  readonly movingHosts?: readonly HostId[];
  /** Missing: a host that does not answer is not looked for elsewhere. */
  readonly detours?: DetourOptions | undefined;
  /** Arguments placed before `ssh`, for example to enter a network namespace. */
  readonly prefix?: readonly string[];
  /** Resolves a name. Defaults to this machine's resolver. */
  readonly lookUp?: (name: string) => Promise<readonly string[]>;
  /** The connect timeout for one address. Defaults to 5 s. */
  readonly connectSeconds?: number;
  /** A host that is silent for three times this long is considered gone, and its commands are `lost`. Defaults to 3 s. */
  readonly aliveSeconds?: number;
}

/** A transport that can also stream data, such as archives, to a host outside a session. */
export interface SshReach extends Reach {
  /** The local argv that runs a command on a host, at the address of its last session; an error message if there is no path. */
  readonly wordsOn: (host: HostId, command: CommandWords) => Promise<Result<CommandWords, string>>;
  /** The user's own proxy command on the way to a host; null if there is none. */
  readonly proxyOf: (host: HostId) => Promise<ProxyCommand | null>;
  /** Whether this transport has pinned a host's ARP entry for an address. `close` removes such entries. */
  readonly hasPinned: ArpPins["has"];
}

/**
 * A name may come from a third party's fleet file, and a configuration may pass it to a shell (`ProxyCommand`, `Match exec`). This
 * rejects the characters that OpenSSH refuses since 9.6, and a leading dash, which would be an option.
 */
const DESTINATION = /^(?!-)(?!.*@-)[^\s\p{Cc}'"`$\\;&<>|(){}]+$/u;

/** A login keeps a local CPU busy for much of its duration. */
const AT_ONCE = 8 * availableParallelism();

/**
 * Reaches hosts through the system's OpenSSH with the user's configuration, keys and agent. Each host is resolved once, on first open;
 * later connections use that address and `addressesOf`. Never prompts the operator.
 */
export function openSshReach(options: SshReachOptions): SshReach {
  const { wordsOn, proxyOf, ...logins } = prepareLogins(options);
  const pins: ArpPins = new ArpPins({ open: (...asked) => reach.open(...asked) });
  const detours = options.detours && new Detours(options.detours, { ...logins, pins });
  const reach = openReach(
    (host, purpose, use) => detours?.connect(host, purpose) ?? logins.open(host, use === "booting"),
  );
  return {
    open: reach.open,
    close: async () => {
      await pins.removeAll();
      await reach.close();
    },
    wordsOn,
    proxyOf,
    hasPinned: (host, address) => pins.has(host, address),
  };
}

interface Logins extends Omit<DetourPorts, "pins">, Pick<SshReach, "wordsOn" | "proxyOf"> {
  readonly open: (host: HostId, isBooting?: boolean) => Promise<Opened<HostConnection>>;
}

function prepareLogins(options: SshReachOptions): Logins {
  const ssh = sshOptionsOf(options);
  const prefix = options.prefix ?? [];
  const finder = finderOf(options);
  const proxies = new Map<string, Promise<ProxyCommand>>();
  const ways = new Map<HostId, SshWay>();
  const questions = pLimit(AT_ONCE);
  const logins = pLimit(AT_ONCE);
  const doors = new Map<string, Door>();
  const memory: LoginMemory = { withoutPort: new Set(), lastMs: new Map(), jumps: new Map() };

  const wayTo = async (host: HostId): Promise<SshWay | Unreachable> => {
    const known = ways.get(host);
    if (known !== undefined) return known;
    const destination = options.destinationOf(host);
    if (destination === null) return say.noDestination(host);
    if (!DESTINATION.test(destination)) return say.noDestinationWord(host, destination);
    // Queued separately from logins, which would otherwise wait for these short queries.
    return questions(async () => findWay(finder, host, await trusted(options, host, destination)));
  };

  const open = async (host: HostId, isBooting = false): Promise<Opened<HostConnection>> => {
    const way = await wayTo(host);
    if ("why" in way) return { ok: false, error: way };
    const others = (options.addressesOf?.(host) ?? []).filter(
      (address) => DESTINATION.test(address) && !way.addresses.includes(address),
    );
    const all = { ...way, addresses: [...way.addresses, ...others] };
    const login = (): Promise<OpenedAt> =>
      logins(() => openAnywhere({ way: all, ssh, prefix, host, memory, isBooting }));
    const { opened, address } = await (doorOf(doors, way)?.pass(host, login) ?? login());
    const isPinned = address !== undefined;
    if (isPinned) ways.set(host, { ...all, addresses: putFirst(address, all.addresses) });
    return opened;
  };

  const wordsOn: SshReach["wordsOn"] = async (host, command) => {
    const way = await wayTo(host);
    if ("why" in way) return { ok: false, error: way.why };
    const said = command.map((word) => singleQuote(word)).join(" ");
    // The proxy's command is written for a POSIX shell.
    return {
      ok: true,
      value: ["env", "SHELL=/bin/sh", ...prefix, ...sshCommandWords(hopsOf(way, memory), ssh, said)],
    };
  };

  const openVia: DetourPorts["openVia"] = async (host, { via, addresses }) => {
    const [own, jump] = [await wayTo(host), ways.get(via)];
    if ("why" in own || jump === undefined) return null;
    const way = { ...own, before: hopsOf(jump, memory).map((hop) => ({ ...hop, others: [] })), addresses };
    // Another machine may answer on a detour, so only a known key will do.
    const strict = { ...ssh, acceptsNewHostKeys: false };
    const { opened } = await logins(() => openAnywhere({ way, ssh: strict, prefix, host, memory }));
    return opened.ok ? opened.value : null;
  };

  const proxyOf: SshReach["proxyOf"] = async (host) => {
    const way = await wayTo(host);
    const command = "why" in way ? null : proxyCommandOf(way);
    return command === null ? null : cached(proxies, command, () => readProxyCommand(finder, host, command));
  };

  return { open, openVia, wordsOn, proxyOf };
}

function finderOf(options: SshReachOptions): WayFinder {
  const { prefix = [], configFile = null, movingHosts = [], lookUp = lookUpHere } = options;
  const moving = movingHosts.map((host) => ({
    names: [host, options.destinationOf(host) ?? host],
    addresses: (options.addressesOf?.(host) ?? []).filter((address) => DESTINATION.test(address)),
  }));
  return { words: [...prefix, "ssh", ...(configFile === null ? [] : ["-F", configFile])], lookUp, moving };
}

function doorOf(doors: Map<string, Door>, { before, settings }: SshWay): Door | null {
  const [first] = before;
  if (first === undefined && settings.proxyCommand === null) return null;
  // A user's own proxy command may route all hosts through the same server.
  const name = first?.settings.hostname ?? "";
  return cached(doors, name, () => new Door());
}

function hopsOf(
  { before, destination, settings, addresses }: SshWay,
  { jumps }: LoginMemory,
): readonly SshHop[] {
  const [route = []] = listRoutes(before, jumps);
  return [...route, { destination, settings, address: addresses[0] ?? null }];
}

function sshOptionsOf(options: SshReachOptions): SshOptions {
  return {
    configFile: options.configFile ?? null,
    acceptsNewHostKeys: options.acceptsNewHostKeys ?? false,
    connectSeconds: options.connectSeconds ?? 5,
    aliveSeconds: options.aliveSeconds ?? 3,
  };
}

async function trusted(options: SshReachOptions, host: HostId, destination: string): Promise<string> {
  const { formerOf, addressesOf, configFile = null } = options;
  const former = formerOf?.(host) ?? destination;
  if (former === destination || !DESTINATION.test(former)) return destination;
  const [now, old] = await Promise.all([destination, former].map((each) => findKnownKeys(each, configFile)));
  const isUnknown = now?.keys.length === 0 && addressesOf?.(host).includes(now.hostname) === true;
  return isUnknown && (old?.keys.length ?? 0) > 0 ? former : destination;
}

function putFirst(first: string | null, addresses: readonly (string | null)[]): readonly (string | null)[] {
  return [first, ...addresses.filter((address) => address !== first)];
}

async function lookUpHere(name: string): Promise<readonly string[]> {
  const found = await lookup(name, { all: true }).catch(() => []);
  return found.map(({ address }) => address);
}
