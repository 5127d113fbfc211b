import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { need } from "#model/index.js";
import { changeLive, edit, openNetwork } from "#workspace/index.js";
import { controlPlane } from "../../../test/builders/control-plane.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import type { PlanResult } from "../index.js";
import { planOpened } from "./plan.js";

const USES_SET = `*filter
:INPUT ACCEPT [0:0]
-A INPUT -m set --match-set banned src -j DROP
COMMIT
`;

/** The plan for a new address of `a1`, from a snapshot in which `s1` has a rule with a set and lacks these files. */
function planWithout(...unread: readonly string[]): PlanResult {
  const change = "version: 1\nchanges:\n  - renumber: { a1: 10.0.0.30 }\n";
  return withFiles({ ...controlPlane({ servers: 1 }), "change.yaml": change }, (folder) => {
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder } as const;
    const state = join(folder, "state");
    writeFiles(state, {
      ...Object.fromEntries(renderSnapshot(need(openNetwork(from)).snapshot)),
      "hosts/s1/iptables-nft.txt": USES_SET,
      "hosts/s1/ipset.txt": "create banned hash:ip family inet\n",
    });
    for (const name of unread) rmSync(join(state, "hosts/s1", name));
    const { before, after, details } = need(edit({ from, change: join(folder, "change.yaml") }));
    const ends = need(changeLive(state, { ...details, before, after: after ?? before }));
    return need(
      planOpened(ends, {
        names: { from: ".", to: "change.yaml" },
        ...{ strategy: "auto", version: "0" },
      }),
    );
  });
}

it.each([
  ["nft.json", "nft"],
  ["ipset.txt", "ipset"],
])("A plan that is unknown without %s names the program `%s` and its host", (file, tool) => {
  const { outcome, missingTools } = planWithout(file);
  expect(missingTools).toEqual([tool]);
  expect(outcome).toMatchObject({ kind: "unknown", why: expect.stringContaining("the firewall of s1,") });
});

it("The same change is proved once both programs have been run", () => {
  expect(planWithout().outcome.kind).toBe("proved");
});
