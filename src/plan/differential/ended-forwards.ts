import { type Statement, valueOfIp } from "#model/filter/index.js";
import { type Firewall, holdsIp, type ServicePort, type Source, viewOf } from "#model/index.js";
import { familyOf, formatIp, type Ip, isPublicIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { indexOwners, keepFilters, stageHosts } from "#plan/planner/index.js";
import { findNewVips, isVirtualIn, type ListenerUse, type Use } from "#plan/uses/index.js";
import { type Harmed, isFreed, type JudgedChange } from "./judge.js";
import { isInternet } from "./negligible.js";
import { mayLeaseAgain } from "./orphaned-routes.js";
import { listOwnChains } from "./own-chains.js";
import type { Forward, PacketLoss } from "./packet-class.js";
import { readRules } from "./rule-terms.js";
import { sendAll } from "./send.js";
import type { ComparedSides } from "./sides.js";

/** Adds to each loss of a router's ports the forwards that the internet loses with them. */
export function markEndedForwards(
  sides: ComparedSides,
  losses: readonly PacketLoss[],
): readonly PacketLoss[] {
  return losses.map((loss) => {
    const { harm, ports, owner: router, from, exchanges } = loss;
    // Without its forward, a packet ends at the router itself.
    const isEnded = harm.kind === "dropped" || (harm.kind === "taken" && harm.host === router);
    if (!isEnded || ports === null || router === undefined || loss.allowedBy !== null) return loss;
    if (from?.kind !== "others" || !isInternet(from, loss)) return loss;
    if (!sides.hosts.some(({ id, before }) => id === router && readRules(before).redirects)) return loss;
    const tried = ports.flatMap(({ sample, ranges }) =>
      sample === undefined ? [] : ranges.map(({ from: number }): ServicePort => ({ ...sample, number })),
    );
    const forwards = tried.flatMap((port) => {
      const [walked] = sendAll(sides.before.world, { ...exchanges.before, port });
      const { destination: target, header } =
        walked?.transfers.find(
          ({ packet }) => packet.source !== exchanges.before.to && packet.destination !== exchanges.before.to,
        )?.packet ?? {};
      const isForwarded = target !== undefined && target !== exchanges.before.source;
      return isForwarded ? { router, port, target, targetPort: header?.destinationPort ?? port.number } : [];
    });
    return forwards.length === 0 ? loss : { ...loss, forwards };
  });
}

/**
 * What an ended forward does to the Service, machine or listener behind it. A snapshot lists no public clients, but a Service with an
 * address of its own is published for them, and a WireGuard peer shows where it has dialled from.
 */
export function judgeForwards(
  change: JudgedChange,
): (use: Extract<Use, { kind: "address" | "listener" }>) => readonly Harmed[] {
  const forwards = change.losses.flatMap((loss) => loss.forwards ?? []);
  return (use) =>
    forwards.flatMap(
      (forward) =>
        (use.kind === "listener" ? judgeListener(change, use, forward) : judgeTarget(change, use, forward)) ??
        [],
    );
}

function judgeTarget(
  { before }: JudgedChange,
  { ip, evidence }: Extract<Use, { kind: "address" }>,
  forward: Forward,
): Harmed | null {
  if (ip !== forward.target) return null;
  const isOfCluster = evidence.purpose === "service" || evidence.purpose === "manifest";
  const isVirtual = isVirtualIn(before, ip);
  const isService = isOfCluster && (isVirtual || evidence.place.startsWith("Service "));
  // A node shares its address with its Services, so the port may be another program's.
  if (!isVirtual && [...before.snapshot.hosts.values()].some((host) => holdsIp(host, ip)))
    return isService ? describe(forward, "may-cut-off", "the Service") : null;
  return isService
    ? describe(forward, "cuts-off", "the Service")
    : describe(forward, "may-cut-off", "the machine");
}

function judgeListener({ before }: JudgedChange, use: ListenerUse, forward: Forward): Harmed | null {
  const { target, targetPort, port } = forward;
  const host = before.snapshot.hosts.get(use.host);
  const isAt = host !== undefined && holdsIp(host, target) && (use.address ?? target) === target;
  if (!isAt || use.port.protocol !== port.protocol || use.port.number !== targetPort) return null;
  const stated = before.configurations.get(use.host)?.tunnels ?? [];
  const isDialled = (host.wireguard ?? []).some(({ name, port: number, peers }) => {
    const { isDialled: hasClients, endpoints = [] } = stated.find(({ link }) => link === name) ?? {};
    const isClient = (ip: Ip): boolean =>
      isPublicIp(ip) && endpoints.every((each) => each.ip !== null && each.ip !== ip);
    return (
      port.protocol === "udp" &&
      number === targetPort &&
      hasClients === true &&
      peers.some(({ endpoint }) => endpoint !== null && endpoint !== "ipv6" && isClient(endpoint.address))
    );
  });
  return isDialled
    ? describe(forward, "cuts-off", `the WireGuard tunnel of \`${use.host}\``)
    : describe(forward, "may-cut-off", `the program on \`${use.host}\` that listens`);
}

/**
 * @accept `forward:HOST:PORT`: A port is no longer forwarded to a Service or a tunnel in use, as in
 * `forward:gw:tcp-80`.
 */
function describe({ router, port, target }: Forward, effect: Harmed["effect"], victim: string): Harmed {
  const what = `${victim} at \`${formatIp(target)}\``;
  return {
    name: `forward:${router}:${port.protocol}-${port.number}`,
    effect,
    what: effect === "cuts-off" ? `${what} from the internet` : what,
    why: `\`${router}\` no longer forwards ${port.protocol}/${port.number} from the internet to ${what}.`,
  };
}

/**
 * One caveat for each address that a host gives up while a router's own rules go on forwarding a port to it. Whoever dials that port is
 * cut off, although no snapshot lists them.
 */
export function findOrphanedForwards(change: JudgedChange): readonly Caveat[] {
  const { before, after, intent, loadRules } = change;
  const had = indexOwners(stageHosts(before.snapshot, []));
  const has = indexOwners(stageHosts(after.snapshot, []));
  const vips = findNewVips(change);
  const gone = [...had].filter(([ip, id]) => !has.has(ip) && !vips.has(ip) && !mayLeaseAgain(change, id, ip));
  if (gone.length === 0) return [];
  const { hosts } = loadRules?.() ?? keepFilters(before.snapshot, after.snapshot);
  return gone.flatMap(([ip, owner]): readonly Caveat[] => {
    const rules = [...hosts.values()].flatMap((host) => {
      const source = isFreed(intent, host.id, ip)
        ? null
        : findForward(viewOf(host, familyOf(ip)).firewall, ip);
      return source === null ? [] : { router: host.id, source };
    });
    const [first] = rules;
    if (first === undefined) return [];
    const name = formatIp(ip);
    const what = `the ports that are forwarded to \`${name}\``;
    const message = `\`${owner}\` gives up \`${name}\`, to which ${fewQuoted(rules.map(({ router }) => router))} goes on forwarding a port. Change that rule in the same change.`;
    const { file: place, line } = first.source;
    const use = { name, effect: "cuts-off" as const, what, place, line, hosts: [] };
    return [{ kind: "loss", message, notCovered: what, uses: [use] }];
  });
}

/** The first rule that forwards to an address. Those of kube-proxy and Docker follow their targets. */
function findForward(firewall: Firewall | undefined, ip: Ip): Source | null {
  const leadsThere = (each: Statement): boolean => {
    if (each.kind !== "translate" || each.side !== "destination") return false;
    const { address } = each;
    return (
      address !== null && address !== "own" && address.kind === "constant" && address.value === valueOfIp(ip)
    );
  };
  for (const { rules, sourceOf } of firewall === undefined ? [] : listOwnChains(firewall).chains) {
    const at = rules.findIndex(({ statements }) => statements.some(leadsThere));
    if (at !== -1) return sourceOf(at);
  }
  return null;
}
