import { judgeBridgeSizes } from "#plan/differential/index.js";
import { listUses } from "#plan/uses/index.js";
import type { ClientScene } from "./check-clients.js";
import { reopenChange } from "./check-connections.js";

/** Where a guarded step has left containers or guests without their full-size packets: a sentence, and its name for `--accept`. */
export function checkContainers(
  scene: ClientScene,
): readonly { readonly why: string; readonly name: string }[] {
  const { plan, before, after, changed, accepted } = scene;
  const change = reopenChange({ plan, ends: { before, after } });
  const judge = judgeBridgeSizes({ ...change, losses: [], loadRules: () => after });
  return listUses(change, change.intent)
    .flatMap((use) => (use.kind === "network" && changed.includes(use.host) ? (judge(use) ?? []) : []))
    .filter(({ effect, name }) => effect === "cuts-off" && !accepted.includes(name));
}
