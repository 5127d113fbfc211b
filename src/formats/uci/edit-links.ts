import {
  addSection,
  bootLinks,
  dropEntry,
  dropWritten,
  type EditedKeys,
  entriesOf,
  givenKeys,
  type LinkEditOf,
  type LinkWriter,
  type Proposal,
  type Rewrites,
  setEntry,
  setKeys,
  stepwiseWriter,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { deviceOptions } from "./attributes.js";
import { SYSCTLS } from "./devices.js";
import { setBridgeVlans, setPort } from "./edit-ports.js";
import {
  addConfig,
  type EditedSection,
  interfacesOf,
  openSections,
  protoOf,
  type Sections,
  sectionsWith,
  withDevice,
} from "./edit-section.js";
import { interfaceBridgeName } from "./interface-links.js";
import { readUci } from "./read.js";

type Now = () => Sections;

/**
 * Writes `device` and `bridge-vlan` sections. An `interface` keeps its name when it gets another device, so its routes, firewall zone and
 * DHCP range follow.
 */
export const writeUciLinks: LinkWriter = stepwiseWriter(openSections, {
  add,
  remove,
  options: (now, { link, to }) => withDevice(now(), link, (device) => [setKeys(device, deviceOptions(to))]),
  join: function* (now, { link, master }) {
    yield* withDevice(now(), master, (device) => [setPort(device, link, link)]);
    yield release(now(), link);
  },
  leave: (now, { link, master }) =>
    withDevice(now(), master, function* (device) {
      const lists = [device, ...sectionsWith(now(), "bridge-vlan", "device", master)];
      yield lists.flatMap((section) => setPort(section, link, null));
      yield hold(now(), link);
    }),
  parent: (now, { link, to }) => withDevice(now(), link, (device) => [setKeys(device, { ifname: to })]),
  vlans: setBridgeVlans,
  move,
});

/** The name `PARENT.ID` alone makes a VLAN. Without `use_carrier`, netifd makes a bond poll the MII registers, which virtual NICs lack. */
function* add(now: Now, { link, type, attributes, mac, mtu }: LinkEditOf<"add">): Rewrites {
  yield setDevice(now(), link, {
    ...(type.kind === "vlan" &&
      link !== `${type.lower}.${type.id}` && { type: "8021q", ifname: type.lower, vid: type.id }),
    ...(type.kind === "bond" && { type: "bonding", policy: type.mode, use_carrier: 1 }),
    ...(type.kind === "bridge" && { type: "bridge" }),
    ...{ ...deviceOptions(attributes), enabled: null },
    ...{ ...(mac && { macaddr: mac }), ...(mtu !== null && { mtu }) },
  });
  yield hold(now(), link);
}

function setDevice(files: Sections, link: LinkName, keys: EditedKeys): Proposal {
  const device = sectionsWith(files, "device", "name", link).at(-1);
  if (device !== undefined) return setKeys(device, keys);
  return givenKeys(keys).length === 0 ? [] : addConfig(files, "device", { name: link, ...keys });
}

/** netifd brings a device up only for an interface, so an unused one gets an interface without a protocol. */
function hold(files: Sections, link: LinkName): Proposal {
  if (interfacesOf(files, link).length > 0) return [];
  const names = new Set(files.sections.map(({ parsed }) => parsed.name));
  let name = holderName(link);
  while (names.has(name)) name += "_";
  const last = files.sections.findLast((section) => section.name === "interface") ?? files.end;
  return addSection(last, `config interface '${name}'`, { device: link, proto: "none" });
}

function holderName(link: LinkName): string {
  return link.replace(/\W/g, "_");
}

function release(files: Sections, link: LinkName): Proposal {
  const isHolder = (section: EditedSection): boolean =>
    section.parsed.name?.replace(/_+$/, "") === holderName(link) &&
    protoOf(section) === "none" &&
    section.entries.length === 2;
  return interfacesOf(files, link).filter(isHolder).flatMap(dropWritten);
}

function* remove(now: Now, { link }: LinkEditOf<"remove">): Rewrites {
  const interfaces = interfacesOf(now(), link);
  const routes = interfaces.flatMap(({ parsed }) =>
    ["route", "route6"].flatMap((type) => sectionsWith(now(), type, "interface", parsed.name ?? "")),
  );
  const own = [
    ...sectionsWith(now(), "device", "name", link),
    ...sectionsWith(now(), "bridge-vlan", "device", link),
  ];
  const links = () => bootLinks(readUci(now().tree, now().end.file.path));
  const type = links().find(({ name }) => name === link)?.type;
  yield [...interfaces, ...routes, ...own].flatMap(dropWritten);
  if (type?.kind === "vlan" && !links().some(({ name, isUp }) => name === type.lower && isUp))
    yield hold(now(), type.lower);
}

function* move(now: Now, { link, to }: LinkEditOf<"move">): Rewrites {
  if (interfacesOf(now(), link).some(({ parsed }) => interfaceBridgeName(parsed) !== null))
    yield* withDevice(now(), link, () => []);
  yield release(now(), to);
  const [interfaces, devices] = [interfacesOf(now(), link), sectionsWith(now(), "device", "name", link)];
  // On an interface, these describe its device, unless that has a section.
  const hardware =
    devices.length > 0 ? [] : interfaces.flatMap((section) => entriesOf(section, "mtu", "macaddr"));
  const sysctls = devices.flatMap((section) => entriesOf(section, ...SYSCTLS.keys()));
  const names = interfaces.flatMap((section) => entriesOf(section, "device", "ifname"));
  yield [
    ...names.filter(({ value }) => value === link).flatMap((entry) => setEntry(entry, to)),
    ...[...hardware, ...sysctls].flatMap(dropEntry),
  ];
  for (const { key, value } of hardware) yield setDevice(now(), link, { [key]: value });
  for (const { key, value } of sysctls) yield setDevice(now(), to, { [key]: value });
  yield hold(now(), link);
}
