import {
  addressesToAsk,
  chooseNames,
  type Destination,
  type FoundDevice,
  type FoundFleet,
  type FoundHost,
  findStrangers,
  isAddress,
  isNode,
  isSameMachine,
  type OpenFleetFile,
  realMacs,
  type Stranger,
} from "#discover/index.js";
import { formatIPv4, type IPv4 } from "#ip/index.js";
import type { HostId } from "#model/index.js";
import { inParallel, measureCells } from "#probe/index.js";
import type { Logins } from "./logins.js";
import { askMachine, lookAt, type Machine, withPins } from "./machine.js";
import { say } from "./messages.js";

/** What a search begins with. */
export interface SearchRequest {
  readonly logins: Logins;
  /** What the user named, and what the fleet file has. */
  readonly seeds: readonly Destination[];
  readonly known: OpenFleetFile["known"];
  /** Whether a neighbour is a router that the fleet file has by its export: it is neither asked nor described. */
  readonly isExported: (stranger: Stranger) => boolean;
  readonly note: (text: string) => void;
}

/** What was found, and who was not. */
export interface SearchResult {
  readonly fleet: FoundFleet;
  /** By name in the fleet, what `collect` keeps of the host. */
  readonly states: ReadonlyMap<HostId, ReadonlyMap<string, string>>;
  /** Hosts that were named and gave no session, with the reason. */
  readonly silent: readonly { readonly name: string; readonly why: string }[];
}

/** Several ways to one host that is not known yet. */
interface Candidate {
  readonly ways: readonly Destination[];
}

/** Hosts that are asked at the same time. */
const AT_ONCE = 16;

/**
 * Asks the named hosts; then the nodes of their clusters; then each host pings once what its own tables name, and neighbours that answer are
 * asked for a login. Nothing else is asked, and no host twice where it can be told apart.
 */
export async function findFleet(request: SearchRequest): Promise<SearchResult> {
  const { logins, seeds, note } = request;
  const search = new Search(request);
  note(say.asking(seeds.map(({ ssh }) => ssh)));
  const silent = await search.enter(seeds.map((seed) => ({ ways: [seed] })));
  if (search.machines.length === 0)
    return { fleet: EMPTY, states: new Map(), silent: namesOf(seeds, silent) };
  const nodes = await search.missingNodes();
  if (nodes.length > 0) note(say.asking(nodes.map(({ ways }) => ways[0]?.ssh ?? "")));
  await search.enter(nodes);
  note(say.pinging(search.machines.length));
  const answered = await search.ping(search.machines);
  const strangers = (): readonly Stranger[] =>
    findStrangers(search.machines, answered).filter((one) => !request.isExported(one));
  const askable = strangers().filter((one) => one.mayBeAsked && !isTalos(one, search.machines));
  if (askable.length > 0)
    note(
      say.asking(askable.flatMap(({ addresses }) => addresses.slice(0, 1).map(({ ip }) => formatIPv4(ip)))),
    );
  const like = search.machines[0]?.destination ?? seeds[0];
  const before = search.machines.length;
  const candidates = await inParallel(askable, AT_ONCE, async ({ addresses }) => ({
    ways:
      like === undefined
        ? []
        : await logins.waysTo(
            [],
            addresses.map(({ ip }) => ip),
            like,
          ),
  }));
  const reasons = await search.enter(candidates);
  if (search.machines.length > before)
    for (const ip of await search.ping(search.machines.slice(before))) answered.add(ip);
  const why = new Map(askable.map(({ mac }, index) => [mac, reasons[index] ?? null]));
  return {
    ...nameAll(
      request,
      await withPins(logins, search.machines),
      strangers().map((one) => ({
        ...one,
        why: isTalos(one, search.machines) ? say.talos : (why.get(one.mac) ?? say.notAsked(one.mayBeAsked)),
      })),
    ),
    silent: namesOf(seeds, silent),
  };
}

function isTalos({ addresses }: Stranger, machines: readonly Machine[]): boolean {
  const nodes = machines.flatMap(({ survey }) => survey.kubernetes.nodes);
  return nodes.some(
    (node) => node.isTalos === true && addresses.some(({ ip }) => node.addresses.includes(ip)),
  );
}

const EMPTY: FoundFleet = { hosts: [], devices: [], operator: null };

function namesOf(seeds: readonly Destination[], reasons: readonly (string | null)[]): SearchResult["silent"] {
  return seeds.flatMap(({ ssh }, index) => {
    const why = reasons[index] ?? null;
    return why === null ? [] : [{ name: ssh, why }];
  });
}

/** One search; it lives while hosts are asked. */
class Search {
  readonly machines: Machine[] = [];
  readonly #request: SearchRequest;

  constructor(request: SearchRequest) {
    this.#request = request;
  }

