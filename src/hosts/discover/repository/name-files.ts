import { baseName, wordSet } from "#formats/reading/index.js";
import { FORMAT_FACTS, FORMAT_NAMES } from "#model/index.js";
import { folderOf, type Repository } from "./candidate.js";

/** The name of another format, such as `proxmox`, may well be that of a host. */
const FOUND_FORMATS = FORMAT_NAMES.filter((format) => FORMAT_FACTS[format].signs !== null);

/** Words in paths that say what a file is, and not whose. */
const GENERIC = wordSet(`${FOUND_FORMATS.join(" ")} etc network networks networking net netcfg interfaces
  interface config configs configuration configurations conf cfg files file templates system systemd connections
  root rootfs overlay yaml yml txt nix nixos default cloud init installer static ip manager all custom
  hosts machines nodes servers backup backups src rancher`);

function ownWords(name: string): string {
  const words = name.replaceAll(/^\d+[-_]|\.d$/g, "").split(/[^A-Za-z0-9]+/);
  const own = words.filter((word) => word !== "" && !GENERIC.has(word.toLowerCase())).join("-");
  return /^\d+$/.test(own) ? "" : own;
}

/** The nearest directory above a file whose name may be a host's, with its final slash; empty for the top. */
export function homeOf(path: string): string {
  const parts = folderOf(path).split("/").slice(0, -1);
  const above = parts.includes("etc") ? parts.slice(0, parts.lastIndexOf("etc")) : parts;
  const last = above.findLastIndex((part) => ownWords(part) !== "");
  return last === -1 ? "" : `${above.slice(0, last + 1).join("/")}/`;
}

/** Names the host of a file: by a `hostname` file beside it, else by its directory. If others share that, by the file's name. */
export function nameByPath(
  { tree, name: top }: Repository,
  path: string,
  isAlone: boolean,
): { readonly name: string; readonly home?: string } {
  const home = homeOf(path);
  const own = ownWords(baseName(path));
  if (own !== "" && (!isAlone || (home === "" && !path.includes("etc/")))) return { name: validName(own) };
  const etc = /^(?:.*\/)?etc\//.exec(path)?.[0] ?? home;
  const stated =
    /^([\w-]+)[\w.-]*$/.exec(tree.read(`${etc}hostname`)?.trim() ?? "") ??
    /option hostname ['"]?(?!OpenWrt\b)([\w-]+)/.exec(tree.read(`${folderOf(path)}system`) ?? "");
  return { name: validName(stated?.[1] ?? (baseName(home.slice(0, -1)) || top)), home };
}

/** The nearest name that a fleet file accepts. */
export function validName(text: string): string {
  const name = text.replaceAll(/[^\w.-]+/g, "-").replace(/^[_.-]+/, "");
  return (/[A-Za-z]/.test(name) && name !== "any" ? name : `host-${name}`).slice(0, 58);
}

/** The name, with a number if it is taken. */
export function unusedName(base: string, taken: { readonly has: (name: string) => boolean }): string {
  let name = base;
  for (let number = 2; taken.has(name); number += 1) name = `${base}-${number}`;
  return name;
}
