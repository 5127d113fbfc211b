import {
  addEntries,
  dropEntry,
  type EditedKeys,
  type EditObstacle,
  entriesOf,
  formatVlans,
  type LinkEditOf,
  type LinkWriter,
  linkWriter,
  type Proposal,
  type SectionEntry,
  setEntry,
} from "#formats/editing/index.js";
import { type ConfigurationTree, type Link, type LinkName, linkName } from "#model/index.js";
import { keyOfAttribute } from "./attributes.js";
import { dropStanzas, levelOf, mainStanza, placeStanza, startAtBoot, writeStanza } from "./edit-layout.js";
import { moveSettings } from "./edit-move.js";
import { openStanzas, type Stanzas, stanzasOf } from "./edit-stanza.js";
import { isLinkName } from "./interfaces.js";
import { bringUp } from "./ports-left-down.js";

/** Writes VLANs, bonds and bridges in the words of the host's tool: ifupdown, ifupdown2 or ifupdown-ng. */
export const writeInterfacesLinks: LinkWriter = (tree, path, edit) => {
  const files = openStanzas(tree, path);
  const parent = edit.subject === "add" && edit.type.kind === "vlan" ? edit.type.lower : edit.link;
  const [ovs] = [edit.link, "master" in edit ? edit.master : parent].flatMap((link) =>
    linesOf(files, link, "ovs-type"),
  );
  if (ovs !== undefined) return { found: "an interface of Open vSwitch", source: ovs.source };
  return linkWriter(() => files, {
    ...{ add, leave, vlans, move: moveSettings },
    join: (_, joining) => [...join(files, joining), ...keepUp(files, joining)],
    remove: (_, { link }) => dropStanzas(files, stanzasOf(files, link)),
    options: (_, { link, to }) => findUnknown(files, to) ?? writeStanza(files, link, keysOf(files, to)),
    parent: (_, { link, to }) => writeStanza(files, link, { "vlan-raw-device": to }),
  })(tree, path, edit);
};

/** The NICs that have a stanza, even one that no boot runs. */
export function listNicStanzas(tree: ConfigurationTree, path: string): readonly LinkName[] {
  const files = openStanzas(tree, path);
  return files.stanzas.flatMap((stanza) =>
    mainStanza(files, stanza.name) === stanza && levelOf(stanza) === 0 && isLinkName(stanza.name)
      ? linkName(stanza.name)
      : [],
  );
}

const HELPERS = {
  bond: ["ifenslave", "bond-mode"],
  bridge: ["bridge-utils", "bridge-ports"],
  vlan: ["vlan", "vlan-raw-device"],
} as const;

/** The packages that Debian's ifupdown needs for new interfaces, unless the files already depend on them. */
export function findMissingHelpers(
  tree: ConfigurationTree,
  path: string,
  added: readonly Link[],
): readonly string[] {
  const { flavour, isNextGeneration, stanzas } = openStanzas(tree, path);
  if (flavour !== "ifupdown" || isNextGeneration) return [];
  return added.flatMap(({ name: link, type: { kind } }) => {
    if ((kind !== "bond" && kind !== "bridge" && kind !== "vlan") || link.includes(".")) return [];
    const [name, key] = HELPERS[kind];
    return stanzas.some((stanza) => entriesOf(stanza, key).length > 0) ? [] : name;
  });
}

type Options = LinkEditOf<"options">["to"];

function linesOf(files: Stanzas, link: string, ...keys: readonly string[]): readonly SectionEntry[] {
  return stanzasOf(files, link).flatMap((stanza) => entriesOf(stanza, ...keys));
}

function add(
  files: Stanzas,
  { link, type, attributes, mac, mtu }: LinkEditOf<"add">,
): Proposal | EditObstacle {
  const isNamed = type.kind === "vlan" && link !== `${type.lower}.${type.id}`;
  const needsId = isNamed && link !== `vlan${type.id}`;
  if (needsId && files.flavour === "ifupdown" && !files.isNextGeneration)
    return {
      found: `ifupdown, which needs the name \`${type.lower}.${type.id}\` or \`vlan${type.id}\``,
      source: null,
    };
  const keys = {
    ...(isNamed && { "vlan-raw-device": type.lower }),
    ...(needsId && { "vlan-id": type.id }),
    ...(type.kind === "bond" && {
      [files.isNextGeneration ? "bond-members" : "bond-slaves"]: "none",
      "bond-mode": type.mode,
    }),
    ...(type.kind === "bridge" && { "bridge-ports": "none" }),
    ...keysOf(files, attributes),
    ...(mac !== null && { hwaddress: mac }),
    ...(mtu !== null && { mtu }),
  };
  const level = { ethernet: 0, bond: 1, bridge: 2, vlan: 2 }[type.kind];
  const place = placeStanza(files, { level, ...(type.kind === "vlan" && { parent: type.lower }) });
  return (
    findUnknown(files, attributes) ?? [...startAtBoot(files, link), ...writeStanza(files, link, keys, place)]
  );
}

