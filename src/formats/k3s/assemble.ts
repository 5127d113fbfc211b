import { type K3sFlagWord, readK3sFlags } from "#formats/commands/index.js";
import { emptyConfiguration, type HostConfiguration, type Source } from "#model/index.js";
import { SERVER_KEYS } from "./known-keys.js";
import type { NodeSettings } from "./settings.js";

/** Turns the settings of a node into its configuration; `source` is the first file. */
export function assemble(settings: NodeSettings, source: Source): HostConfiguration {
  const { values } = settings;
  const words: K3sFlagWord[] = values.map(({ key, value, ...place }) => ({
    text: `--${key}=${value}`,
    ...place,
  }));
  const { k3s, ipv6, issues } = readK3sFlags(settings.role === null ? words : [settings.role, ...words]);
  const isServer = values.some(({ key, value }) => SERVER_KEYS.has(key) && value !== "false");
  return {
    ...emptyConfiguration(),
    ipv6,
    k3s: {
      ...k3s,
      role: k3s.role ?? (isServer ? "server" : null),
      source: settings.role?.source ?? values[0]?.source ?? source,
    },
    issues: [...settings.issues, ...issues],
  };
}
