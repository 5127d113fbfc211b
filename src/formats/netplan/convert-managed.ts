import { readWrittenProfiles } from "#formats/networkmanager/index.js";
import { issueIn } from "#formats/reading/index.js";
import {
  emptyConfiguration,
  groupBy,
  type HostConfiguration,
  type HostFacts,
  type Issue,
  isAtLeast,
  type LinkName,
} from "#model/index.js";
import { isIPv6 } from "#model/ip/index.js";
import { labelOf } from "./check-definition.js";
import type { NetplanDevice } from "./document.js";
import { booleanOf, fieldsOf, nodeOf } from "./fields.js";
import { say } from "./messages.js";
import type { NetplanNames } from "./names.js";
import { findMasters } from "./ports.js";
import { type ProfileSurroundings, writeProfiles } from "./write-profile.js";

/** The first version that passes `routing-policy` to NetworkManager, and the oldest known to pass on a metric without DHCP. */
const WITH_RULES = "1.1.2";

/** What a cold boot does with the definitions that go to NetworkManager, and the links that it gives to each. */
export function convertManaged(
  devices: readonly NetplanDevice[],
  names: NetplanNames,
  host: HostFacts | undefined,
): { readonly configuration: HostConfiguration; readonly names: NetplanNames } {
  const managed = devices.filter(
    ({ renderer, id }) => renderer === "NetworkManager" && names.get(id)?.length !== 0,
  );
  if (managed.length === 0) return { configuration: emptyConfiguration(), names };
  const isRecent = isAtLeast(host, "netplan", WITH_RULES);
  const surroundingsOf = surroundings(devices, names, isRecent !== false);
  const taken = new Set(
    devices.flatMap(({ id, renderer }) => (renderer === "networkd" ? (names.get(id) ?? []) : [])),
  );
  const left =
    host === undefined ? undefined : { ...host, ports: host.ports.filter(({ name }) => !taken.has(name)) };
  const profiles = managed.flatMap((device) => writeProfiles(device, surroundingsOf(device)));
  const { configuration, links } = readWrittenProfiles(profiles, left);
  const bySource = groupBy(links, ({ source }) => source);
  const linksOf = ({ source }: NetplanDevice): readonly LinkName[] =>
    (bySource.get(source) ?? []).map(({ value }) => value);
  const issues = [
    ...configuration.issues,
    ...managed.flatMap((device) => reportUnwritten(device, isRecent)),
    ...reportMixed(devices),
  ];
  return {
    configuration: { ...configuration, issues },
    names: new Map([...names, ...managed.map((device) => [device.id, linksOf(device)] as const)]),
  };
}

function surroundings(
  devices: readonly NetplanDevice[],
  names: NetplanNames,
  isRecent: boolean,
): (device: NetplanDevice) => ProfileSurroundings {
  const masters = findMasters(devices);
  const byId = new Map(devices.map((device, index) => [device.id, { device, index }]));
  const uuidOf = (id: string): string =>
    `00000000-0000-4000-8000-${String(byId.get(id)?.index).padStart(12, "0")}`;
  const lowerOf = (id: string): string => {
    const below = byId.get(id)?.device;
    if (below === undefined || below.match === null) return id;
    const uuid = nodeOf(fieldsOf(below.fields, "networkmanager"), "uuid");
    return names.get(id)?.[0] ?? (uuid?.kind === "scalar" ? uuid.text : uuidOf(id));
  };
  return ({ id, own, setName }) => ({
    renamed: setName === null ? null : (names.get(id)?.[0] ?? null),
    master: masters.get(id) ?? null,
    lower: own.kind === "vlan" ? lowerOf(own.lower.value) : null,
    uuid: uuidOf(id),
    writes: { hasRules: isRecent, hasMetricWithoutDhcp: isRecent },
  });
}

function reportUnwritten(
  { rules, fields, addresses }: NetplanDevice,
  isRecent: boolean | null,
): readonly Issue[] {
  const metric = nodeOf(fieldsOf(fields, "dhcp4-overrides"), "route-metric");
  const isMetricOpen =
    metric !== null &&
    isRecent === null &&
    addresses.some(({ ip }) => !isIPv6(ip)) &&
    !booleanOf(fields, "dhcp4");
  const ofRules = rules.flatMap(({ priority, source, family }) => {
    if (priority === null) return issueIn(family, say.ruleNotWritten(source, "because it has no `priority`"));
    if (isRecent === false)
      return issueIn(family, say.ruleNotWritten(source, `in versions before ${WITH_RULES}`));
    return isRecent === null ? issueIn(family, say.needsVersion(source, "routing-policy")) : [];
  });
  return [...ofRules, ...(isMetricOpen ? [say.needsVersion(metric.source, "route-metric")] : [])];
}

/** Each daemon configures only its own links. */
function reportMixed(devices: readonly NetplanDevice[]): readonly Issue[] {
  const renderers = new Map(devices.map(({ id, renderer }) => [id, renderer]));
  return devices.flatMap((device) => {
    const { own, ports, renderer } = device;
    const lower = "lower" in own && own.lower !== null && renderer === "networkd" ? [own.lower] : [];
    return [...ports, ...lower]
      .filter(({ value }) => (renderers.get(value) ?? renderer) !== renderer)
      .map(({ value, source }) => say.renderer(source, labelOf(device), value));
  });
}
