import type { Placed } from "#formats/systemd/index.js";
import type { YamlEntry, YamlTree } from "#formats/yaml/index.js";
import type { Source } from "#model/index.js";
import { checkDefinition } from "./check-definition.js";
import { DEVICE_KINDS, type Definition, type DeviceKind, type Renderer } from "./document.js";
import { type Evaluator, OLDEST, report, reportFor } from "./evaluate.js";
import { addFields, entriesOf, fieldsOf, itemsOf, joinFields, scalarsIn, textOf } from "./fields.js";
import { VXLAN_KEYS } from "./grammar-tunnels.js";
import { say } from "./messages.js";
import { isProfileFile } from "./profile-files.js";

/** The settings from the files read so far. */
export interface Definitions {
  readonly judge: Evaluator;
  readonly byId: Map<string, Growing>;
  /** The patch ports of Open vSwitch, which are links without a definition. */
  readonly patchPorts: Map<string, Source>;
  /** The contents of the top-level `openvswitch` key in all files. */
  readonly openVswitch: Map<string, YamlTree[]>;
  /** The last top-level renderer in any file; it applies to earlier files too. */
  renderer: Placed<string> | null;
}

interface Growing extends Omit<Definition, "renderer"> {
  readonly fields: Map<string, YamlTree[]>;
  /** The renderer that preceded it in the section where it first appeared. */
  readonly inherited: string | null;
  isMatchedById: boolean;
}

/** The file being processed: the definitions that it mentions, and the ids that it references before they are defined. */
interface Pass {
  readonly met: Set<Growing>;
  readonly missing: Map<string, { readonly source: Source; readonly by: Growing }>;
}

/**
 * Overlays one file on the earlier ones and runs netplan's immediate checks: by the end of the file, each definition must be complete
 * and each id that it references defined (parse.c, handle_network_type and process_document).
 */
export function addFile(all: Definitions, tree: YamlTree): void {
  const pass: Pass = { met: new Set(), missing: new Map() };
  const networks = joinFields([tree]).get("network") ?? [];
  for (const { key, value } of networks.flatMap(entriesOf)) {
    const kind = DEVICE_KINDS.find((known) => known === key);
    if (kind !== undefined) addSection(all, pass, kind, value);
    if (key === "renderer") all.renderer = scalarsIn(value)[0] ?? null;
    if (key === "openvswitch" && value.kind === "map") addFields(all.openVswitch, value);
    const patchPorts = key === "openvswitch" ? itemsOf(joinFields([value]), "ports").flatMap(scalarsIn) : [];
    for (const port of patchPorts) all.patchPorts.set(port.value, port.source);
  }
  reportMissing(all, pass);
  for (const each of pass.met) checkDefinition(settled(all, each), all.judge);
}

/** NetworkManager waits for the lower link of a VLAN, and for the peer of a pair, by its name. */
function reportMissing(all: Definitions, pass: Pass): void {
  for (const [id, { source, by }] of pass.missing) {
    if (all.patchPorts.has(id)) continue;
    const isOptional = ["vlans", "virtual-ethernets"].includes(by.kind) && rendererOf(all, by) !== "networkd";
    // The versions under which NetworkManager writes such a file accept it.
    const isSaved = isProfileFile(source.file) && all.judge.host?.versions.netplan === undefined;
    if (isOptional && isSaved) continue;
    if (isOptional) reportFor(all.judge, OLDEST, say.undefinedInterface(source, id));
    else report(all.judge, say.undefinedInterface(source, id));
  }
}

/** The definitions in order of first appearance. */
export function definitionsOf(all: Definitions): readonly Definition[] {
  return [...all.byId.values()].map((each) => settled(all, each));
}

function addSection(all: Definitions, pass: Pass, kind: DeviceKind, section: YamlTree): void {
  let inherited: string | null = null;
  for (const entry of entriesOf(section)) {
    const { key: id, source } = entry;
    if (id === "renderer") {
      inherited = scalarsIn(entry.value)[0]?.value ?? null;
      continue;
    }
    const own = all.byId.get(id) ?? { kind, id, source, fields: new Map(), inherited, isMatchedById: false };
    all.byId.set(id, own);
    pass.missing.delete(id);
    if (own.kind === kind) addPart(all, pass, own, entry);
    else report(all.judge, say.conflict(source, id, `definitions in both \`${own.kind}\` and \`${kind}\``));
  }
}

function addPart(all: Definitions, pass: Pass, own: Growing, { value }: YamlEntry): void {
  if (value.kind !== "map") return;
  if (own.kind === "tunnels") for (const key of Object.keys(VXLAN_KEYS)) own.fields.delete(key);
  const before = new Map(["gateway4", "gateway6"].map((key) => [key, textOf(own.fields, key)]));
  addFields(own.fields, value);
  for (const [key, earlier] of before) checkGateway(all.judge, key, earlier, textOf(own.fields, key));
  own.isMatchedById ||= !own.fields.has("match");
  for (const { value: id, source } of idsNamedIn(value))
    if (!all.byId.has(id)) pass.missing.set(id, { source, by: own });
  if (pass.missing.size === 0 && !pass.met.has(own)) checkDefinition(settled(all, own), all.judge);
  pass.met.add(own);
}

/** Older versions abort if a gateway is redefined with a different value. */
function checkGateway(
  evaluator: Evaluator,
  key: string,
  earlier: Placed<string> | null,
  later: Placed<string> | null,
): void {
  if (earlier === null || later === null || earlier.value === later.value) return;
  const found = `\`${earlier.value}\` and \`${later.value}\``;
  reportFor(evaluator, { before: "1.0.1" }, say.conflict(later.source, key, `two values (${found})`));
}

function idsNamedIn(part: YamlTree): readonly Placed<string>[] {
  const fields = joinFields([part]);
  const parameters = fieldsOf(fields, "parameters");
  const values = ["interfaces", "link", "peer"].flatMap((key) => fields.get(key) ?? []);
  const perPort = ["path-cost", "port-priority"].flatMap((key) => parameters.get(key) ?? []);
  return [
    ...[...values, ...(parameters.get("primary") ?? [])].flatMap(scalarsIn),
    ...perPort.flatMap(entriesOf).map(({ key, source }) => ({ value: key, source })),
  ];
}

function settled(all: Definitions, growing: Growing): Definition {
  const { kind, id, source, fields, isMatchedById } = growing;
  return { kind, id, source, fields, isMatchedById, renderer: rendererOf(all, growing) };
}

function rendererOf(all: Definitions, { kind, fields, inherited }: Growing): Renderer {
  const own = textOf(fields, "renderer")?.value;
  const name = (own === "sriov" ? null : own) ?? inherited ?? all.renderer?.value;
  return name === "NetworkManager" || kind === "nm-devices" ? "NetworkManager" : "networkd";
}
