import { formatIp, ipv4 } from "#model/ip/index.js";
import type { Address, FdbEntry, Neighbour, Rule } from "../host.js";
import type { Link } from "../link.js";
import { attributeText, differingAttributes } from "../link-attributes.js";
import { routeText } from "../route-text.js";
import { ruleText } from "../rule-text.js";
import type { ClusterFact, HostDifference, ItemDifference, Listed } from "./host-difference.js";

/** Describes a difference as a clause about the first state: what it lacks or has extra compared with the second. */
export function describeHostDifference(difference: HostDifference): string {
  switch (difference.kind) {
    case "order":
      return `${difference.of} list in a different order`;
    case "route-order":
      return `out of order route ${routeText(difference.route)}`;
    case "overlay":
      return "different entries for pods on other nodes";
    case "sysctl":
      return `missing sysctl ${difference.key}=${difference.after}`;
    case "cluster":
      return CLUSTER_FACTS[difference.fact];
    default:
      return describeItem(difference);
  }
}

/** An address as a command has it, with its link. */
export function addressText({ ip, length, peer, link }: Address): string {
  return `${formatIp(ip)}/${length} dev ${link}${peer === null ? "" : ` peer ${formatIp(peer)}`}`;
}

const CLUSTER_FACTS: Readonly<Record<ClusterFact, string>> = {
  "etcd-peer": "missing etcd peer address",
  "etcd-move": "missing etcd member update",
  announced: "flannel announces a different address",
  "node-ip": "missing restart with the new node address",
  settings: "different service settings",
};

const NAMES: { readonly [Kind in keyof Listed]: (item: Listed[Kind]) => string } = {
  link: ({ name }) => `interface ${name}`,
  address: (address) => `address ${addressText(address)}`,
  route: (route) =>
    `route ${routeText(route)}${route.nextHops === undefined ? "" : ` with ${route.nextHops.length} next hops`}`,
  rule: (rule: Rule) => `rule ${rule.priority} ${ruleText(rule)}`,
  neighbour: ({ ip, link, isProxy }: Neighbour) =>
    `neighbour ${isProxy ? "proxy " : ""}${formatIp(ip)} dev ${link}`,
  fdb: ({ mac, link, remote }: FdbEntry) =>
    `fdb entry ${mac} dev ${link}${remote === null ? "" : ` dst ${formatIp(remote)}`}`,
};

function describeItem<Kind extends keyof Listed>({
  kind,
  before,
  after,
  fields,
}: ItemDifference<Kind>): string {
  const name = NAMES[kind];
  if (before === null || after === null)
    return [
      ...(after === null ? [] : [`missing ${name(after)}`]),
      ...(before === null ? [] : [`extra ${name(before)}`]),
    ].join();
  const values = fields.flatMap((field) =>
    field === "attributes" && "mtu" in before && "mtu" in after
      ? describeAttributes(before, after)
      : `${field} ${show(before, field)} instead of ${show(after, field)}`,
  );
  return `${name(before)} has ${values.join(", ")}`;
}

function describeAttributes(before: Link, after: Link): readonly string[] {
  return differingAttributes(before, after).map(
    ({ attribute, from, to }) =>
      `${attributeText(attribute, from)} instead of ${attributeText(attribute, to)}`,
  );
}

/** Addresses are numbers in the model. */
const ADDRESS_FIELDS: ReadonlySet<string> = new Set(["broadcast", "local"]);

function show(item: object, field: string): string {
  const readable = (name: string, value: unknown): unknown =>
    ADDRESS_FIELDS.has(name) && typeof value === "number" ? formatIp(ipv4(value)) : value;
  const value = readable(field, Reflect.get(item, field) ?? "none");
  return typeof value === "object" ? JSON.stringify(value, readable) : String(value);
}
