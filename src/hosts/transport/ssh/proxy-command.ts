import { isIP } from "node:net";
import type { HostId } from "#model/index.js";
import { findWay, type SshWay, type WayFinder } from "./find-way.js";

/** The user's own command that makes the connection to a host. Pointsman cannot give it another address. */
export interface ProxyCommand {
  readonly command: string;
  /** Those that its words lead to, as addresses, DNS names or names in the SSH configuration. Empty for a script, for example. */
  readonly addresses: readonly string[];
}

/** Each costs an `ssh -G` and a DNS query. */
const MOST_NAMES = 16;

/** The proxy command on a path, if any. Only the first host of a path is connected to from here, so only its command runs. */
export function proxyCommandOf(way: SshWay): string | null {
  return (way.before[0] ?? way).settings.proxyCommand;
}

/** Finds the addresses that a proxy command names, also through the jump hosts and proxy commands of the hosts that it names. */
export async function readProxyCommand(
  finder: WayFinder,
  host: HostId,
  command: string,
): Promise<ProxyCommand> {
  const names = new Set(listNames(command));
  const addresses = new Set<string>();
  let left = MOST_NAMES;
  for (const name of names) {
    if (left === 0) break;
    left -= 1;
    const way = await findWay(finder, host, name);
    if ("why" in way) continue;
    for (const { settings } of [...way.before, way])
      for (const address of await finder.lookUp(settings.hostname)) addresses.add(address);
    for (const further of listNames(proxyCommandOf(way) ?? "")) names.add(further);
  }
  return { command, addresses: [...addresses] };
}

/** The arguments that may name a host, without users and ports. `%h` is the host itself, which is followed. */
export function listNames(command: string): readonly string[] {
  return command
    .split(/[\s"'=,]+/)
    .slice(1)
    .map((word) => word.replace(/^(?:ssh:\/\/)?(?:.*@)?/, ""))
    .flatMap((word) => (isIP(word) ? word : (/^\[(.+)\]/.exec(word)?.[1] ?? word.split(":"))))
    .filter((word) => /^\w[\w.:-]*$/.test(word) && !/^\d+$/.test(word));
}
