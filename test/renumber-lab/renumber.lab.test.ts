import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { STATE_FOLDER } from "#model/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess, quickPlan } from "./trials.js";
import { startWriters, type Writers } from "./writers.js";

/** Rollback is tested in cases.campaign.test.ts. bench/renumber.js measures member downtime. */
const { places, remove } = testPlaces("renum");
let lab: RenumberLab;
let writers: Writers;

beforeAll(async () => {
  lab = await RenumberLab.boot({ name: "renumber", places, agents: 1 });
  writers = await startWriters(lab);
});

afterAll(async () => {
  await lab.remove();
  await remove();
});

/** In the operator's copies, where `init` leaves a mark; the hosts keep theirs. */
function writeTokens(token: string): void {
  for (const tree of [lab.tree("before"), lab.tree("after")])
    for (const path of lab.nodes.map(({ name }) => `${tree}/${name}/config.yaml`))
      writeFileSync(path, readFileSync(path, "utf8").replace(/^token: .*/m, `token: ${token}`));
}

describe("Three servers and an agent", () => {
  it("move to another subnet by `plan` and `apply` after a snapshot, keep their token, and lose no write", async () => {
    writeTokens("secret-not-copied");
    const applied = await lab.apply(await quickPlan(lab), "--log-watch", "0").ended;
    writeTokens("of-this-lab");

    expectSuccess(applied);
    expect(applied.stderr).toContain("etcd loses quorum");
    expect(applied.stdout).toContain("Saved a snapshot of etcd");
    await expectAt(lab, "after");
    const status = "ETCDCTL_API=3 etcdctl snapshot status /var/backups/etcd/*-p*.db -w json";
    expect(await lab.sh("s1", status)).toContain('"hash"');
    // No script has come after the first record, when a disk might have been full.
    const late = `cd ${STATE_FOLDER} && for record in [rh]*/*/serial; do find pointsman-host -newer "$record"; done`;
    for (const { name } of lab.nodes) expect(await lab.sh(name, late)).toBe("");
    const { lost, away } = await writers.verdict();
    expect(lost).toEqual([]);
    expect(away.map(({ host }) => host)).toEqual(["s1", "s2", "s3", "s1", "s1", "s2", "s2", "s3", "s3"]);
  });
});
