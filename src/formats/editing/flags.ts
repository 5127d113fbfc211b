import type { K3sConfiguration } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { ADDRESS_FLAGS, type AddressFlag, type ConfigurationEdit } from "./edit.js";

/** An edit of the flags of k3s. */
export type FlagEdit = Extract<
  ConfigurationEdit,
  { kind: "node-ip" | "flannel-backend" | "k3s-server" | "k3s-address" | "tls-san" }
>;

/** Whether an edit is one of the flags of k3s. */
export function isFlagEdit(edit: ConfigurationEdit): edit is FlagEdit {
  return ["node-ip", "flannel-backend", "k3s-server", "k3s-address", "tls-san"].includes(edit.kind);
}

/** The flags of k3s that edits set. */
export const FLAGS = ["node-ip", "flannel-backend", "server", ...ADDRESS_FLAGS] as const;

/** Their values as they are written; null where the files give none. */
export type Flags = Record<(typeof FLAGS)[number], string | null>;

/** What the files say of these flags. */
export function flagsOf(k3s: K3sConfiguration | null): Flags {
  const { nodeIp = null, flannelBackend = null, server = null } = k3s ?? {};
  return {
    "node-ip": nodeIp === null ? null : formatIPv4(nodeIp),
    "flannel-backend": flannelBackend,
    server,
    "advertise-address": joinNames(namesOfFlag(k3s, "advertise-address")),
    "bind-address": joinNames(namesOfFlag(k3s, "bind-address")),
    "node-external-ip": joinNames(namesOfFlag(k3s, "node-external-ip")),
    "tls-san": joinNames(namesOfFlag(k3s, "tls-san")),
  };
}

/** The addresses and names that the files give one such flag. */
export function namesOfFlag(k3s: K3sConfiguration | null, flag: AddressFlag): readonly string[] {
  if (flag === "tls-san") return k3s?.tlsSans ?? [];
  const values = (k3s?.otherSettings ?? []).filter(({ key }) => key === flag);
  return values.flatMap(({ value }) => value.split(",").map((name) => name.trim()));
}

/** The flags once an edit is made: `tls-san` adds up, every other one is replaced. */
export function withFlag(flags: Flags, edit: FlagEdit): Flags {
  const { flag, to } = flagOf(edit);
  const names = flags[flag]?.split(",") ?? [];
  if (edit.kind === "k3s-address")
    return { ...flags, [flag]: joinNames(names.map((name) => (name === formatIPv4(edit.from) ? to : name))) };
  return { ...flags, [flag]: flag === "tls-san" ? joinNames([...names, to]) : to };
}

function joinNames(names: readonly string[]): string | null {
  return names.length === 0 ? null : [...new Set(names)].sort().join(",");
}

/** The flag that an edit sets, and its new value. */
export function flagOf(edit: FlagEdit): { readonly flag: keyof Flags; readonly to: string } {
  if (edit.kind === "k3s-server") return { flag: "server", to: edit.url };
  if (edit.kind === "k3s-address") return { flag: edit.flag, to: formatIPv4(edit.to) };
  if (edit.kind === "tls-san") return { flag: edit.kind, to: edit.name };
  return { flag: edit.kind, to: edit.kind === "node-ip" ? formatIPv4(edit.ip) : edit.backend };
}
