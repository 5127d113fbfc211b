import type { RunProgram } from "#apply/engine/index.js";
import {
  addressesOfLink,
  type CommandWords,
  distinctBy,
  groupBy,
  type Host,
  type HostId,
  hostId,
  isCniLink,
  isDevice,
  isPlaceholder,
  type Link,
  type LinkName,
  linkName,
  linkOf,
  networkOf,
  portsOfLink,
  roleOfLink,
  type Snapshot,
  settingProbe,
  topLinkOf,
} from "#model/index.js";
import {
  broadcastOf,
  contains,
  formatIp,
  type Ip,
  type Mac,
  parseCidr,
  parseIPv4,
  prefix,
} from "#model/ip/index.js";
import type { GuardedStep } from "#plan/file/index.js";

/** An IPv4 address that is taken in a run. */
export interface TakenAddress {
  /** The host that asks for it, and does not have it now. */
  readonly host: HostId;
  /** Who takes it, as the subject of a sentence; missing if that is `host`. */
  readonly taker?: string;
  readonly ip: Ip;
  /** Of its subnet. */
  readonly length: number;
  /** The interface that gets it; null if its step does not say. */
  readonly link: LinkName | null;
  /** The interfaces on which the host can ask for it now. None: only the run connects the host to that segment. */
  readonly askOn: readonly LinkName[];
  /** The MAC addresses of the hosts that have it now, and give it up or share it by the plan. */
  readonly expected: readonly string[];
}

/** A run or a rollback, with its hosts as they are and as the model has them at each point. */
export interface AddressScene {
  readonly program: Pick<RunProgram, "phases">;
  readonly guardedSteps: readonly GuardedStep[];
  readonly live: Snapshot;
  readonly states: readonly Snapshot[];
}

interface Taken extends Pick<TakenAddress, "host" | "taker" | "ip" | "length" | "link"> {
  /** Set if a device takes it: the MAC addresses of that device, as far as they are known. */
  readonly deviceMacs?: readonly string[];
}

/**
 * The addresses of commands, guarded steps, elections, Services and devices. One that a host without a login has now is left out: its
 * MAC is unknown.
 */
export function listNewAddresses(scene: AddressScene): readonly TakenAddress[] {
  const { program, guardedSteps, live, states } = scene;
  const own = [
    ...program.phases
      .flatMap(({ steps }) => steps)
      .flatMap(({ host, forward }) =>
        forward.flatMap((words) => readAdded(words).map((added) => ({ ...added, host }))),
      ),
    ...guardedSteps.flatMap((step) => listGuarded(step, live)),
  ];
  const place = buildPlace(live, own);
  const all: readonly Taken[] = [
    ...own,
    ...listVirtual(scene, place),
    ...listOfServices(scene, place),
    ...listOfDevices(scene, place),
  ];
  if (all.length === 0) return [];
  const unseen = [...(states[0]?.hosts.values() ?? [])].filter(({ id }) => !live.hosts.has(id));
  return distinctBy(all, ({ host, ip, link }) => `${host} ${ip} ${link}`).flatMap(
    ({ deviceMacs, ...taken }) => {
      const host = live.hosts.get(taken.host);
      if (host === undefined || [host, ...unseen].some((each) => has(each, taken.ip))) return [];
      const askOn = findLinksToAsk(taken, host, states);
      const holders = [...live.hosts.values()].filter((each) => has(each, taken.ip));
      const expected = [...new Set([...holders.flatMap(macsOf), ...(deviceMacs ?? [])])];
      // A probe in a step may come after a device has taken its address.
      const isTooLate = askOn?.length === 0 && deviceMacs !== undefined;
      return askOn === null || isTooLate ? [] : { ...taken, askOn, expected };
    },
  );
}

/** The IPv4 address that a command adds, if any. A batch only adds again what it has just deleted. */
export function readAdded(words: CommandWords): readonly Pick<Taken, "ip" | "length" | "link">[] {
  const [tool, object, verb, text = ""] = words;
  const cidr = tool === "ip" && object === "addr" && verb === "add" ? parseWithLength(text) : null;
  const link = words[words.lastIndexOf("dev") + 1];
  return cidr === null || link === undefined ? [] : [{ ...cidr, link: linkName(link) }];
}

function parseWithLength(text: string): Pick<Taken, "ip" | "length"> | null {
  const cidr = parseCidr(text.includes("/") ? text : `${text}/32`);
  return cidr && { ip: cidr.address, length: cidr.length };
}

function listGuarded({ host, addresses }: GuardedStep, live: Snapshot): readonly Taken[] {
  return (addresses?.added ?? []).flatMap((text) => {
    const cidr = parseWithLength(text);
    return cidr !== null && live.hosts.has(hostId(host)) ? { ...cidr, host: hostId(host), link: null } : [];
  });
}

/** Where a host asks for an address that is not its own. One outside its subnets is routed, and no ARP finds its owner. */
type Place = (host: HostId, ip: Ip) => readonly Taken[];

