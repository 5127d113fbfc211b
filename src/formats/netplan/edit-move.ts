import { isCollection, isNode, isPair, type Pair } from "yaml";
import {
  keyOf,
  type LinkEditOf,
  linesOfPair,
  type Proposal,
  type Rewrites,
  stepsOfLink,
  valueOfNode,
  type YamlPatch,
} from "#formats/editing/index.js";
import { wordSet } from "#formats/reading/index.js";
import type { LinkName } from "#model/index.js";
import { configurationIn } from "#model/index.js";
import { FAMILIES, type Family } from "#model/ip/index.js";
import type { NetplanDevice } from "./document.js";
import { dropKeys, fileFor, passing, patchDevice, setUnaddressed, withDevices } from "./edit-definition.js";
import { type DevicePart, type NetplanDevices, partsOf, passthroughsIn } from "./edit-device.js";
import { booleanOf } from "./fields.js";

const MOVED =
  wordSet(`addresses gateway4 gateway6 routes routing-policy nameservers dhcp4 dhcp6 dhcp4-overrides
  dhcp6-overrides dhcp-identifier critical optional-addresses ra-overrides ipv6-privacy ipv6-mtu
  ipv6-address-generation ipv6-address-token`);

/** Without these, the old interface would start to configure IPv6 by itself. */
const COPIED = wordSet("accept-ra link-local");

/** Moves the IP settings of a definition with their comments. Those of several files are merged as netplan merges them. */
export function moveSettings(now: () => NetplanDevices, { link, to }: LinkEditOf<"move">): Rewrites {
  return withDevices(now(), [link, to], function* (from, target) {
    const parts = partsOf(now(), link);
    const moved = parts.flatMap(({ map }) => map.items.filter((pair) => isMoved(from, keyOf(pair))));
    if (moved.some(({ value }) => hasAnchor(value)))
      yield { found: "a YAML anchor among its settings", source: from.source };
    const metrics = FAMILIES.map((family) => ({ family, metric: metricOf(now(), link, family) }));
    yield dropKeys(now(), to, target, Object.fromEntries([...COPIED].map((key) => [key, null])));
    yield setUnaddressed(now(), to, false);
    const copy = (part: DevicePart): Proposal => {
      const { file, map } = part;
      const pairs = map.items.filter((pair) => moved.includes(pair) || COPIED.has(keyOf(pair)));
      const written = pairs.map((pair) => [keyOf(pair), linesOfPair(file, pair)] as const);
      const patch = patchOf(target, pairs, passedOn(part), ({ value }) => valueOfNode(file, value));
      return patchDevice(fileFor(now(), to), target, patch, map.flow === true ? [] : written);
    };
    for (const part of parts.slice(0, -1)) yield copy(part);
    const dropped = patchOf(from, moved, parts.flatMap(passedOn), () => null);
    yield [...parts.slice(-1).flatMap(copy), ...dropKeys(now(), link, from, dropped)];
    if (from.renderer === "networkd") return;
    yield setUnaddressed(now(), link, true);
    const shifted = metrics.filter(
      ({ family, metric }) => metric !== undefined && metric !== metricOf(now(), to, family),
    );
    const passthrough = Object.fromEntries(
      shifted.map(({ family, metric }) => [`${family.name.toLowerCase()}.route-metric`, `"${metric}"`]),
    );
    if (shifted.length > 0) yield patchDevice(fileFor(now(), to), target, passing(target, passthrough));
  });
}

/** NetworkManager gives each type of interface another metric, so another default route could win after a move. */
function metricOf(devices: NetplanDevices, link: LinkName, family: Family): number | undefined {
  const managed = configurationIn(devices.managed, family);
  const routes = stepsOfLink(managed, link).flatMap(({ operation }) =>
    "route" in operation ? operation.route : [],
  );
  const connected = routes.find((route) => "protocol" in route && route.protocol === "kernel");
  return (connected ?? managed.dynamicLinks.find((lease) => lease.link === link))?.metric ?? undefined;
}

/** It could end up behind its aliases. */
function hasAnchor(node: unknown): boolean {
  if (isPair(node)) return hasAnchor(node.value);
  return (isNode(node) && node.anchor !== undefined) || (isCollection(node) && node.items.some(hasAnchor));
}

function isMoved({ fields }: NetplanDevice, key: string): boolean {
  return MOVED.has(key) && !(/^dhcp[46]$/.test(key) && booleanOf(fields, key) === false);
}

/** The IP settings that go to NetworkManager as they are. */
function passedOn(part: DevicePart): readonly Pair[] {
  return passthroughsIn(part).flatMap(({ items }) => items.filter((pair) => /^ipv[46]\./.test(keyOf(pair))));
}

function patchOf(
  device: NetplanDevice,
  own: readonly Pair[],
  passed: readonly Pair[],
  valueFor: (pair: Pair) => YamlPatch[string],
): YamlPatch {
  const keysOf = (pairs: readonly Pair[]) =>
    Object.fromEntries(pairs.map((pair) => [keyOf(pair), valueFor(pair)]));
  return { ...keysOf(own), ...passing(device, keysOf(passed)) };
}
