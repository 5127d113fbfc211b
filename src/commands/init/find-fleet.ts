import type { EndedRun } from "#hosts/collect/index.js";
import {
  addressesToAsk,
  type FoundFleet,
  findStrangers,
  inBothFamilies,
  isAddress,
  isNode,
  isSameMachine,
  type NoLogin,
  type SilentHost,
  type SshDestination,
  type Stranger,
  withDeviceRoutes,
  zonedGateways,
} from "#hosts/discover/index.js";
import { askPings, inParallel, measureCells, SMALL_PING } from "#hosts/probe/index.js";
import type { NoSession } from "#model/index.js";
import { formatIp, isIPv6, isLinkLocalIp } from "#model/ip/index.js";
import { findCrossings } from "./find-crossings.js";
import type { InitLogins } from "./logins.js";
import { askMachine, inspect, type Machine, withPins, withTraffic } from "./machine.js";
import { say } from "./messages.js";
import { type NamedFleet, type NamingRequest, nameAll } from "./name-hosts.js";

/** The input of a search. */
export interface SearchRequest extends NamingRequest {
  readonly logins: InitLogins;
  /** The hosts named by the user and those in the fleet file. */
  readonly seeds: readonly SshDestination[];
  /** Whether a neighbour is a device or an exported router that the operator has listed. It is neither queried nor described. */
  readonly isExported: (stranger: Stranger) => boolean;
  /** What earlier runs have left in the connection tables. */
  readonly traces?: EndedRun;
  readonly note: (text: string) => void;
}

/** The hosts that were found and those that were not. */
export interface SearchResult extends NamedFleet {
  /** Named hosts to which login failed, with the reason. */
  readonly silent: readonly SilentHost[];
  /** A colleague's workstation, which was not asked. */
  readonly elsewhere?: string | undefined;
}

/** Alternative destinations for one host that is not yet known. */
type Candidate = readonly SshDestination[];

/** The number of hosts queried concurrently. */
const AT_ONCE = 16;

/**
 * Queries the named hosts, then the nodes of their clusters. Each host then pings the addresses in its own tables once, and a login is
 * tried on the neighbours that reply. This machine is none of them, unless hosts route through it. Last, each subnet pings the others. Nothing else
 * is contacted, and no host is queried twice if it can be recognised.
 */
export async function findFleet(request: SearchRequest): Promise<SearchResult> {
  const { logins, seeds, note } = request;
  const search = new Search(request);
  note(say.asking(seeds.map(({ ssh }) => ssh)));
  const silent = await search.enter(seeds.map((seed) => [seed]));
  if (search.machines.length === 0)
    return { fleet: EMPTY, states: new Map(), silent: namesOf(seeds, silent) };
  const nodes = await search.missingNodes();
  if (nodes.length > 0) note(say.asking(nodes.map((ways) => ways[0]?.ssh ?? "")));
  await search.enter(nodes);
  note(say.pinging(search.machines.length));
  await search.ping(search.machines);
  const why = await search.askNeighbours();
  // The next search begins with the hosts that have a login, which this machine need not have.
  const withLogin = search.machines.filter(({ destination }) => destination.ssh !== "");
  const seenNext = new Set(search.strangers(withLogin).map(({ mac }) => mac));
  const reasonOf = (one: Stranger): NoLogin => {
    if (isTalos(one, search.machines)) return { why: say.talos };
    if (one.addresses.every(({ ip }) => isIPv6(ip) && isLinkLocalIp(ip))) return { why: say.linkLocal };
    if (!one.mayBeAsked) return { why: say.notPrivate };
    const isAskedNext = seenNext.has(one.mac);
    return why.get(one.mac) ?? { why: isAskedNext ? say.askedNext : say.onlyKnownHere, isAskedNext };
  };
  const strangers = search.strangers().map((one) => ({ ...one, ...reasonOf(one) }));
  const machines = await withPins(logins, await withTraffic(logins, search.machines, request.traces));
  const crossings = await findCrossings(logins, machines, strangers);
  return {
    ...nameAll(request, machines, withDeviceRoutes(strangers, machines, crossings, request.known)),
    silent: namesOf(seeds, silent),
  };
}

function isTalos({ addresses }: Stranger, machines: readonly Machine[]): boolean {
  const nodes = machines.flatMap(({ survey }) => survey.kubernetes.nodes);
  return nodes.some(
    (node) => node.isTalos === true && addresses.some(({ ip }) => node.addresses.includes(ip)),
  );
}

const EMPTY: FoundFleet = { hosts: [], devices: [] };

function namesOf(
  seeds: readonly SshDestination[],
  reasons: readonly (NoSession | null)[],
): SearchResult["silent"] {
  return seeds.flatMap(({ ssh }, index) => {
    const why = reasons[index] ?? null;
    return why === null ? [] : [{ name: ssh, ...why }];
  });
}

/** The state of one search while hosts are queried. */
class Search {
  readonly machines: Machine[] = [];
  readonly #request: SearchRequest;
  /** The addresses that have answered a ping. */
  readonly #answered = new Set<string>();

