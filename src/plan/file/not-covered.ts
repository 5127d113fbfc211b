import { few } from "#model/text/index.js";
import type { DownHost } from "./down-hosts.js";
import type { Caveat } from "./schema.js";

/** What a plan leaves out, each in a few words. */
export function listNotCovered({
  down = [],
  caveats = [],
}: {
  readonly down?: readonly DownHost[];
  readonly caveats?: readonly Caveat[];
}): readonly string[] {
  const hosts = down.map(({ host, isLeftOut }) => `\`${host}\` (${isLeftOut ? "left out" : "down"})`);
  return [
    ...(hosts.length > 0 ? [few(hosts)] : []),
    ...new Set(caveats.flatMap(({ notCovered }) => notCovered ?? [])),
  ];
}