  /** Logs in to each by the first way that leads there; gives the reason of each that could not be, else null. */
  async enter(candidates: readonly Candidate[]): Promise<readonly (string | null)[]> {
    const asked = await inParallel(candidates, AT_ONCE, ({ ways }) => this.#knock(ways));
    const reached = asked.flatMap((one) => (typeof one === "string" ? [] : [one]));
    for (const machine of await lookAt(this.#request.logins, reached)) {
      if (!this.machines.some((known) => isSameMachine(known, machine))) this.machines.push(machine);
    }
    return asked.map((one) => (typeof one === "string" ? one : null));
  }

  async #knock(
    ways: readonly Destination[],
  ): Promise<Pick<Machine, "key" | "destination" | "survey"> | string> {
    let why: string = say.noWay;
    for (const destination of ways) {
      const key = this.#request.logins.enter(destination);
      const survey = await askMachine(this.#request.logins.sessionOf, key);
      if (survey.ok) return { key, destination, survey: survey.value };
      why = survey.error;
    }
    return why;
  }

  /** Nodes that a server's API names and nobody has asked. */
  async missingNodes(): Promise<readonly Candidate[]> {
    const missing = new Map<string, Promise<Candidate>>();
    for (const { destination, survey, state } of this.machines) {
      const { nodes } = survey.kubernetes;
      if (!nodes.some((node) => isNode({ state }, node))) continue;
      for (const node of nodes.filter((one) => one.isTalos !== true)) {
        if (missing.has(node.name) || this.machines.some((machine) => isNode(machine, node))) continue;
        const names = [node.name, ...withDomain(node.name, destination)];
        const ways = this.#request.logins.waysTo(names, node.addresses, destination);
        missing.set(
          node.name,
          ways.then((all) => ({ ways: all })),
        );
      }
    }
    return Promise.all(missing.values());
  }

  /** Lets these hosts ping once what their tables name, looks at all of them again, and gives the addresses that answered. */
  async ping(machines: readonly Machine[]): Promise<Set<string>> {
    const known = this.machines.flatMap(({ state, survey }) => [
      ...state.addresses.map(({ ip }) => ip),
      ...survey.kubernetes.nodes.flatMap(({ addresses }) => addresses),
    ]);
    const cells = machines.flatMap((machine) =>
      addressesToAsk(machine, known).map((ip) => ({
        from: machine.key,
        to: formatIPv4(ip),
        expected: "any" as const,
      })),
    );
    const readings = await measureCells(this.#request.logins.sessionOf, cells);
    const fresh = await lookAt(this.#request.logins, this.machines);
    this.machines.splice(0, this.machines.length, ...fresh);
    return new Set(readings.flatMap(({ cell, observed }) => (observed === "delivered" ? [cell.to] : [])));
  }
}

/** `node-2.lan` where the first host was named `node-1.lan`. */
function withDomain(name: string, like: Destination): readonly string[] {
  const dot = isAddress(like) ? -1 : like.host.indexOf(".");
  return dot === -1 || name.includes(".") ? [] : [`${name}${like.host.slice(dot)}`];
}

type StrangerWithReason = Stranger & { readonly why: string };

function nameAll(
  { known, logins }: SearchRequest,
  machines: readonly Machine[],
  strangers: readonly StrangerWithReason[],
): Pick<SearchResult, "fleet" | "states"> {
  const leases = new Map(
    machines.flatMap(({ survey }) => survey.leases.map(({ mac, name }) => [mac, name] as const)),
  );
  const hosts = machines.map((machine) => ({ ...machine, macs: macsOf(machine) }));
  const nodes = machines.flatMap(({ survey }) => survey.kubernetes.nodes);
  const nodeNameOf = (ips: readonly IPv4[]): readonly string[] =>
    nodes.flatMap(({ name, addresses }) => (addresses.some((ip) => ips.includes(ip)) ? [name] : []));
  const ids = chooseNames(
    [
      ...hosts.map(({ state, survey, destination, macs }) => ({
        names: [...nodeNameOf(state.addresses.map(({ ip }) => ip)), destination.host, survey.hostname],
        macs: [...macs.values()],
        ip: state.addresses.find(({ scope }) => scope === "global")?.ip ?? null,
        isDevice: false,
      })),
      ...strangers.map(({ mac, addresses, isGateway }) => ({
        names: [
          ...nodeNameOf(addresses.map(({ ip }) => ip)),
          ...(mac === null ? [] : [leases.get(mac) ?? ""]),
          ...(isGateway ? ["gateway"] : []),
        ],
        macs: mac === null ? [] : [mac],
        ip: addresses[0]?.ip ?? null,
        isDevice: true,
      })),
    ],
    known,
  );
  const idAt = (index: number): HostId => ids[index] as HostId;
  const found = hosts.map(
    ({ destination, survey, state, macs }, index): FoundHost => ({
      id: idAt(index),
      ssh: logins.sshOf(destination),
      survey,
      state: { ...state, id: idAt(index) },
      macs,
    }),
  );
  const devices = strangers.map((one, index): FoundDevice => ({ ...one, id: idAt(hosts.length + index) }));
  const isHere = ({ state }: FoundHost): boolean =>
    state.addresses.some(({ ip, scope }) => scope === "global" && logins.isHere(ip));
  return {
    fleet: { hosts: found, devices, operator: found.find(isHere)?.id ?? null },
    states: new Map(hosts.map(({ files }, index) => [idAt(index), files])),
  };
}

function macsOf({ state, survey }: Machine): FoundHost["macs"] {
  return realMacs(state, survey);
}
