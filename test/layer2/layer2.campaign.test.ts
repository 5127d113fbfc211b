import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { PlanFile } from "#plan/file/index.js";
import { CHANGES, type Change } from "./changes.js";
import { type Loss, lossesDuring, readHosts } from "./observe.js";
import { Site } from "./site.js";

const APPLY = "pointsman apply plan.json --yes --guarded --log-watch 0 --request-timeout 300";
const ROLLED_BACK = 4;

const THROUGH_THE_ROUTER = ["vm 10.9.0.1", "pve 10.9.0.1", "ubu 10.9.0.1"];
const TO_THE_HOSTS = ["pve 10.1.0.12", "gw 10.1.0.11", "gw 10.1.0.12"];

/** The flows that a gap of each host may interrupt. */
const FLOWS_OF: Readonly<Record<string, RegExp>> = { pve: /^pve|^vm|\.11$/, ubu: /^ubu|\.12$/ };

async function planOnNewSite({ entries, variant = "site", setUp = "" }: Change): Promise<Site> {
  const site = new Site();
  onTestFinished(() => site.remove());
  await site.boot(variant);
  await site.sh(`pointsman init pve ubu --ssh-config ../ssh/config\n${setUp}`);
  const changes = entries.map((entry) => `  - { ${entry} }\n`).join("");
  writeFileSync(join(site.desk, "change.yaml"), `version: 1\nchanges:\n${changes}`);
  await site.sh("pointsman plan --change change.yaml -o plan.json");
  return site;
}

/** A flow may stop once for each gap on its way. How long that takes depends on the machine, so it is only printed. */
function expectDeclared(losses: readonly Loss[], { gaps = [] }: Pick<PlanFile, "gaps">): void {
  console.log(
    losses.map(
      ({ flow, pings, from, until }) =>
        `${flow}: ${pings} lost in ${Math.round(until - from)} ms from ${new Date(from).toISOString()}`,
    ),
  );
  for (const { flow, until } of losses) {
    const declared = gaps.filter(
      ({ kind, hosts }) => kind === "interruption" && hosts.some((host) => FLOWS_OF[host]?.test(flow)),
    );
    expect
      .soft(losses.filter((loss) => loss.flow === flow).length, flow)
      .toBeLessThanOrEqual(declared.length);
    expect.soft(until, flow).toBeLessThan(Number.POSITIVE_INFINITY);
  }
}

it.each(CHANGES.map((change) => [change.title, change] as const))(
  "%s: loses only what is declared, survives a cold start, and rolls back",
  async (_, change) => {
    const site = await planOnNewSite(change);
    const plan: PlanFile = JSON.parse(readFileSync(join(site.desk, "plan.json"), "utf8"));
    const flows = [...THROUGH_THE_ROUTER, ...(change.renumbers ? [] : TO_THE_HOSTS)];
    const before = await readHosts(site);
    if (change.missingTag !== undefined) await failsHarmlessly(site, change.missingTag, before);

    expectDeclared(await lossesDuring(site, flows, () => site.sh(APPLY)), plan);
    const applied = await readHosts(site);
    for (const line of change.shows) expect.soft(applied.join("\n")).toMatch(line);

    await site.coldStart();
    for (const target of change.reaches) await site.inGuest(`at $pve ping -c1 -W60 ${target}`);
    expect.soft(await readHosts(site), "after a cold start").toEqual(applied);

    expectDeclared(await lossesDuring(site, flows, () => site.sh("pointsman rollback --yes")), plan);
    expect(await readHosts(site), "after the rollback").toEqual(before);
  },
);

async function failsHarmlessly(site: Site, tag: number, before: readonly string[]): Promise<void> {
  await site.inGuest(`pointsman lab cut lab ubu eth0 --vlan ${tag}`);
  const apply = async (): Promise<void> =>
    expect.soft(await site.sh(APPLY, ROLLED_BACK)).toMatch(/^Cause:.*ubu:eth0/ms);
  expectDeclared(await lossesDuring(site, [...THROUGH_THE_ROUTER, ...TO_THE_HOSTS], apply), {});
  expect.soft(await readHosts(site), "without the tag").toEqual(before);
  await site.inGuest("pointsman lab heal lab ubu eth0");
}
