import { TOOL_PATH } from "#hosts/process/index.js";
import { DEFAULT_MTU, distinctBy, type HostId, hasRole, ok, type Result, roleOfLink } from "#model/index.js";
import { formatIp, offsetIp, parseIPv4 } from "#model/ip/index.js";
import { askHost, type NoAnswer } from "./ask-host.js";
import { askPings, SMALL_PING, STARTING_MS } from "./ask-pings.js";
import { PINGS_AT_ONCE } from "./ping-script.js";
import type { SessionOf } from "./session.js";

/** A running pod with a network of its own. */
export interface RunningPod {
  readonly address: string;
  readonly mtu: number;
  /** Its name in /run/netns; missing if the login cannot enter it. */
  readonly namespace?: string;
}

/** What runs on a node now. */
export interface NodePods {
  /** The oldest first, where that is known: they are the least likely to end. */
  readonly pods: readonly RunningPod[];
  /** The same at their IPv6 addresses, if `pods` has IPv4 ones. */
  readonly ipv6Pods?: readonly RunningPod[];
  /** The node's own addresses. */
  readonly addresses: readonly string[];
  readonly isRoot: boolean;
}

/** A host that is only a network namespace shares /run/netns with the machine around it, so there only its interfaces count. */
const ON_NODE = `${TOOL_PATH}
id -u; ip -o link show; ip -o address show scope global; ip neigh show; ip -4 route show
if [ /proc/1/ns/net -ef /proc/self/ns/net ]; then ls /run/netns 2>/dev/null | sed 's/^/netns /'; fi`;

const IN_PODS = `${TOOL_PATH}
for name do
  echo "pod $name"
  nsenter "--net=/run/netns/$name" sh -c 'ip -o address show scope global; ip -4 route show default; ip -o link show' 2>/dev/null
done`;

