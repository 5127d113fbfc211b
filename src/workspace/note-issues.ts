import { distinctBy, type Issue } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";

/** A network with more issues, each only once. The errors among them are damage. */
export function noteIssues(network: Network, found: readonly Issue[]): Network {
  if (found.length === 0) return network;
  const keyOf = ({ message, source }: Issue): string => `${source?.file} ${source?.line} ${message}`;
  const known = new Set(network.issues.map(keyOf));
  const issues = distinctBy(found, keyOf).filter((issue) => !known.has(keyOf(issue)));
  return {
    ...network,
    issues: [...network.issues, ...issues],
    damage: [...network.damage, ...issues.filter(({ severity }) => severity === "error")],
  };
}
