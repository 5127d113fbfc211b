import { parseNetplanStatements } from "#formats/netplan/index.js";
import { parseNetworkdStatements } from "#formats/networkd/index.js";
import type { ActivatedFile } from "./activated-file.js";

/** The virtual interfaces whose change a reload of networkd ignores, so that it would take effect untested at the next boot. */
interface ChangedLinks {
  /** networkd never deletes an interface. */
  readonly removed: readonly string[];
  /** It sets the options of existing bridges and WireGuard interfaces when it starts. */
  readonly needsRestart: boolean;
  /** It sets those of other kinds only when it creates them (netdev.c, netdev_create_handler). */
  readonly unchangeable: readonly string[];
}

/** Compares the virtual interfaces in the old and new files of netplan or networkd. */
export function findChangedLinks(files: readonly ActivatedFile[]): ChangedLinks {
  const optionsIn = (side: "before" | "after"): ReadonlyMap<string, string> =>
    new Map(
      files.flatMap((file) => (file.at.endsWith(".yaml") ? ofNetplan : ofNetdev)(file[side] ?? "", file.at)),
    );
  const [old, young] = [optionsIn("before"), optionsIn("after")];
  const changed = [...young].filter(([name, options]) => (old.get(name) ?? options) !== options);
  return {
    removed: [...old.keys()].filter((name) => !young.has(name)),
    needsRestart: changed.length > 0,
    unchangeable: changed.flatMap(([name, options]) =>
      /^bridges|=(bridge|wireguard)$/m.test(options) ? [] : name,
    ),
  };
}

/** Creating the interface again would delete all that depends on it, such as flannel.1, and no undo brings that back. */
export function findIgnoredOptions(files: readonly ActivatedFile[]): readonly string[] {
  return findChangedLinks(files).unchangeable.map(
    (name) => `networkd would ignore the new options of \`${name}\` until the next boot.`,
  );
}

/** The macvlans and ipvlans that get another parent. networkd would keep using the existing ones, so they have to be deleted. */
export function findMovedLinks(files: readonly ActivatedFile[]): readonly string[] {
  const parentsIn = (side: "before" | "after"): ReadonlyMap<string, string> =>
    new Map(files.flatMap((file) => listParents(file[side] ?? "", file.at)));
  const old = parentsIn("before");
  return [...parentsIn("after")].flatMap(([name, parent]) =>
    (old.get(name) ?? parent) === parent ? [] : name,
  );
}

/** A parent is known by its `[Match]` section, or in a drop-in by the unit's path. */
function listParents(text: string, at: string): readonly (readonly [name: string, parent: string])[] {
  const statements = parseNetworkdStatements(text, at);
  const match = statements.flatMap(({ key, value }) => (key.startsWith("Match.") ? `${key}=${value}` : []));
  const parent = match.length > 0 ? match.sort().join("\n") : at.replace(/\.d\/[^/]+$/, "");
  return statements
    .filter(({ key }) => /^Network\.(MAC|IP)V(LAN|TAP)$/.test(key))
    .map(({ value }) => [value, parent]);
}

type LinkOptions = readonly [name: string, options: string];

/** The name of a VLAN may contain dots, but no key starts with a digit. */
const NETPLAN_KEY = /^network\.(bonds|bridges|vlans|tunnels|vrfs|dummy-devices)\.([^.]+(?:\.\d+)*)\.(.+)$/;
const OF_NETDEV =
  /^(parameters\.(?!primary$).+|id|link|mode|local|remote|port|ttl|table|keys?(\..+)?|peers\..+)$/;

function ofNetplan(text: string, at: string): readonly LinkOptions[] {
  const links = new Map<string, readonly string[]>();
  for (const { key, value } of parseNetplanStatements(text, at)) {
    const [, kind = "", name, option = ""] = NETPLAN_KEY.exec(key) ?? [];
    if (name !== undefined)
      links.set(name, [
        ...(links.get(name) ?? [kind]),
        ...(OF_NETDEV.test(option) ? [`${option}=${value}`] : []),
      ]);
  }
  return [...links].map(([name, options]) => [name, options.toSorted().join("\n")]);
}

function ofNetdev(text: string, at: string): readonly LinkOptions[] {
  const statements = parseNetworkdStatements(text, at).filter(({ effect }) => effect !== "none");
  const name = statements.findLast(({ key }) => key === "NetDev.Name")?.value;
  const options = statements.map(({ key, value }) => `${key}=${value}`);
  return name === undefined ? [] : [[name, options.sort().join("\n")]];
}