  constructor(request: SearchRequest) {
    this.#request = request;
  }

  /** Logs in to each candidate at its first working destination. Returns the reason for each failure, or null on success. */
  async enter(candidates: readonly Candidate[]): Promise<readonly (NoSession | null)[]> {
    const asked = await inParallel(candidates, AT_ONCE, (ways) => this.#knock(ways));
    const reached = asked.flatMap((one) => ("why" in one ? [] : [one]));
    const readable = await inspect(this.#request.logins, reached);
    for (const machine of readable) {
      if (!this.machines.some((known) => isSameMachine(known, machine))) this.machines.push(machine);
    }
    return asked.map((one) => {
      if ("why" in one) return one;
      return readable.some(({ key }) => key === one.key) ? null : { why: say.noState };
    });
  }

  async #knock(ways: Candidate): Promise<Pick<Machine, "key" | "destination" | "survey"> | NoSession> {
    let why: NoSession = { why: say.noWay };
    for (const destination of ways) {
      const key = this.#request.logins.enter(destination);
      const survey = await askMachine(this.#request.logins.sessionOf, key);
      if (survey.ok) return { key, destination, survey: survey.value };
      why = survey.error;
    }
    return why;
  }

  /** Nodes that a server's API lists and that have not been queried. */
  async missingNodes(): Promise<readonly Candidate[]> {
    const missing = new Map<string, Promise<Candidate>>();
    for (const { destination, survey, state } of this.machines) {
      const { nodes } = survey.kubernetes;
      if (!nodes.some((node) => isNode({ state }, node))) continue;
      for (const node of nodes.filter((one) => one.isTalos !== true)) {
        if (missing.has(node.name) || this.machines.some((machine) => isNode(machine, node))) continue;
        const names = [node.name, ...withDomain(node.name, destination)];
        missing.set(node.name, this.#request.logins.waysTo(names, node.addresses, destination));
      }
    }
    return Promise.all(missing.values());
  }

  /** The neighbours of these hosts, excluding the hosts themselves. The machine of whoever runs `init` is no part of what a team shares. */
  strangers(machines: readonly Machine[] = this.machines): readonly Stranger[] {
    const { isExported, logins, known } = this.#request;
    // The entry that a colleague's machine has already stays as it is, since only that machine could tell its routes.
    const listed = known.hosts.find(({ name, ssh }) => name === known.operator && ssh === null)?.macs ?? [];
    const isOwn = ({ mac, addresses, isGateway, isNextHop }: Stranger): boolean =>
      !isGateway && !isNextHop && (listed.includes(mac) || addresses.some(({ ip }) => logins.isHere(ip)));
    return findStrangers(machines, this.#answered).filter((one) => !isExported(one) && !isOwn(one));
  }

  /** Tries to log in to these neighbours, if allowed, and pings from those that accept. Returns the reason for each failure. */
  async askNeighbours(): Promise<Map<Stranger["mac"], NoSession | null>> {
    const { logins, note } = this.#request;
    const asked = this.strangers().filter((one) => one.mayBeAsked && !isTalos(one, this.machines));
    const like = this.machines[0]?.destination;
    if (asked.length === 0 || like === undefined) return new Map();
    const addresses = asked.map((one) => one.addresses.map(({ ip }) => ip));
    note(say.asking(addresses.flatMap((ips) => ips.slice(0, 1).map(formatIp))));
    const before = this.machines.length;
    const reasons = await this.enter(
      await inParallel(addresses, AT_ONCE, (ips) => logins.waysTo([], ips, like)),
    );
    if (this.machines.length > before) await this.ping(this.machines.slice(before));
    return new Map(asked.map(({ mac }, index) => [mac, reasons[index] ?? null]));
  }

  /** Makes these hosts ping the addresses in their tables once, then inspects all hosts again. */
  async ping(machines: readonly Machine[]): Promise<void> {
    const known = this.machines.flatMap(({ state, survey }) => [
      ...inBothFamilies(state).addresses.map(({ ip }) => ip),
      ...survey.kubernetes.nodes.flatMap(({ addresses }) => addresses),
    ]);
    const cells = machines.flatMap((machine) =>
      addressesToAsk(machine, known).map((ip) => ({
        from: machine.key,
        to: formatIp(ip),
        expected: "any" as const,
      })),
    );
    const readings = await measureCells(this.#request.logins.sessionOf, cells);
    await inParallel(machines, AT_ONCE, (machine) =>
      askPings(this.#request.logins.sessionOf, machine.key, {
        addresses: zonedGateways(machine),
        manner: SMALL_PING,
      }),
    );
    const fresh = await inspect(this.#request.logins, this.machines);
    this.machines.splice(0, this.machines.length, ...fresh);
    for (const { cell, observed } of readings) if (observed === "delivered") this.#answered.add(cell.to);
  }
}

/** `node-2.lan` if the first host was named `node-1.lan`. */
function withDomain(name: string, like: SshDestination): readonly string[] {
  const dot = isAddress(like) ? -1 : like.host.indexOf(".");
  return dot === -1 || name.includes(".") ? [] : [`${name}${like.host.slice(dot)}`];
}
