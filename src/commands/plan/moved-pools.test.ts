import { expect, it } from "vitest";
import { findPinCaveats } from "#edit/pins/index.js";
import { hostId } from "#model/index.js";
import { guardedStepsOf, listLostUses } from "#plan/file/index.js";
import { isSettledBySteps } from "#plan/guarded/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { withManifests } from "../../../test/kubernetes/plan-guarded.js";
import { POOLS } from "../../../test/kubernetes/pool-manifests.js";

const POOL = "10.5.0.240-10.5.0.250";

/** Guarded steps move a pool, and remove the last address in its subnet. */
function move() {
  const files = withManifests(POOLS.metallb(POOL), POOLS.metallb("10.0.0.200-10.0.0.220"));
  const changed = {
    "before/s2.network": `${files["before/s2.network"]}Address=10.5.0.2/24\n`,
    "after/s2.network": `${files["after/s2.network"]}[CAKE]\nBandwidth=100M\n`,
  };
  const result = planFiles({ ...files, ...changed }, "auto", true);
  expect(result.outcome).toMatchObject({ kind: "guarded", proved: { kind: "nothing-to-do" } });
  return result;
}

it("A moved pool does not hide that the hosts were not scanned", () => {
  expect(move().caveats.filter(({ kind }) => kind === "pins")).toMatchObject([
    { message: expect.stringContaining("not scanned") },
  ]);
});

it.each([
  ["the cluster", 0],
  ["a host's file", 1],
])("A moved pool in %s gives `--strict` %i reasons", (place, count) => {
  const { change: proved, whole = proved, outcome, file } = move();
  const steps = file === null ? [] : guardedStepsOf(file);
  const lines = [{ kind: "metallb" as const, addresses: [POOL] }];
  const found = [{ place, lines, ...(place === "the cluster" && { isOfCluster: true as const }) }];
  const scan = () => ({ hosts: new Map([[hostId("s1"), { found, unread: [] }]]), tree: null });
  const change = { ...whole, before: proved.before, outcome, files: [] };
  const caveats = findPinCaveats(change, scan).filter((caveat) => !isSettledBySteps(caveat, steps));
  expect(listLostUses({ caveats })).toHaveLength(count);
});
