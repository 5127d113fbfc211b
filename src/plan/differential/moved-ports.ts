import { type FilterRange, PROTOCOL, type Statement, valueOfIp } from "#model/filter/index.js";
import {
  fixedAddresses,
  type Host,
  type HostId,
  holdsIp,
  type Snapshot,
  type StatedTunnel,
} from "#model/index.js";
import { familyOf, formatIp, type Ip } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { buildWorldIn, keepFilters } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { JudgedChange } from "./judge.js";
import { explainEnd, listOutcomes } from "./send.js";

/** A tunnel that stops listening on a port. */
interface MovedPort {
  readonly host: Host;
  readonly tunnel: StatedTunnel;
  readonly old: number;
}

/** A host that sends to an address of the tunnel's host, for itself or for others. */
interface Caller {
  readonly host: HostId;
  readonly to: Ip;
  readonly by: "forward" | "endpoint";
}

/**
 * One caveat for each WireGuard port that moves or goes while something still leads to it: a port forward, a peer's `Endpoint`, a
 * connected peer, or a firewall that admits only that port. Simulated packets do not show it, because they arrive at a closed port too.
 *
 * @accept `moved-port:HOST:udp-PORT`: A WireGuard port changes that a port forward or a peer still uses.
 */
export function findMovedPorts(change: JudgedChange): readonly Caveat[] {
  const { before, after, loadRules } = change;
  return listMovedPorts(before, after).flatMap((moved) => {
    const { host, tunnel, old } = moved;
    const target = loadRules?.() ?? keepFilters(before.snapshot, after.snapshot);
    const [stale = [], updated = []] = [old, tunnel.port].map((port) =>
      typeof port === "number" ? listCallers(host, port, target, after) : [],
    );
    const moves = updated.filter((each) => !stale.some((other) => isSame(other, each)));
    // A redirect on the server itself serves all who dial it.
    if (moves.some((each) => each.host === host.id)) return [];
    const cause =
      findLeftBehind(stale, updated) ??
      findBlocked(moved, updated, target) ??
      findClient(moved, moves, before);
    if (cause === null && (moves.length > 0 || !tunnel.isDialled)) return [];
    const what = `the peers of \`${tunnel.link}\` on \`${host.id}\``;
    const effect = cause === null ? "may-cut-off" : "cuts-off";
    const name = `moved-port:${host.id}:udp-${old}`;
    return {
      kind: "loss",
      message: `\`${tunnel.link}\` on \`${host.id}\` no longer listens on udp/${old}, but ${cause ?? "its peers may still dial that port"}.`,
      notCovered: what,
      uses: [{ name, effect, what, place: `udp port ${old}`, hosts: [host.id] }],
    };
  });
}

/** A file that only the start has may just be left out of a copy. */
function listMovedPorts(before: Network, after: Network): readonly MovedPort[] {
  return [...after.configurations].flatMap(([id, { tunnels = [] }]) =>
    tunnels.flatMap((tunnel) => {
      const running = before.snapshot.hosts.get(id)?.wireguard?.find(({ name }) => name === tunnel.link);
      const stated = before.configurations.get(id)?.tunnels?.find(({ link }) => link === tunnel.link);
      // Without `ListenPort`, the running port is the kernel's choice, and no change.
      const old = stated?.port ?? (tunnel.port === "any" ? undefined : running?.port);
      const host = after.snapshot.hosts.get(id);
      const isKept = tunnel.port === "unknown" || tunnels.some(({ port }) => port === old);
      return host === undefined || typeof old !== "number" || isKept ? [] : { host, tunnel, old };
    }),
  );
}

/** Who leads to a port of a host after the change. */
function listCallers(server: Host, port: number, target: Snapshot, after: Network): readonly Caller[] {
  const addresses = fixedAddresses(server).flatMap(({ ip, scope }) => (scope === "global" ? ip : []));
  return [...target.hosts.values()].flatMap((host) => {
    const forwarded = listNatRules(host).flatMap((rule) => {
      const to = addresses.find((ip) => forwardsTo(rule, host === target.hosts.get(server.id), ip, port));
      return to === undefined ? [] : ({ host: host.id, to, by: "forward" } as const);
    });
    const dialled = (after.configurations.get(host.id)?.tunnels ?? [])
      .flatMap(({ endpoints }) => endpoints.filter((each) => each.port === port))
      .flatMap(({ ip, name }) => {
        const to = ip ?? (name.split(".")[0] === server.id ? addresses[0] : undefined);
        return to !== undefined && holdsIp(server, to)
          ? ({ host: host.id, to, by: "endpoint" } as const)
          : [];
      });
    return [...forwarded, ...dialled];
  });
}