function findUnknown({ flavour }: Stanzas, options: Options): EditObstacle | null {
  const unknown = Object.keys(options).find((name) => keyOfAttribute(flavour, name) === undefined);
  return unknown === undefined
    ? null
    : { found: `${flavour}, which has no option for \`${unknown}\``, source: null };
}

function keysOf({ flavour }: Stanzas, options: Options): EditedKeys {
  const spell = (name: string, value: string): string | number => {
    if (name === "bridge.stp_state") return value === "1" ? "on" : "off";
    return name === "bridge.forward_delay" ? Number(value) / 100 : value;
  };
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [
      keyOfAttribute(flavour, name),
      value && spell(name, value),
    ]),
  );
}

function portLines(files: Stanzas, master: string): readonly SectionEntry[] {
  return linesOf(files, master, "bridge-ports", "bond-slaves", "bond-members", "requires");
}

function portsIn({ value }: SectionEntry): readonly string[] {
  return value.split(/\s+/).filter((word) => word !== "none");
}

/** Where the other ports of a bond name it in their own stanzas, a new one does so too. */
function join(files: Stanzas, { link, master }: LinkEditOf<"join">): Proposal {
  const [line, stanza] = [portLines(files, master).at(-1), mainStanza(files, master)];
  const isNamedByPorts = files.stanzas.some((each) => entriesOf(each, "bond-master")[0]?.value === master);
  if (isNamedByPorts && (line === undefined || portsIn(line).length === 0))
    return [...startAtBoot(files, link), ...writeStanza(files, link, { "bond-master": master })];
  if (line !== undefined) return setEntry(line, [...portsIn(line), link].join(" "));
  return stanza ? addEntries(stanza, { [levelOf(stanza) === 1 ? "bond-slaves" : "bridge-ports"]: link }) : [];
}

/** ifupdown2 may leave a port down after it has set its bond's MAC address: see `warnOfPortsLeftDown`. */
function keepUp(files: Stanzas, { link, master }: LinkEditOf<"join">): Proposal {
  const bond = mainStanza(files, master);
  if (bond === undefined || files.flavour !== "ifupdown2" || levelOf(bond) !== 1) return [];
  if (entriesOf(bond, "hwaddress").length === 0) return [];
  return addEntries(bond, { "post-up": bringUp(link) });
}

/** A VLAN or bond that came up only as a port has to come up by itself. */
function leave(files: Stanzas, { link, master }: LinkEditOf<"leave">): Proposal {
  const stanza = mainStanza(files, link) ?? { name: link, entries: [] };
  const isNic = levelOf(stanza) === 0;
  return [
    ...portLines(files, master).flatMap((line) =>
      setEntry(
        line,
        portsIn(line)
          .filter((port) => port !== link)
          .join(" ") || "none",
      ),
    ),
    ...linesOf(files, master, "post-up")
      .filter(({ value }) => value === bringUp(link))
      .flatMap(dropEntry),
    ...stanza.entries
      .filter(
        ({ key }) => /^(?:bridge-|mstpctl-|bond-master)/.test(key) || (isNic && key.startsWith("bond-")),
      )
      .flatMap(dropEntry),
    ...(isNic
      ? []
      : [...startAtBoot(files, link), ...writeStanza(files, link, {}, placeStanza(files, { level: 1 }))]),
  ];
}

const VLAN_KEYS = [
  "bridge-vlan-aware",
  "bridge-vids",
  "bridge-pvid",
  "bridge-access",
  "bridge-allow-untagged",
];

/** Ports inherit the bridge's `bridge-vids`. One gets a line of its own only if it must differ from the others. */
function vlans(
  files: Stanzas,
  { link, isVlanAware, ports, tagged }: LinkEditOf<"vlans">,
): Proposal | EditObstacle {
  const all = portLines(files, link).flatMap(portsIn);
  if (!isVlanAware)
    return [link, ...all].flatMap((each) => linesOf(files, each, ...VLAN_KEYS)).flatMap(dropEntry);
  if (files.flavour !== "ifupdown2")
    return {
      found: "a host that is not known to run ifupdown2 (see `versions` in the fleet file)",
      source: mainStanza(files, link)?.source ?? null,
    };
  const vids = { "bridge-vids": formatVlans(tagged) || null };
  const heirs = all.filter((port) => linesOf(files, port, "bridge-vids", "bridge-access").length === 0);
  const isForAll =
    heirs.length === 0
      ? all.length === 0 && tagged.length > 0
      : heirs.every((heir) => ports.some((port) => port === heir));
  const isInherited =
    isForAll || (linesOf(files, link, "bridge-vids")[0]?.value ?? null) === vids["bridge-vids"];
  return [
    ...writeStanza(files, link, { "bridge-vlan-aware": "yes", ...(isForAll && vids) }),
    ...ports.flatMap((port) => (isInherited && heirs.includes(port) ? [] : writeStanza(files, port, vids))),
  ];
}
