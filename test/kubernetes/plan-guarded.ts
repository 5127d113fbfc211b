import { join } from "node:path";
import { openNetwork, type PlanResult, planChange } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { orFail } from "#output/terminal/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive } from "#workspace/index.js";
import { planOpened } from "../../src/commands/plan/plan.js";
import { controlPlane, onServers } from "../builders/control-plane.js";
import { type Files, withFiles } from "../builders/plan-files.js";
import { writeFiles } from "../cli/snapshot-files.js";

/** A cluster whose two config directories differ in one manifest. */
export function withManifests(before: string, after: string): Files {
  const given = { settings: onServers("disable: [servicelb]\n") };
  return {
    ...controlPlane(given, "before"),
    ...controlPlane(given, "after"),
    "before/lb.yaml": before,
    "after/lb.yaml": after,
  };
}

/**
 * `plan --guarded` from `before` to `change.yaml`, or else to `after`. With `collected`, from a snapshot that has these objects, and
 * the state of the config directory `live` if there is one.
 */
export function planGuarded(files: Files, collected?: string): PlanResult {
  return withFiles(files, (folder) => {
    const source = (tree: string) =>
      ({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }) as const;
    const [before, directory] = [
      orFail(openNetwork(source("live/s1.yaml" in files ? "live" : "before"))),
      join(folder, "state"),
    ];
    writeFiles(directory, {
      ...Object.fromEntries(renderSnapshot(before.snapshot)),
      "hosts/s2/pools.yaml": collected ?? "",
    });
    if ("change.yaml" in files) {
      const from =
        collected === undefined
          ? source("before")
          : ({ kind: "live", directory, fleet: source("before") } as const);
      const planned = orFail(planChange({ from, change: join(folder, "change.yaml"), guarded: true }));
      if (planned.plan === null) throw new Error(planned.edits.refusals[0]?.message);
      return planned.plan;
    }
    const read = changeBetween(before, orFail(openNetwork(source("after"))));
    const ends = collected === undefined ? read : orFail(changeLive(directory, read));
    return orFail(
      planOpened(ends, {
        guarded: true,
      }),
    );
  });
}
