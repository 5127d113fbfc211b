import { shellCommand } from "#model/text/index.js";

/** A line that runs a script of host/activation. The activation's `save` must run it too, so that the host program installs it. */
export function runScript(
  name: "ifupdown" | "nftables" | "firewalld" | "ufw" | "resolver" | "node",
  ...words: readonly string[]
): string {
  return `sh "$SAVED/${name}.sh" ${shellCommand(words)}`;
}
