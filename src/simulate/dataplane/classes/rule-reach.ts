import {
  type Element,
  type FilterExpression,
  type FilterPattern,
  type FilterValue,
  ipOfValue,
  type Statement,
  valueOfIp,
} from "#model/filter/index.js";
import type { Host } from "#model/index.js";
import { familyOf, ipv6, networksBetween, parseMac, wideSpanOf } from "#model/ip/index.js";
import { clusterPortsOn, podNetworkPortsOn, SSH_PORT, WORKLOAD_PORT } from "#model/nodes/index.js";
import { SOLICITED_NODES } from "../netfilter/discovery.js";
import { fits } from "../netfilter/elements.js";
import { SOURCE_PORT } from "../walk/header.js";
import { type Name, networkName } from "./names.js";

/** The single addresses and ports that packets between hosts have. */
export interface RuleReach {
  readonly addresses: Set<FilterValue>;
  readonly ports: Set<number>;
  isPlain: boolean;
}

/** Conntrack increments a source port if it is taken. */
const OWN_PORTS = [SSH_PORT, WORKLOAD_PORT, ...[0, 1, 2, 3].map((moved) => SOURCE_PORT + moved)];

/** The packets that these hosts send, before any translation. `ports` are checked in addition to the usual ones. */
export function buildReach(hosts: readonly Host[], ports: readonly number[]): RuleReach {
  return {
    addresses: new Set(hosts.flatMap(addressesOf)),
    ports: new Set([
      ...OWN_PORTS,
      ...ports,
      ...hosts.flatMap(clusterPortsOn).map(({ number }) => number),
      ...hosts.flatMap(podNetworkPortsOn).map(({ number }) => number),
      ...hosts.flatMap(tunnelPortsOf),
    ]),
    isPlain: true,
  };
}

function addressesOf({ addresses, routes, fdb, links }: Host): readonly FilterValue[] {
  return [
    ...addresses.map(({ ip }) => ip),
    ...routes.flatMap(({ type, destination }) => (type === "local" ? [destination.address] : [])),
    ...fdb.flatMap(({ remote }) => remote ?? []),
    ...links.flatMap(({ type }) => (type.kind === "vxlan" ? (type.local ?? []) : [])),
  ].map(valueOfIp);
}

function tunnelPortsOf({ links, wireguard = [] }: Host): readonly number[] {
  return [
    ...links.flatMap(({ type }) => (type.kind === "vxlan" ? [type.port] : [])),
    ...wireguard.map(({ port }) => port),
  ];
}

/** Whether such a packet can reach a rule's first action. */
export function canAct(statements: readonly Statement[], reach: RuleReach): boolean {
  for (const statement of statements) {
    if (statement.kind !== "test") return true;
    const { test } = statement;
    if (
      test.kind === "in" &&
      !test.isNegated &&
      !test.elements.some((element) => canFit(rolesOf(test.key), element, reach))
    )
      return false;
  }
  return false;
}

/** The role of one part of a key. */
export type Role = "address" | "port" | "mac" | "other";

/** The roles of a key's parts. */
export function rolesOf(key: FilterExpression): readonly Role[] {
  if (key.kind === "concat") return key.parts.flatMap(rolesOf);
  if (key.kind !== "field") return ["other"];
  if (key.field.endsWith("source") || key.field.endsWith("destination")) return ["address"];
  if (key.field === "source-mac") return ["mac"];
  return [key.field === "destination-port" ? "port" : "other"];
}

/** Whether such a packet can match an element. A network may contain an address outside the fleet. */
export function canFit(
  roles: readonly Role[],
  { key }: Element<unknown>,
  { addresses, ports }: RuleReach,
): boolean {
  return key.every((pattern, index) => {
    if (roles[index] === "port") return [...ports].some((port) => fits(pattern, port));
    return (
      roles[index] !== "address" ||
      !("from" in pattern) ||
      pattern.from !== pattern.to ||
      addresses.has(pattern.from) ||
      splitsDiscovery(pattern)
    );
  });
}

const OF_DISCOVERY = [SOLICITED_NODES, { address: ipv6(0xfe80n << 112n), length: 64 }].map(wideSpanOf);

/** Whether a pattern tells hosts apart by their solicited-node or link-local addresses, which classes do not compare. */
export function splitsDiscovery(pattern: FilterPattern): boolean {
  if (!("from" in pattern) || typeof pattern.from === "number") return false;
  const { from, to } = pattern;
  return OF_DISCOVERY.some(
    (span) => from <= span.to && to >= span.from && (from > span.from || to < span.to),
  );
}

/** An address range becomes the fewest networks that cover it exactly. */
export function namesIn(pattern: FilterPattern, role: Role | undefined): readonly Name[] {
  if (!("from" in pattern)) return role === "mac" ? [parseMac(pattern.name) ?? []].flat() : [];
  if (role !== "address") return [];
  const first = ipOfValue(pattern.from);
  const { bits, fromBits } = familyOf(first);
  const end = (1n << BigInt(bits)) - 1n;
  return networksBetween(first, fromBits(pattern.to < end ? BigInt(pattern.to) : end)).map(networkName);
}
