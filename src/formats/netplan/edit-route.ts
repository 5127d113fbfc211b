import { isMap, isScalar, isSeq, type YAMLMap } from "yaml";
import {
  addPair,
  asGatewayKey,
  changedKeys,
  dropItem,
  type EditedKeys,
  type EditedRoute,
  flowText,
  formatDestination,
  formatGateway,
  givenKeys,
  type Old,
  type Proposal,
  pairOf,
  type RouteWays,
  setScalar,
  type YamlFile,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import {
  addListItem,
  dropNode,
  homeOf,
  type NetplanDevices,
  type PlacedNode,
  partsOf,
  setPassed,
} from "./edit-device.js";

/** A route is an item of `routes`, `gateway4` or `gateway6`. */
export const ROUTE_WAYS: RouteWays<NetplanDevices, PlacedNode> = { add, drop, replace };

function drop(old: Old<PlacedNode, EditedRoute>): readonly Proposal[] {
  return old.kind === "passed" ? [setPassed(old, formatGateway(old.from) ?? "", null)] : dropNode(old);
}

/** Written on one line if the last route is, else with one line per key. A route without a gateway needs an explicit scope. */
function add(devices: NetplanDevices, route: EditedRoute): readonly Proposal[] {
  const part = homeOf(partsOf(devices, route.link), "routes");
  if (part === null) return [];
  const keys = givenKeys({
    to: formatDestination(route),
    via: formatGateway(route),
    scope: route.gateway === null ? "link" : null,
    metric: route.metric || null,
    "on-link": route.isOnlink ? "true" : null,
  });
  const item = Object.fromEntries(keys);
  const list = pairOf(part.map, "routes")?.value;
  const last = isSeq(list) ? list.items.at(-1) : undefined;
  return [addListItem(part, "routes", isMap(last) && last.flow === true ? flowText(item) : item)];
}

function replace(
  old: Old<PlacedNode, EditedRoute>,
  to: EditedRoute,
  devices: NetplanDevices,
): readonly Proposal[] {
  if (old.from.link !== to.link) return [];
  if (old.kind === "passed") return [setPassed(old, formatGateway(old.from) ?? "", formatGateway(to))];
  if (old.kind === "value") {
    const gateway = asGatewayKey(to, { isOnlink: false });
    return gateway === null ? [] : [setGateways(devices, to.link, gateway)];
  }
  const keys = changedKeys(old.from, to, (route) => ({
    to: formatDestination(route),
    via: formatGateway(route),
    metric: route.metric,
    "on-link": String(route.isOnlink),
  }));
  return isMap(old.item) ? [setPairs(old.part.file, old.item, keys)] : [];
}

/** Updates every file that sets a gateway: netplan aborts if two differ (parse.c, handle_gateway4). */
function setGateways(devices: NetplanDevices, link: LinkName, gateway: string): Proposal {
  return partsOf(devices, link).flatMap(({ file, map }) => {
    const value = pairOf(map, gateway.includes(":") ? "gateway6" : "gateway4")?.value;
    return isScalar(value) ? setScalar(file, value, gateway) : [];
  });
}

function setPairs(file: YamlFile, map: YAMLMap, keys: EditedKeys): Proposal {
  return Object.entries(keys).flatMap(([key, value]) => {
    const pair = pairOf(map, key);
    if (pair === null) return value === null ? [] : addPair(file, map, key, String(value));
    if (value === null) return dropItem(file, map, pair);
    return isScalar(pair.value) ? setScalar(file, pair.value, String(value)) : [];
  });
}
