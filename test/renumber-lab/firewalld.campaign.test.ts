import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { labWords } from "#hosts/lab/index.js";
import { start } from "../incident-lab/start.js";
import { testPlaces } from "../lab-hosts/places.js";
import { ROOT } from "../repository/root.js";
import { folderOf } from "../rule-files/fleets.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess, hurry } from "./trials.js";
import { startWriters } from "./writers.js";

const trusting = (subnet: string): string => `<?xml version="1.0" encoding="utf-8"?>
<zone target="ACCEPT">
  <source address="${subnet}"/>
  <source address="10.42.0.0/16"/>
  <source address="10.43.0.0/16"/>
</zone>
`;

/** A node drops everything but what comes from its cluster, and SSH and pings from the operator's subnet. */
const FIREWALLD = {
  "firewalld.conf": "DefaultZone=drop\n",
  "zones/trusted.xml": trusting("10.10.0.0/24"),
  "zones/work.xml": '<zone>\n  <source address="10.30.0.0/24"/>\n  <service name="ssh"/>\n</zone>\n',
};

const CHANGE = `version: 1
changes:
  - { hosts: role=node, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.254 }
`;

const { places, remove } = testPlaces("refwd");
let lab: RenumberLab;

beforeAll(async () => {
  const copies = ["s1", "s2", "s3", "a1"].flatMap((host) =>
    Object.entries(FIREWALLD).map(([name, text]) => [`before/${host}/firewalld/${name}`, text] as const),
  );
  // The operator's checkout is a copy of `before` beside the fleet file, so that a run may update it.
  const alter = (given: Readonly<Record<string, string>>) => {
    const files = [...Object.entries(given), ...copies];
    const checkout = files.map(([path, text]) => [path.replace(/^before\//, ""), text]);
    return Object.fromEntries([...files, ...checkout]);
  };
  lab = await RenumberLab.boot({ name: "firewalld", places, agents: 1, alter });
});

afterAll(async () => {
  await lab.remove();
  await remove();
});

async function expectTrusted(subnet: string): Promise<void> {
  for (const { name } of lab.nodes) {
    expect(await lab.sh(name, "cat /etc/firewalld/zones/trusted.xml"), name).toBe(trusting(subnet).trim());
    const loaded = await lab.sh(name, "nft list chain inet firewalld filter_INPUT_ZONES");
    expect(loaded.match(/10\.[12]0\.0\.0\/24/g), name).toEqual([subnet]);
  }
}

async function run(...words: readonly string[]): Promise<void> {
  expectSuccess(await lab.pointsman(...words).ended);
}

it("`init` copies the files of a running firewalld", async () => {
  const found = folderOf({});
  const init = [
    process.execPath,
    join(ROOT, "bin", "pointsman"),
    "init",
    "root@s1.lan",
    "--ssh-config",
    lab.sshConfig,
  ];
  expectSuccess(await start(labWords(lab.name, "operator", ["env", "-C", found, ...init], places)).ended);
  expect(readFileSync(join(found, "hosts/s1/etc/firewalld/zones/trusted.xml"), "utf8")).toBe(
    FIREWALLD["zones/trusted.xml"],
  );
});

it("A cluster that trusts only its subnet is renumbered and rolled back, and loses no write", async () => {
  const change = join(lab.folder, "change.yaml");
  const state = join(lab.folder, "snapshot");
  const plan = join(lab.folder, "plan.json");
  writeFileSync(change, CHANGE);
  await expectTrusted("10.10.0.0/24");
  const fleet = ["--fleet", lab.fleetFile];
  await run("collect", ...fleet, "--ssh-config", lab.sshConfig, "--out", state);
  await run("plan", ...fleet, "--snapshot", state, "--change", change, "-o", plan);
  const writers = await startWriters(lab);

  expectSuccess(await lab.apply(hurry(plan), "--log-watch", "0").ended);
  await expectAt(lab, "after");
  await expectTrusted("10.20.0.0/24");

  lab.pointNamesAt("after");
  expectSuccess(await lab.rollback().ended);
  await expectAt(lab, "before");
  await expectTrusted("10.10.0.0/24");
  expect((await writers.verdict()).lost).toEqual([]);
});