function listNatRules({ firewall }: Host): readonly (readonly Statement[])[] {
  return (firewall?.tables ?? [])
    .filter(({ bases }) => bases.some(({ type }) => type === "nat"))
    .flatMap((table) => table.chainNames().flatMap((name) => table.chain(name)?.rules ?? []))
    .map(({ statements }) => statements);
}

/** A rule without a port of its own keeps that of the packet. One that takes all ports leads to the old and the new port alike. */
function forwardsTo(rule: readonly Statement[], isOnServer: boolean, ip: Ip, port: number): boolean {
  const allows = (field: string, value: number): boolean =>
    rule.every((each) => {
      if (each.kind !== "test" || each.test.kind !== "in") return true;
      const { key, elements, isNegated } = each.test;
      if (key.kind !== "field" || key.field !== field) return true;
      return elements.some(({ key: [one] }) => one && "from" in one && isWithin(one, value)) !== isNegated;
    });
  return rule.some((each) => {
    if (each.kind !== "translate" || each.side !== "destination") return false;
    const { address, ports } = each;
    const isToServer =
      address === null || address === "own"
        ? isOnServer
        : address.kind === "constant" && address.value === valueOfIp(ip);
    const isToPort = ports === null ? allows("destination-port", port) : isWithin(ports, port);
    return isToServer && isToPort && allows("protocol", PROTOCOL.udp);
  });
}

function isWithin({ from, to }: FilterRange, value: number): boolean {
  return from <= value && value <= to;
}

function isSame(one: Caller, other: Caller): boolean {
  return one.host === other.host && one.by === other.by;
}

/** A router that forwards to the new port too has been updated. */
function findLeftBehind(stale: readonly Caller[], updated: readonly Caller[]): string | null {
  const left = stale.find((each) => !updated.some((other) => isSame(other, each)));
  if (left === undefined) return null;
  return left.by === "forward"
    ? `\`${left.host}\` still forwards to that port. Change its rule in the same change`
    : `an \`Endpoint\` on \`${left.host}\` still names that port. Change it in the same change`;
}

function findBlocked(
  { host, tunnel, old }: MovedPort,
  updated: readonly Caller[],
  target: Snapshot,
): string | null {
  const { port } = tunnel;
  if (typeof port !== "number") return null;
  const drops = updated.flatMap(({ host: caller, to }) => {
    const world = buildWorldIn({ ...target, bondPorts: undefined }, familyOf(to));
    const sender = world.indexOf.get(caller);
    if (sender === undefined || caller === host.id) return [];
    const exchangeAt = (number: number) => ({ host: sender, to, port: { protocol: "udp", number } }) as const;
    const isDropped = (number: number): boolean =>
      listOutcomes(world, exchangeAt(number))?.every(({ walk }) => walk.isDroppedByRule) === true;
    return isDropped(port) && !isDropped(old) ? explainEnd(world, exchangeAt(port)) : [];
  });
  return drops.length === 0 ? null : `the firewall admits only that port: ${drops[0]}`;
}

/** A peer that the tunnel does not dial has dialled the old port. Behind an updated forward, it may dial the same port as before. */
function findClient({ host, tunnel }: MovedPort, updated: readonly Caller[], before: Network): string | null {
  if (!tunnel.isDialled || updated.some(({ by }) => by === "forward")) return null;
  if (tunnel.endpoints.some(({ ip }) => ip === null)) return null;
  const { hosts } = before.snapshot;
  const isUpdated = (ip: Ip): boolean =>
    tunnel.endpoints.some((each) => each.ip === ip) ||
    updated.some((caller) => [hosts.get(caller.host)].some((each) => each && holdsIp(each, ip)));
  const client = (hosts.get(host.id)?.wireguard ?? [])
    .flatMap(({ name, peers }) => (name === tunnel.link ? peers : []))
    .flatMap(({ endpoint }) => (endpoint === null || endpoint === "ipv6" ? [] : endpoint.address))
    .find((ip) => !isUpdated(ip));
  return client === undefined ? null : `the peer at \`${formatIp(client)}\` has dialled that port`;
}
