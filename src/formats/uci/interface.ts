import type { ConfigurationDraft } from "#formats/reading/index.js";
import { type LinkName, MAIN_TABLE, operation } from "#model/index.js";
import { type Family, familyOf, hostPrefix, isIPv6, isLoopbackIp, prefix } from "#model/ip/index.js";
import type { InterfaceAddress } from "./addresses.js";
import type { UciSection } from "./document.js";
import { addStep } from "./draft.js";
import type { GivenRoute } from "./routes.js";
import { addRule, lookup } from "./rules.js";

/** An interface of netifd that comes up, as its addresses and routes need it. */
export interface UciInterface {
  readonly section: UciSection;
  readonly unit: string;
  readonly link: LinkName;
  readonly metric: number;
  /** `ip4table` and `ip6table`. */
  readonly tables: Readonly<Record<Family["name"], number>>;
  /** Other software, such as OpenVPN, gives its link an address. */
  readonly isAddressedLater: boolean;
}

/**
 * Adds a route as netifd does: RTPROT_STATIC, replacing one with the same prefix, table and metric (system-linux.c, system_rt). A route
 * that waits for an address is assumed to be valid for that address.
 */
export function addRoute(up: UciInterface, given: GivenRoute, draft: ConfigurationDraft): void {
  const { link, metric } = up;
  const table = up.tables[familyOf(given.destination.address).name];
  const route = operation.route({ link, metric, table, protocol: "static", ...given });
  const later = up.isAddressedLater ? { isOnlink: route.gateway !== null, preferredSource: null } : {};
  addStep(draft, up.unit, { kind: "route-replace", route: { ...route, ...later } }, given.source);
}

/** Adds addresses with the routes and rules that come with them. */
export function addAddresses(
  up: UciInterface,
  addresses: readonly InterfaceAddress[],
  draft: ConfigurationDraft,
): void {
  for (const address of addresses) {
    if (up.link === "lo" && isLoopbackIp(address.ip)) continue;
    const added = operation.address({ link: up.link, ...address });
    addStep(draft, up.unit, { kind: "address-add", address: added }, address.source);
    const table = up.tables[familyOf(address.ip).name];
    if (up.metric !== 0 || table !== MAIN_TABLE) moveSubnetRoute(up, address, draft);
    if (table !== MAIN_TABLE) addAddressRules(up, address, draft);
  }
}

/** If the interface has its own metric or table, netifd replaces the kernel's connected route (interface_handle_subnet_route). */
function moveSubnetRoute(up: UciInterface, address: InterfaceAddress, draft: ConfigurationDraft): void {
  const destination = prefix(address.peer ?? address.ip, address.length);
  if (destination.length === 32 && !isIPv6(address.ip)) return;
  const key = {
    table: MAIN_TABLE,
    destination,
    type: null,
    gateway: null,
    link: up.link,
    metric: 0,
    scope: null,
  };
  addStep(draft, up.unit, { kind: "route-delete", route: key }, address.source);
  addRoute(up, { destination, source: address.source }, draft);
}

/** netifd's interface_add_addr_rules: from an address, and to its network. */
export const RULE_PRIORITIES = { from: 10_000, to: 20_000 } as const;

function addAddressRules(
  { unit, tables }: UciInterface,
  { ip, length, source }: InterfaceAddress,
  draft: ConfigurationDraft,
): void {
  const action = lookup(tables[familyOf(ip).name]);
  addRule(draft, { unit, source }, { priority: RULE_PRIORITIES.from, from: hostPrefix(ip), action });
  addRule(draft, { unit, source }, { priority: RULE_PRIORITIES.to, to: prefix(ip, length), action });
}
