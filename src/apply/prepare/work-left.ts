import type { WorkLeft } from "#apply/engine/index.js";
import type { Caveat } from "#plan/file/index.js";

const KINDS: readonly WorkLeft[] = ["mtu", "backend", "pins", "rules"];

/** The kinds of work that the caveats of a plan leave for after its run, each once. */
export function findWorkLeft(caveats: readonly Caveat[]): readonly WorkLeft[] {
  // The other caveat of kind `mtu` is about switches, and has to hold before the run.
  const after = caveats.filter(({ kind, message }) => kind !== "mtu" || message.startsWith("Pods "));
  return KINDS.filter((kind) => after.some((caveat) => caveat.kind === kind));
}
