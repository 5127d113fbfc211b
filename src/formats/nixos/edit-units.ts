import { bootLinks, type EditedKeys, givenKeys, type Rewrites, stepsOfLink } from "#formats/editing/index.js";
import {
  COPIED_KEYS,
  IP_KEYS,
  IP_SECTIONS,
  prefixBefore,
  type UnitPlace,
  type UnitVlans,
  type UnitWriter,
} from "#formats/networkd/index.js";
import { isSameList, type LinkName } from "#model/index.js";
import {
  bindingsOf,
  type Modules,
  moveBindings,
  type NixText,
  putItem,
  putOption,
  textOf,
} from "./edit-bindings.js";
import { writeString } from "./edit-insert.js";
import type { OptionNames } from "./edit-options.js";
import { linkOptions } from "./edit-style.js";

const NETWORKS = ["systemd", "network", "networks"];
const NETDEVS = ["systemd", "network", "netdevs"];

/** Rewrites the units of `systemd.network`. */
export function nixosUnits(now: Modules): UnitWriter {
  return {
    links: () => bootLinks(now().configuration),
    own: (link) => own(now, link),
    create: (link, sections) => {
      const sets = Object.entries(sections).map(([name, keys]) => [optionOf(name), writeKeys(keys)]);
      return [putOption(now, netdevOf(now, link), Object.fromEntries(sets))];
    },
    remove: (link) => [
      [netdevOf(now, link), unitNaming(now, NETWORKS, link)].flatMap((unit) =>
        unit ? putOption(now, unit, null) : [],
      ),
    ],
    set: (place, keys) => set(now, place, keys),
    stack: (lower, vlan, isOn) => stack(now, networkOf(now, lower), vlan, isOn),
    setVlans: (link, vlans) => [putOption(now, [...networkOf(now, link), "bridgeVLANs"], writeVlans(vlans))],
    move: (from, to) => move(now, from, to),
  };
}

/** The unit that has exactly this name in `matchConfig` or `netdevConfig`. */
function unitNaming(now: Modules, kind: OptionNames, link: LinkName): OptionNames | null {
  const names = bindingsOf(now, kind, (rest) => /^name$/i.test(rest.at(-1) ?? ""));
  const unit = names.find((one) => textOf(one) === writeString(link))?.path[kind.length];
  return unit ? [...kind, unit] : null;
}

function netdevOf(now: Modules, link: LinkName): OptionNames {
  return unitNaming(now, NETDEVS, link) ?? [...NETDEVS, `20-${link}`];
}

function networkOf(now: Modules, link: LinkName): OptionNames {
  const { base, isNetworkd } = linkOptions(now().configuration, link);
  if (isNetworkd) return base;
  const loose = bindingsOf(
    now,
    NETWORKS,
    ([, name, key]) => name === "name" || (name === "matchConfig" && key !== undefined),
  )
    .filter((one) => !/^"[\w.-]+"$/.test(textOf(one)) || !/^name$/i.test(one.path.at(-1) ?? ""))
    .map(({ path }) => path[NETWORKS.length] ?? "");
  return unitNaming(now, NETWORKS, link) ?? [...NETWORKS, `${prefixBefore(loose)}-${link}`];
}

function* own(now: Modules, link: LinkName): Rewrites {
  const [{ configuration }, unit] = [now(), networkOf(now, link)];
  const source = stepsOfLink(configuration, link)[0]?.source ?? null;
  const other = bootLinks(configuration).find(
    ({ name }) => name !== link && isSameList(linkOptions(configuration, name).base, unit),
  );
  if (other !== undefined) yield { found: `a unit that also matches \`${other.name}\``, source };
  if (bindingsOf(now, unit).length > 0) return;
  if (linkOptions(configuration, link).isNetworkd) yield { found: "a computed unit", source };
  yield putOption(now, unit, { name: writeString(link) });
}

function optionOf(section: string): string {
  return section === "BridgeVLAN" ? "bridgeVLANs" : `${section.toLowerCase()}Config`;
}

/** NixOS checks that numbers and booleans are not strings; nixos/modules/system/boot/networkd.nix. */
function writeKeys(keys: EditedKeys): Readonly<Record<string, NixText>> {
  const isBare = (key: string, value: string): boolean =>
    key !== "MTUBytes" && /^(?:\d+|true|false)$/.test(value);
  return Object.fromEntries(
    givenKeys(keys).map(([key, value]) => [key, isBare(key, value) ? value : writeString(value)]),
  );
}

/** Keys of `[Network]` that may be written as an option of the unit. */
const SHORT: Readonly<Record<string, string>> = { Bond: "bond", Bridge: "bridge", DHCP: "DHCP" };

function* set(now: Modules, [link, kind, section]: UnitPlace, keys: EditedKeys | null): Rewrites {
  const unit = kind === "network" ? networkOf(now, link) : netdevOf(now, link);
  if (keys === null) return yield putOption(now, [...unit, optionOf(section)], null);
  for (const key of Object.keys(keys)) {
    if (SHORT[key] !== undefined) yield putOption(now, [...unit, SHORT[key]], null);
    yield putOption(now, [...unit, optionOf(section), key], writeKeys(keys)[key] ?? null);
  }
}

function* stack(now: Modules, unit: OptionNames, vlan: LinkName, isOn: boolean): Rewrites {
  const options = [
    [...unit, "vlan"],
    [...unit, "networkConfig", "VLAN"],
  ];
  if (isOn) return yield* putItem(now, [...unit, "vlan"], vlan, true);
  for (const option of options) {
    const text = bindingsOf(now, option)
      .map(textOf)
      .join()
      .replace(/[\s[\]]/g, "");
    if (text === writeString(vlan)) yield putOption(now, option, null);
    else if (text.includes(writeString(vlan))) yield* putItem(now, option, vlan, false);
  }
}

function writeVlans({ ranges, pvid, untagged }: UnitVlans): string {
  const items = [
    ...(pvid === null ? [] : [`PVID = ${pvid};`]),
    ...untagged.map((id) => `EgressUntagged = ${id};`),
    ...ranges.map((range) => `VLAN = ${writeString(range)};`),
  ];
  return `[ ${items.map((item) => `{ ${item} } `).join("")}]`;
}

function* move(now: Modules, from: LinkName, to: LinkName): Rewrites {
  const [old, heir] = [networkOf(now, from), networkOf(now, to)];
  for (const key of COPIED_KEYS)
    for (const binding of bindingsOf(now, [...old, "networkConfig", key]))
      yield putOption(now, [...heir, "networkConfig", key], textOf(binding));
  const moved = bindingsOf(now, old, ([name, key]) => {
    const word = (name === "networkConfig" ? key : name) ?? "";
    return (IP_KEYS.test(word) || IP_SECTIONS.test(word)) && !COPIED_KEYS.includes(word);
  });
  yield* moveBindings(now, moved, heir, (text) => text.replaceAll(writeString(from), writeString(to)));
}
