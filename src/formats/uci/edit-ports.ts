import {
  addEntries,
  countingEntry,
  dropEntry,
  dropWritten,
  entriesOf,
  type LinkEditOf,
  type Proposal,
  type Rewrites,
  type Section,
  setEntry,
  setKeys,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { readBridgeVlans, vlanIdOf } from "./bridge-vlans.js";
import { rewriteRaw, takeWord } from "./edit-address.js";
import {
  addConfig,
  type EditedSection,
  interfacesOf,
  protoOf,
  type Sections,
  sectionsWith,
  withDevice,
} from "./edit-section.js";

type Now = () => Sections;

/** UCI has no ranges, and a file with many more sections is unreadable. */
const MAX_VLANS = 64;

/** Lists a port in a section as `word`, such as `lan1:t`; null removes it. */
export function setPort(section: EditedSection, port: string, word: string | null): Proposal {
  const entries = portsIn(section);
  const [old, last] = [entries.find(({ value }) => value.split(":")[0] === port), entries.at(-1)];
  if (old !== undefined) {
    if (word !== null) return setEntry(old, word);
    return entries.some((other) => other !== old && other.firstLine === old.firstLine)
      ? takeWord(old)
      : dropEntry(old);
  }
  if (word === null) return [];
  const isOption = section.parsed.options.some(({ name, isList }) => name === last?.key && !isList);
  return last !== undefined && isOption
    ? rewriteRaw(last, (raw) => `'${raw.replace(/['"]/g, "")} ${word}'`)
    : addEntries(section, { ports: word }, entries);
}

function portsIn(section: Section): Section["entries"] {
  return entriesOf(section, countingEntry(section, "ports") === null ? "ifname" : "ports");
}

/** Writes a `bridge-vlan` section for each VLAN. */
export function setBridgeVlans(now: Now, edit: LinkEditOf<"vlans">): Rewrites {
  return withDevice(now(), edit.link, (device) =>
    (edit.isVlanAware ? filter : stopFiltering)(now, edit, device),
  );
}

/** With the first section, the bridge loses its untagged VLAN, and so does each port that no section lists. */
function* filter(now: Now, { link, ports, tagged, own }: LinkEditOf<"vlans">, device: Section): Rewrites {
  const [{ source }, count, listed] = [device, sectionsOf(now, link).length, listedPorts(now, link)];
  if (tagged.length > MAX_VLANS + count)
    yield {
      found: `${tagged.length} VLANs, each of which needs a section in UCI, so list only those in use`,
      source,
    };
  if (count === 0 && interfacesOf(now(), link).some((section) => protoOf(section) !== "none"))
    yield {
      found: `addresses on the bridge itself, which OpenWrt would cut off unless they move to \`${link}.1\``,
      source,
    };
  if (countingEntry(device, "vlan_filtering") !== null) yield setKeys(device, { vlan_filtering: 1 });
  for (const port of count === 0 ? portsIn(device).map(({ value }) => value) : ports)
    if (!listed.has(port)) yield* inVlan(now, link, 1, (section) => setPort(section, port, `${port}:u*`));
  for (const port of ports) yield* setTagged(now, link, port, tagged);
  for (const id of own) yield* inVlan(now, link, id, (section) => setKeys(section, { local: null }));
}

/** A port may have been listed only in a VLAN. */
function* stopFiltering(now: Now, { link }: LinkEditOf<"vlans">, device: Section): Rewrites {
  const listed = listedPorts(now, link);
  yield [...sectionsOf(now, link).flatMap(dropWritten), ...setKeys(device, { vlan_filtering: null })];
  for (const port of listed) yield* withDevice(now(), link, (bridge) => [setPort(bridge, port, port)]);
}

function listedPorts(now: Now, bridge: LinkName): ReadonlySet<string> {
  return new Set(
    sectionsOf(now, bridge)
      .flatMap(portsIn)
      .map(({ value }) => value.replace(/:.*/, "")),
  );
}

function sectionsOf(now: Now, bridge: LinkName): readonly EditedSection[] {
  return sectionsWith(now(), "bridge-vlan", "device", bridge);
}

function* inVlan(
  now: Now,
  bridge: LinkName,
  id: number,
  rewrite: (section: EditedSection) => Proposal,
): Rewrites {
  const found = () => sectionsOf(now, bridge).filter(({ parsed }) => vlanIdOf(parsed) === id);
  if (found().length === 0) yield addConfig(now(), "bridge-vlan", { device: bridge, vlan: id });
  yield found().flatMap(rewrite);
}

function* setTagged(now: Now, bridge: LinkName, port: LinkName, tagged: readonly number[]): Rewrites {
  const old = (readBridgeVlans(now().document).get(bridge) ?? []).flatMap(({ id, ports }) =>
    ports.filter(({ name }) => name === port).map(({ isUntagged }) => ({ id, isUntagged })),
  );
  for (const { id, isUntagged } of old)
    if (!isUntagged && !tagged.includes(id))
      yield* inVlan(now, bridge, id, (section) => setPort(section, port, null));
  for (const id of tagged)
    if (!old.some((vlan) => vlan.id === id))
      yield* inVlan(now, bridge, id, (section) => setPort(section, port, `${port}:t`));
}