/** How containerd and CRI-O name the network namespace of a pod, whatever the CNI. */
const SANDBOX = /^(?:cni-)?[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;

const MAX_ENTERED = 8;

/**
 * Finds pods without asking Kubernetes. Root looks into their namespaces. Any other login sees those that answer their node, and also
 * tries the `known` addresses, which a flush may have removed from the node's neighbours.
 */
export async function findPods(
  sessionOf: SessionOf,
  node: HostId,
  known: readonly string[] = [],
): Promise<Result<NodePods, NoAnswer>> {
  const answer = await askHost(sessionOf, node, { script: ON_NODE, words: [], timeoutMs: STARTING_MS });
  if (!answer.ok) return answer;
  const [user, ...lines] = answer.value.stdout.split("\n");
  const isRoot = user === "0";
  const links = lines.filter(isLinkOfPod);
  const entered = await enterPods(sessionOf, node, isRoot ? listNamespaces(links, lines) : []);
  if (!entered.ok) return entered;
  const isHidden = entered.value.length === 0 && links.length > 0;
  const candidates = isHidden ? [...new Set([...known, ...listNeighbours(lines)])] : [];
  const readings = await askPings(sessionOf, node, { addresses: candidates, manner: SMALL_PING });
  const [pods = [], ipv6Pods] = [false, true]
    .map((isIpv6) => {
      const isOwn = (address: string): boolean => address.includes(":") === isIpv6;
      const answering = candidates.filter((each) => isOwn(each) && readings.get(each)?.kind === "delivered");
      // Interfaces of pods of which none answers are a fault, not a sign that the pods are gone.
      const outside = isHidden && answering.length === 0 ? known.filter(isOwn) : answering;
      const inside = entered.value.filter(({ address }) => isOwn(address));
      return [...inside, ...outside.map((address) => ({ address, mtu: smallestMtu(links) }))];
    })
    .filter(({ length }) => length > 0);
  return ok({
    pods,
    ...(ipv6Pods && { ipv6Pods }),
    addresses: listAddresses(lines).flatMap(({ link, address }) =>
      roleOfLink(link)?.certainty !== "reserved" || hasRole(link, "mesh-vpn") ? address : [],
    ),
    isRoot,
  });
}

function isLinkOfPod(line: string): boolean {
  const link = /^\d+: ([^:@ ]+)\S* </.exec(line)?.[1];
  const bridge = / master (\S+)/.exec(line)?.[1] ?? null;
  // Cilium's health endpoint looks like a pod, but has no place in /run/netns.
  if (link === undefined || link === "lxc_health" || hasRole(bridge, "container-bridge")) return false;
  return hasRole(link, "pod") || hasRole(bridge, "pod-bridge") || SANDBOX.test(namespaceBehind(line) ?? "");
}

function namespaceBehind(line: string): string | undefined {
  return / link-netns ([\w-]+)/.exec(line)?.[1];
}

/** With macvlan and ipvlan, the node has no interface for a pod. */
function listNamespaces(links: readonly string[], lines: readonly string[]): readonly string[] {
  const linked = new Set(lines.map(namespaceBehind));
  const others = lines
    .flatMap((line) => /^netns (\S+)$/.exec(line)?.[1] ?? [])
    .filter((name) => SANDBOX.test(name) && !linked.has(name));
  return [...new Set(links.flatMap((line) => namespaceBehind(line) ?? [])), ...others].slice(0, MAX_ENTERED);
}

async function enterPods(
  sessionOf: SessionOf,
  node: HostId,
  words: readonly string[],
): Promise<Result<readonly RunningPod[], NoAnswer>> {
  if (words.length === 0) return ok([]);
  const answer = await askHost(sessionOf, node, { script: IN_PODS, words, timeoutMs: STARTING_MS });
  return answer.ok ? ok(answer.value.stdout.split(/^pod /m).flatMap(parsePod)) : answer;
}

/** One entry for each family of its first interface. A CNI may put the MTU on the default route instead of the interface. */
function parsePod(text: string): readonly RunningPod[] {
  const [namespace = "", ...lines] = text.split("\n");
  const [first] = listAddresses(lines);
  if (first === undefined) return [];
  const own = lines.filter((line) => line.startsWith("default ") || line.split(/[:@] ?/)[1] === first.link);
  const addresses = listAddresses(lines).flatMap(({ link, address }) => (link === first.link ? address : []));
  return distinctBy(addresses, (each) => each.includes(":")).map((address) => ({
    namespace,
    address,
    mtu: smallestMtu(own),
  }));
}

function listAddresses(lines: readonly string[]): readonly { link: string; address: string }[] {
  return lines.flatMap((line) => {
    const [, link = "", address] = /^\d+: (\S+) +inet6? ([\da-f.:]+)/.exec(line) ?? [];
    return address === undefined ? [] : { link, address };
  });
}

function smallestMtu(lines: readonly string[]): number {
  const mtus = lines.flatMap((line) => / mtu (\d+)/.exec(line)?.[1] ?? []).map(Number);
  return mtus.length === 0 ? DEFAULT_MTU : Math.min(...mtus);
}

/** The neighbours and routes on the pods' interfaces, and the first addresses after the bridge's: a pod may never talk to its node. */
function listNeighbours(lines: readonly string[]): readonly string[] {
  const own = lines.filter((line) => hasRole(/^\S+ dev (\S+)/.exec(line)?.[1] ?? null, "pod", "pod-bridge"));
  const seen = own.flatMap((line) => /^([\d.]+) .*(?:lladdr|scope link)/.exec(line)?.[1] ?? []);
  const ofIpv6 = own.flatMap((line) => /^(?!fe80)(\S+:\S*) .*lladdr/.exec(line)?.[1] ?? []);
  const guessed = own
    .flatMap((line) => parseIPv4(/ src (\S+)/.exec(line)?.[1] ?? "") ?? [])
    .flatMap((bridge) => [1, 2, 3, 4].map((offset) => formatIp(offsetIp(bridge, offset))));
  const ofIpv4 = [...new Set([...seen.sort(), ...guessed])];
  return [ofIpv4, ofIpv6.sort()].flatMap((all) => all.slice(0, 4 * PINGS_AT_ONCE));
}
