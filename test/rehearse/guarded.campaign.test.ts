import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { GuardedSite } from "../guarded/site.js";
import { buildPointsman } from "../repository/built.js";

const site = new GuardedSite("rhguard");

beforeAll(async () => {
  buildPointsman();
  await site.open();
});
afterAll(() => site.remove());

/** Rehearses a firewall with this one rule on both agents, planned from live state. */
async function rehearse(rule: string) {
  writeFiles(site.desk, {
    "site.nft": `table inet site {\n  chain input {\n    type filter hook input priority 0;\n    ${rule}\n  }\n}\n`,
    "change.yaml":
      "version: 1\nchanges:\n  - { hosts: [n2, n3], files: [{ from: site.nft, to: /etc/site.rules }], activate: nft -f /etc/site.rules, undo: nft delete table inet site }\n",
  });
  const planned = await site.runOutside("plan", "--change", "change.yaml", "-o", "plan.json");
  expect(planned.code, planned.stdout + planned.stderr).toBe(0);
  const { code, stdout, stderr } = await site.runOutside(
    "rehearse",
    "plan.json",
    "--systemd",
    "--fleet",
    "pointsman.yaml",
    "--json",
  );
  expect(stdout, stderr).not.toBe("");
  return { code, runs: JSON.parse(stdout).runs };
}

describe("The rehearsal of a guarded plan", () => {
  it("passes if the change is harmless", async () => {
    expect(await rehearse("tcp dport 23 drop")).toMatchObject({
      code: 0,
      runs: [{ exitCode: 0, state: { whole: "new" }, isAsPromised: true }],
    });
  });

  it("fails and names the cause if the change cuts off the pods", async () => {
    expect(await rehearse("udp dport 8472 drop")).toMatchObject({
      code: 3,
      runs: [{ exitCode: 4, state: { whole: "old" }, said: expect.stringContaining("8472") }],
    });
  });
});