/** In the subnet that the host has or gets. */
function buildPlace(live: Snapshot, own: readonly Taken[]): Place {
  const added = groupBy(own, ({ host }) => host);
  return (host, ip) => {
    const subnet = [...(live.hosts.get(host)?.addresses ?? []), ...(added.get(host) ?? [])].find((one) =>
      contains(prefix(one.ip, one.length), ip),
    );
    return subnet === undefined ? [] : [{ host, ip, length: subnet.length, link: subnet.link }];
  };
}

/** One candidate asks for each. */
function listVirtual({ guardedSteps, states }: AddressScene, place: Place): readonly Taken[] {
  const vipOf = (host: Host | undefined): string | undefined => settingProbe(host).vip?.address;
  const named = [
    ...[...(states.at(-1)?.hosts.values() ?? [])].map((host) => {
      const vip = vipOf(host);
      return [host.id, vip === vipOf(states[0]?.hosts.get(host.id)) ? [] : [vip]] as const;
    }),
    ...guardedSteps.map(
      ({ host, movedVip, vips }) => [hostId(host), [movedVip?.to, ...(vips?.added ?? [])]] as const,
    ),
  ];
  const placed = named.flatMap(([host, texts]) => parseAll(texts).flatMap((ip) => place(host, ip)));
  return distinctBy(placed, ({ ip }) => formatIp(ip));
}

/** The server that changes the pools asks. A pool may include its subnet's broadcast address, which the kernel resolves by itself. */
function listOfServices({ guardedSteps }: AddressScene, place: Place): readonly Taken[] {
  return guardedSteps
    .flatMap(({ host, serviceAddresses }) =>
      parseAll(serviceAddresses?.added ?? []).flatMap((ip) => place(hostId(host), ip)),
    )
    .filter(({ ip, length }) => ip !== broadcastOf(ip, length))
    .map((taken) => ({ ...taken, taker: "The load balancer" }));
}

/** A neighbour asks for what a manual step gives a device. The device itself answers if that step was done ahead of the run. */
function listOfDevices({ program, states, live }: AddressScene, place: Place): readonly Taken[] {
  const changing = program.phases.flatMap(({ steps }) => steps.map(({ host }) => host));
  const askers = [...new Set([...changing, ...live.hosts.keys()])];
  return [...(states[0]?.hosts.values() ?? [])].filter(isDevice).flatMap((device) => {
    const added = states
      .flatMap(({ hosts }) => hosts.get(device.id)?.addresses ?? [])
      .filter(({ ip }) => !has(device, ip));
    return distinctBy(added, ({ ip }) => formatIp(ip)).flatMap(({ ip, length, link }) => {
      const near = [...addressesOfLink(device, link).map((own) => own.ip), ip];
      const [asker] = near.flatMap((each) => askers.flatMap((host) => place(host, each)));
      const learnt = [...live.hosts.values()]
        .flatMap(({ neighbours }) => neighbours)
        .flatMap((entry) => (has(device, entry.ip) ? (entry.mac ?? []) : []));
      const deviceMacs = [...macsOf(device).filter((mac) => !isPlaceholder(mac)), ...learnt];
      return asker === undefined ? [] : { ...asker, ip, length, taker: `\`${device.id}\``, deviceMacs };
    });
  });
}

function parseAll(texts: readonly (string | undefined)[]): readonly Ip[] {
  return texts.flatMap((text) => parseIPv4(text ?? "") ?? []);
}

function macsOf({ links }: Host): readonly Mac[] {
  return links.flatMap(({ name, mac }) => (mac === null || isCniLink(name) ? [] : mac));
}

/** In IPVS mode, every node has the addresses of all Services on an interface that answers for none. */
function has({ addresses }: Host, ip: Ip): boolean {
  return addresses.some((address) => address.ip === ip && !isCniLink(address.link));
}

/** null if the address goes on an interface without ARP. A new bridge or bond will be on the segment of its ports. */
function findLinksToAsk(
  { ip, link }: Taken,
  host: Host,
  states: readonly Snapshot[],
): readonly LinkName[] | null {
  const working = (names: readonly LinkName[]): readonly LinkName[] =>
    [...new Set(names.map((name) => topLinkOf(host, name)))].filter((name) => {
      const found = linkOf(host, name);
      return found?.isUp === true && found.hasCarrier && usesArp(found);
    });
  if (link === null) {
    const near = host.addresses.filter((own) => contains(networkOf(own), ip));
    const any = host.addresses.filter((own) => roleOfLink(own.link) === null);
    return working((near.length > 0 ? near : any).map((own) => own.link));
  }
  const stages = [...states.flatMap(({ hosts }) => hosts.get(host.id) ?? []), host];
  const later = stages.findLast((stage) => has(stage, ip) && linkOf(stage, link) !== null);
  const [described] = [later ?? [], stages].flat().flatMap((stage) => linkOf(stage, link) ?? []);
  if (described !== undefined && !usesArp(described)) return null;
  const below = (name: LinkName): readonly LinkName[] => [
    name,
    ...(later ? portsOfLink(later, name).flatMap((port) => below(port.name)) : []),
  ];
  const itself = working([link]);
  return itself.length > 0 ? itself : working(below(link));
}

function usesArp({ name, type, isNoArp }: Link): boolean {
  return !isNoArp && !isCniLink(name) && ["ethernet", "bridge", "vlan", "bond", "vxlan"].includes(type.kind);
}
