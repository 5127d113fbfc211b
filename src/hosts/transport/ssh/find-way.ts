import { type HostId, hostId, type Unreachable } from "#model/index.js";
import { askSettings } from "./ask-settings.js";
import { say } from "./messages.js";
import { jumpDestination, type SshSettings } from "./settings.js";
import type { SshHop } from "./ssh-words.js";

/** How a host is reached from now on, even if names later resolve differently. */
export interface SshWay {
  /** Its jump hosts. The first one's address is fixed. */
  readonly before: readonly SshJump[];
  readonly destination: string;
  readonly settings: SshSettings;
  /** Its addresses, best first. A null entry lets OpenSSH, or the last jump host, resolve the name. */
  readonly addresses: readonly (string | null)[];
}

/** A jump host. */
export interface SshJump extends SshHop {
  /** Its other addresses before or after a change. They are tried too, with the key of its name. */
  readonly others: readonly string[];
}

/** A host that gains or loses an address in a change. */
interface MovingHost {
  /** Its name, and its `ssh` destination. */
  readonly names: readonly string[];
  /** All that it has before, during and after the change. */
  readonly addresses: readonly string[];
}

/** The inputs for finding the path to a host. */
export interface WayFinder {
  /** The `ssh` argv, including the configuration file. */
  readonly words: readonly string[];
  /** Resolves a name; empty if it has no addresses. */
  readonly lookUp: (name: string) => Promise<readonly string[]>;
  /** Missing: none. */
  readonly moving?: readonly MovingHost[];
}

/** More hops than this indicate a loop in the configuration. */
const MOST_HOPS = 8;

/** Reads the path to a destination from the user's configuration, once, and resolves its names. */
export async function findWay(
  finder: WayFinder,
  host: HostId,
  destination: string,
): Promise<SshWay | Unreachable> {
  const settings = await askSettings(host, finder.words, destination);
  if ("why" in settings) return settings;
  const hops = await findHops(finder, host, settings);
  if ("why" in hops) return hops;
  const before = await Promise.all(
    hops.map(async (hop) => ({ ...hop, others: await findOthers(finder, hop) })),
  );
  const isFoundElsewhere = before.length > 0 || settings.proxyCommand !== null;
  const found = isFoundElsewhere ? [] : await finder.lookUp(settings.hostname);
  return { before, destination, settings, addresses: found.length > 0 ? found : [null] };
}

/** A host's jump hosts, preceded by those of the first jump host, which is the only one connected to from here. */
async function findHops(
  finder: WayFinder,
  host: HostId,
  settings: SshSettings,
): Promise<readonly SshHop[] | Unreachable> {
  const hops: SshHop[] = [];
  let jumps = settings.jumps;
  while (jumps.length > 0) {
    const found: SshHop[] = [];
    for (const jump of jumps) {
      const destination = jumpDestination(jump);
      const asked = await askSettings(host, finder.words, destination);
      if ("why" in asked) return asked;
      found.push({ destination, settings: asked, address: null });
    }
    hops.unshift(...found);
    if (hops.length > MOST_HOPS) return say.tooManyJumps(host, MOST_HOPS);
    jumps = found[0]?.settings.jumps ?? [];
  }
  return pinFirst(finder, hops);
}

async function pinFirst(finder: WayFinder, hops: readonly SshHop[]): Promise<readonly SshHop[]> {
  const [first, ...rest] = hops;
  if (first === undefined || first.settings.proxyCommand !== null) return hops;
  const [address = null] = await finder.lookUp(first.settings.hostname);
  return [{ ...first, address }, ...rest];
}

/** A jump host is known by its address, whether the configuration has the old or the new one. A name counts only if it does not resolve here. */
async function findOthers({ moving = [], lookUp }: WayFinder, hop: SshHop): Promise<readonly string[]> {
  if (moving.length === 0) return [];
  const found = hop.address === null ? await lookUp(hop.settings.hostname) : [hop.address];
  const own = [hop.settings.hostname, hostPartOf(hop.destination)];
  const same = moving.filter(({ names, addresses }) =>
    found.length > 0
      ? addresses.some((address) => found.includes(address))
      : names.some((name) => own.includes(hostPartOf(name))),
  );
  const dialled = hop.address ?? hop.settings.hostname;
  return [...new Set(same.flatMap(({ addresses }) => addresses))].filter((address) => address !== dialled);
}

/** A destination without its user and port. */
function hostPartOf(destination: string): string {
  const name = destination.replace(/^(?:ssh:\/\/)?(?:.*@)?/, "");
  return destination.startsWith("ssh://") ? name.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1") : name;
}

/** The jump hosts on the way to a destination, each with its name in the user's configuration and the `HostName` of that. Resolves no name. */
export async function askJumpHosts(
  destination: string,
  configFile: string | null,
): Promise<readonly { readonly name: string; readonly hostname: string }[]> {
  const words = ["ssh", ...(configFile === null ? [] : ["-F", configFile])];
  const way = await findWay({ words, lookUp: async () => [] }, hostId(destination), destination);
  if ("why" in way) return [];
  return way.before.map((hop) => ({ name: hostPartOf(hop.destination), hostname: hop.settings.hostname }));
}
