import { formatIPv4 } from "#ip/index.js";
import type { K3sConfiguration } from "#model/index.js";
import type { ConfigurationEdit } from "./configuration-edit.js";

/** An edit of the flags of k3s. */
export type FlagEdit = Extract<ConfigurationEdit, { kind: "node-ip" | "flannel-backend" | "k3s-server" }>;

/** Whether an edit is one of the flags of k3s. */
export function isFlagEdit(edit: ConfigurationEdit): edit is FlagEdit {
  return edit.kind === "node-ip" || edit.kind === "flannel-backend" || edit.kind === "k3s-server";
}

/** The flags of k3s that edits set. */
export const FLAGS = ["node-ip", "flannel-backend", "server"] as const;

/** Their values as they are written; null where the files give none. */
export type Flags = Record<(typeof FLAGS)[number], string | null>;

/** What the files say of these flags. */
export function flagsOf(k3s: K3sConfiguration | null): Flags {
  const { nodeIp = null, flannelBackend = null, server = null } = k3s ?? {};
  return {
    "node-ip": nodeIp === null ? null : formatIPv4(nodeIp),
    "flannel-backend": flannelBackend,
    server,
  };
}

/** The flag that an edit sets, and its new value. */
export function flagOf(edit: FlagEdit): { readonly flag: keyof Flags; readonly to: string } {
  if (edit.kind === "k3s-server") return { flag: "server", to: edit.url };
  return { flag: edit.kind, to: edit.kind === "node-ip" ? formatIPv4(edit.ip) : edit.backend };
}
