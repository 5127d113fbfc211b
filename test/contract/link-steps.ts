import { editLinks, type LinkEdit, type LinkEditOf } from "#formats/editing/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import {
  type ConfigFormat,
  type ConfigurationTree,
  hostId,
  type LinkAttributes,
  linkName,
} from "#model/index.js";
import { type Files, treeOf, withEdits } from "./files.js";

type Added = LinkEditOf<"add">;

function add(link: string, type: Added["type"], attributes: LinkAttributes = {}): Added {
  return { subject: "add", link: linkName(link), type, attributes, mac: null, mtu: null };
}

/** Shorthand for the steps that change VLANs, bonds and bridges. */
export const step = {
  nic: (link: string) => add(link, { kind: "ethernet" }),
  vlan: (link: string, lower: string, id: number) => add(link, { kind: "vlan", id, lower: linkName(lower) }),
  bond: (link: string, more: LinkAttributes = {}) =>
    add(link, { kind: "bond", mode: "active-backup" }, { "bond.miimon": "100", ...more }),
  bridge: (link: string) => add(link, { kind: "bridge", isVlanAware: false }, { "bridge.stp_state": "0" }),
  remove: (link: string): LinkEdit => ({ subject: "remove", link: linkName(link) }),
  options: (link: string, to: LinkEditOf<"options">["to"]): LinkEdit => ({
    subject: "options",
    link: linkName(link),
    to,
  }),
  join: (link: string, master: string): LinkEdit => ({
    subject: "join",
    link: linkName(link),
    master: linkName(master),
  }),
  leave: (link: string, master: string): LinkEdit => ({
    subject: "leave",
    link: linkName(link),
    master: linkName(master),
  }),
  parent: (link: string, from: string, to: string): LinkEdit => ({
    subject: "parent",
    link: linkName(link),
    from: linkName(from),
    to: linkName(to),
  }),
  move: (link: string, to: string): LinkEdit => ({ subject: "move", link: linkName(link), to: linkName(to) }),
  /** Without `tagged`, VLAN filtering goes off. */
  vlans: (
    link: string,
    ports: readonly string[],
    tagged: readonly number[],
    own: readonly number[] = [],
  ): LinkEdit => ({
    ...{ subject: "vlans", link: linkName(link), isVlanAware: tagged.length > 0 },
    ...{ ports: ports.map(linkName), tagged, own },
  }),
};

/** The files of a host with the NICs `eth0` and `eth1`. */
export interface HostFiles {
  readonly format: ConfigFormat;
  readonly path: string;
  readonly files: Files;
}

/** Those files as a reader gets them. */
export function treeOfHost({ files }: HostFiles): ConfigurationTree {
  const ports = ["eth0", "eth1"].map((name) => ({ name: linkName(name), mac: null, driver: null }));
  return { ...treeOf(files), host: { id: hostId("a"), os: "debian", versions: {}, ports } };
}

/** The host after some steps. Throws the message of a refusal. */
export function afterSteps(host: HostFiles, ...steps: readonly LinkEdit[]): HostFiles {
  const [read, write] = [CONFIG_FORMATS[host.format].read, CONFIG_FORMATS[host.format].writeLinks];
  if (write === undefined) throw new Error(`${host.format} has no writer`);
  const result = editLinks({ read, write }, treeOfHost(host), host.path, steps);
  if (!result.ok) throw new Error(result.error.message);
  return { ...host, files: withEdits(host.files, result.value) };
}

/** The files that some steps change, as one text. */
export function showSteps(host: HostFiles, ...steps: readonly LinkEdit[]): string {
  const { files } = afterSteps(host, ...steps);
  return Object.keys({ ...host.files, ...files })
    .filter((path) => files[path] !== host.files[path])
    .map((path) => `== ${path}\n${files[path] ?? "(deleted)\n"}`)
    .join("");
}
