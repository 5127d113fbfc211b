import type { HostName } from "./hosts.js";
import type { Planted } from "./untidy.js";

/** What an operator does about a stop. */
export type Remedy =
  | { readonly kind: "plan-option"; readonly option: string }
  | { readonly kind: "remove-line"; readonly host: HostName }
  | { readonly kind: "install-nft"; readonly host: HostName }
  | { readonly kind: "reapply"; readonly host: HostName }
  | { readonly kind: "command"; readonly command: string };

/**
 * The remedies that a message names, in the order in which a careful operator would try them. It never overrides an objection, as
 * `--skip-check` would.
 */
export function readAdvice(
  message: string,
  unloaded: readonly Planted[],
  off: readonly HostName[],
): readonly Remedy[] {
  const text = message.replaceAll(/\s+/g, " ");
  const remedies: Remedy[] = [];
  for (const { host, marker } of unloaded) {
    const isNamed = text.includes(marker) || new RegExp(`correct the file on \\W?${host}\\b`).test(text);
    const isMistake = new RegExp(`Where: \\S*hosts/${host}/`).test(text);
    if (isMistake || (isNamed && /\b(?:remove|delete|drop)\b/i.test(text)))
      remedies.push({ kind: "remove-line", host });
  }
  for (const host of off)
    if (new RegExp(`--leave-out (?:${host}|HOST)\\b`).test(text))
      remedies.push({ kind: "plan-option", option: `--leave-out ${host}` });
  if (text.includes("nmcli device reapply")) remedies.push({ kind: "reapply", host: "a2" });
  if (text.includes("Install nft there")) remedies.push({ kind: "install-nft", host: "nix" });
  for (const [, command] of text.matchAll(/`(?:pointsman )?((?:init|collect|sync)(?: [^`]*)?)`/g))
    remedies.push({ kind: "command", command: `pointsman ${command}` });
  for (const option of ["--refresh", "--guarded"])
    if (text.includes(option)) remedies.push({ kind: "plan-option", option });
  return remedies;
}
