import { lookup } from "node:dns/promises";
import { networkInterfaces } from "node:os";
import { type CollectReach, openLabNamed, reachFromHere } from "#hosts/collect/index.js";
import { destinationLike, type SshDestination } from "#hosts/discover/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { askHostName, openSshReach, type Reach } from "#hosts/transport/index.js";
import { type Failure, type HostId, hostId, type Result } from "#model/index.js";
import { formatIp, type Ip, isIPv6, isLinkLocalIp } from "#model/ip/index.js";

/** Connections to hosts that are not yet in a fleet file. Each destination keeps a single session until `close`. */
export interface InitLogins {
  /** Takes the id that `enter` returned. */
  readonly sessionOf: SessionOf;
  /** Registers a destination and returns its id. */
  readonly enter: (destination: SshDestination) => HostId;
  /**
   * The destinations for a host that other hosts reported, best first: its name if that resolves to one of these addresses, otherwise
   * its address.
   */
  readonly waysTo: (
    names: readonly string[],
    addresses: readonly Ip[],
    like: SshDestination,
  ) => Promise<readonly SshDestination[]>;
  /** The destination to write in the fleet file; null in a lab and for this machine, which need none. */
  readonly sshOf: (destination: SshDestination) => string | null;
  /** Whether an address belongs to this machine. */
  readonly isHere: (ip: Ip) => boolean;
  readonly close: () => Promise<void>;
}

/** Sets up the transport without contacting any host. */
export function openLogins(reach: CollectReach): Result<InitLogins, Failure> {
  if (reach.kind === "lab") {
    const opened = openLabNamed(reach.name);
    return opened.ok ? { ok: true, value: labLogins(opened.value) } : opened;
  }
  return { ok: true, value: sshLogins(reach) };
}

function labLogins(reach: Reach): InitLogins {
  return {
    sessionOf: (host) => reach.open(host, "probe"),
    enter: ({ host }) => hostId(host),
    // Lab hosts can be reached only by name, not by address.
    waysTo: async (names, _, like) => names.map((name) => destinationLike(like, name)),
    sshOf: () => null,
    isHere: () => false,
    close: reach.close,
  };
}

/** This machine, if it accepts no login. It needs no ssh. */
export const HERE: SshDestination = { ssh: "", user: "", host: "this machine", port: "" };

function sshLogins({ configFile, acceptsNewHostKeys }: Extract<CollectReach, { kind: "ssh" }>): InitLogins {
  const destinations = new Map<HostId, string>();
  const ssh = openSshReach({
    destinationOf: (host) => destinations.get(host) ?? null,
    configFile,
    acceptsNewHostKeys,
  });
  const hereId = hostId(HERE.host);
  const all = reachFromHere(ssh, hereId);
  const own = new Set(
    Object.values(networkInterfaces()).flatMap((list) => list?.map(({ address }) => address)),
  );
  const isHere = (ip: Ip): boolean => own.has(formatIp(ip)) && !(isIPv6(ip) && isLinkLocalIp(ip));
  return {
    sessionOf: (host) => all.open(host, "probe"),
    isHere,
    enter: (destination) => {
      if (destination === HERE) return hereId;
      // The id is used temporarily as a directory name, and appears in messages.
      const id = hostId(destination.ssh.replace(/^ssh:\/\//, ""));
      destinations.set(id, destination.ssh);
      return id;
    },
    waysTo: async (names, addresses, like) => {
      const texts = addresses.map(formatIp);
      const leading: string[] = [];
      for (const name of names) if (await leadsTo(name, texts, configFile)) leading.push(name);
      const ways = [...leading.slice(0, 1), ...texts.slice(0, 1)].map((host) => destinationLike(like, host));
      return addresses.some(isHere) ? [...ways, HERE] : ways;
    },
    sshOf: ({ ssh: text }) => (text === "" ? null : text),
    close: all.close,
  };
}

/** Whether ssh would resolve that name to one of these addresses, through its configuration or the name service. */
async function leadsTo(
  name: string,
  addresses: readonly string[],
  configFile: string | null,
): Promise<boolean> {
  if (!/^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(name)) return false;
  const target = await askHostName(name, configFile);
  if (target === null) return false;
  if (addresses.includes(target)) return true;
  const found = await lookup(target, { all: true }).catch(() => []);
  return found.some(({ address }) => addresses.includes(address));
}
