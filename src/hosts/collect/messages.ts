import type { UnreadRules } from "#hosts/probe/index.js";
import { quoted } from "#model/text/index.js";

/** All that this folder says. */
export const say = {
  notWhole: "the host's answer was cut off",
  missing: (files: readonly string[]): string => `the host could not give ${quoted(files)}`,
  unreadRules: (unread: readonly UnreadRules[]): string => {
    const of = (why: UnreadRules["why"]): string =>
      quoted(unread.filter((each) => each.why === why).map(({ file }) => file));
    const reasons = [
      ...(of("no-root") === "" ? [] : [`only root may read ${of("no-root")}`]),
      ...(of("no-tool") === "" ? [] : [`the host has no tool for ${of("no-tool")}`]),
      ...(of("failed") === "" ? [] : [`the tools for ${of("failed")} failed`]),
    ];
    const what = unread.every(({ file }) => file === "wireguard.txt")
      ? "who its WireGuard peers are"
      : "what its packet filters do";
    return `${what} is not known: ${reasons.join("; ")}`;
  },
} as const;
