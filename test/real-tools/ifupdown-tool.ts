import type { Flavour } from "#formats/ifupdown/index.js";
import type { RealTool } from "./trial.js";

const VERSIONS = { ifupdown: "0.8.41", ifupdown2: "3.0.0" };

/** Debian's package of that name. */
export function ifupdownTool(name: Flavour): RealTool {
  return {
    name,
    dialect: "ifupdown",
    entry: "etc/network/interfaces",
    host: { os: "debian", versions: { [name]: VERSIONS[name] } },
    packages: name === "ifupdown" ? ["ifupdown", "net-tools"] : ["net-tools"],
    start: "mkdir -p /run/network /run/lock; ifup -a",
  };
}
