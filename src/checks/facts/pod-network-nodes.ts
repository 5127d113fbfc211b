import { type Address, type Host, isFlannelPattern, type PodNetworkSetup } from "#model/index.js";
import { contains, type Ip, parseIPv4, parsePrefix } from "#model/ip/index.js";
import {
  type ClusterNode,
  factsOfSetup,
  findNodes,
  isClusterLink,
  nodeAddressOf,
} from "#model/nodes/index.js";
import { compileHost, routeOutput } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";
import { isLive } from "./flannels.js";

/** More peers would tell nothing new. */
export const MAX_PEERS = 8;

/** A node whose pod network is known by its needs. */
export interface SetUpNode extends ClusterNode {
  readonly setup: PodNetworkSetup;
}

/** Those nodes, without the ones to which a lease or a file that was not understood may give what they seem to lack. */
export function listSetUpNodes(input: CheckInput): readonly SetUpNode[] {
  return [...findNodes(input.snapshot.hosts, input.fleet?.clusters ?? []).values()].flatMap((node) => {
    const { podNetwork: setup, unmodelled } = node.host;
    const isKnown = setup !== undefined && unmodelled.length === 0 && nodeAddressOf(node.host) !== null;
    return isKnown ? [{ ...node, setup }] : [];
  });
}

/** The address at which the other nodes reach a node's pods. */
export interface PodNetworkEnd {
  readonly address: Address;
  /** false if it is the likeliest of several. */
  readonly isCertain: boolean;
}

/** That address, for a host of the input or of its current network; null if it has none. */
export function podNetworkEndOf(input: CheckInput, host: Host): PodNetworkEnd | null {
  const own = listOwnAddresses(host);
  const method = host.podNetwork?.detection ?? "";
  // Files do not tell in which order the kernel lists the interfaces.
  const isTold = isLive(input) || method.startsWith("can-reach=") || listDetected(host)?.length === 1;
  const detected = isTold ? detectAddress(host, input.today?.hosts.get(host.id)) : undefined;
  if (detected) return { address: detected, isCertain: true };
  const address = host.addresses.find(({ ip }) => ip === nodeAddressOf(host));
  return address === undefined ? null : { address, isCertain: own.length === 1 };
}

/** The global addresses outside the pod network. */
export function listOwnAddresses({ links, addresses }: Host): readonly Address[] {
  const outer = new Set(links.flatMap((link) => (isClusterLink(link) ? [] : link.name)));
  return addresses.filter(({ link, scope }) => scope === "global" && outer.has(link));
}

/**
 * The address that the pod network's detection finds; null if there is none, and undefined if that is unknown. It tries the newest
 * interface first; Calico, node/pkg/lifecycle/startup/autodetection/interfaces.go, GetInterfaces. `now` is the host before a change.
 */
export function detectAddress(host: Host, now = host): Address | null | undefined {
  const found = listDetected(host);
  if (found === undefined) return undefined;
  const order = [...new Set([...now.links, ...host.links].map(({ name }) => name))];
  return found.toSorted((one, other) => order.indexOf(other.link) - order.indexOf(one.link))[0] ?? null;
}

/** The addresses that fit the method; the same directory, autodetection_methods.go. */
function listDetected(host: Host): readonly Address[] | undefined {
  const { method, values } = splitDetection(host.podNetwork);
  const own = listOwnAddresses(host);
  if (method === "cidr") {
    const networks = values.flatMap((text) => parsePrefix(text) ?? []);
    return own.filter(({ ip }) => networks.some((network) => contains(network, ip)));
  }
  if (method === "can-reach") return listReaching(host, parseIPv4(values[0] ?? ""));
  if (!["first-found", "interface", "skip-interface"].includes(method) || !values.every(isFlannelPattern))
    return undefined;
  const isNamed = (link: string): boolean => values.some((pattern) => new RegExp(pattern).test(link));
  const skipped = factsOfSetup(host.podNetwork).skippedLinks;
  return own.filter(({ link }) =>
    method === "interface" ? isNamed(link) : !isNamed(link) && !skipped?.test(link),
  );
}

/** The parts of `METHOD=VALUE,VALUE`. */
export function splitDetection(setup: PodNetworkSetup | undefined): {
  readonly method: string;
  readonly values: readonly string[];
} {
  const [, method = "", rest] = /^([^=]*)(?:=(.*))?$/s.exec(setup?.detection ?? "") ?? [];
  return { method, values: rest?.split(/\s*,\s*/) ?? [] };
}

/** What a DNS name resolves to is unknown. */
function listReaching(host: Host, target: Ip | null): readonly Address[] | undefined {
  const way = target === null ? null : routeOutput(compileHost(host), null, target);
  if (way === null || way.kind === "unknown") return undefined;
  return way.kind === "drop" ? [] : host.addresses.filter(({ ip }) => ip === way.source);
}

/** Names a pod network and where its settings were read, as evidence. */
export function describeOrigin({ name, origin }: PodNetworkSetup): string {
  return `${name}'s settings are from ${origin}`;
}
