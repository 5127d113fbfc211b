import type { RunProgram } from "#apply/engine/index.js";
import {
  type CommandWords,
  distinctBy,
  type Host,
  type HostId,
  hostId,
  isCniLink,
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
import { contains, formatIp, type Ip, parseCidr, parseIPv4, prefix } from "#model/ip/index.js";
import type { GuardedStep } from "#plan/file/index.js";

/** An IPv4 address that a host takes in a run, and does not have now. */
export interface TakenAddress {
  readonly host: HostId;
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

type Taken = Pick<TakenAddress, "host" | "ip" | "length" | "link">;

/** The addresses of commands, of guarded steps and of elections. One that a host without a login has now is left out: its MAC is unknown. */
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
  const all = [...own, ...listVirtual(scene, own)];
  if (all.length === 0) return [];
  const unseen = [...(states[0]?.hosts.values() ?? [])].filter(({ id }) => !live.hosts.has(id));
  return distinctBy(all, ({ host, ip, link }) => `${host} ${ip} ${link}`).flatMap((taken) => {
    const host = live.hosts.get(taken.host);
    if (host === undefined || [host, ...unseen].some((each) => has(each, taken.ip))) return [];
    const askOn = findLinksToAsk(taken, host, states);
    const holders = [...live.hosts.values()].filter((each) => has(each, taken.ip));
    const expected = [...new Set(holders.flatMap(({ links }) => links.flatMap(({ mac }) => mac ?? [])))];
    return askOn === null ? [] : { ...taken, askOn, expected };
  });
}

/** The IPv4 address that a command adds, if any. A batch only adds again what it has just deleted. */
export function readAdded(words: CommandWords): readonly Omit<Taken, "host">[] {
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

/** One candidate asks for each, in the subnet that it has or gets. An address outside its subnets is routed, and no ARP finds its owner. */
function listVirtual({ guardedSteps, states, live }: AddressScene, own: readonly Taken[]): readonly Taken[] {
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
  const placed = named.flatMap(([host, texts]) =>
    texts.flatMap((text) => {
      const ip = parseIPv4(text ?? "");
      if (ip === null) return [];
      const subnet = [
        ...(live.hosts.get(host)?.addresses ?? []),
        ...own.filter((one) => one.host === host),
      ].find((one) => contains(prefix(one.ip, one.length), ip));
      return subnet === undefined ? [] : { host, ip, length: subnet.length, link: subnet.link };
    }),
  );
  return distinctBy(placed, ({ ip }) => formatIp(ip));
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
