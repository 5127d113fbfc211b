import { mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, it } from "vitest";
import { CHANGE_JOBS, HOST_GW, POLICY_RULES } from "./change-jobs.js";
import { INCIDENT } from "./incident.js";
import { designOffice, FORMATS } from "./office.js";
import { type Job, Operator } from "./operator.js";
import { redeploy } from "./redeploy.js";
import { type JobResult, record } from "./results.js";
import { Site } from "./site.js";
import { endIncident, stopAndChange, TROUBLE_JOBS } from "./trouble-jobs.js";

const OFFICE = designOffice(FORMATS);
const LOGS = join(tmpdir(), "pointsman-everyday");

/** What the log gets from each node after a failure. */
const STATE =
  "ip -br address; ip route show table all | grep -v 'table local'; ip rule; journalctl -q -n 40 -u NetworkManager -u networking";

describe.each([
  [OFFICE.name, OFFICE, [...CHANGE_JOBS, ...TROUBLE_JOBS, POLICY_RULES]],
  [
    INCIDENT.name,
    INCIDENT,
    [
      HOST_GW,
      endIncident(["nl-k8s-04", "enp1s0", "10.10.0.2 10.10.0.4 10.10.0.5"]),
      stopAndChange("via 10.0.0.1 onlink"),
    ],
  ],
])("%s", (name, design, jobs) => {
  let site: Site | null = null;
  const remove = async (): Promise<void> => {
    await site?.remove();
    site = null;
  };
  afterAll(remove);

  it.each(jobs.map((job) => [job.number, job.title, job] as const))("job %i: %s", async (number, _, job) => {
    const log = join(LOGS, `${name}-${number}.log`);
    mkdirSync(LOGS, { recursive: true });
    writeFileSync(log, "");
    let isSpoilt = true;
    try {
      if (site === null) {
        site = new Site(design, log);
        await site.boot();
      }
      site.log = log;
      await measure(job, new Operator(site));
      isSpoilt = job.isLasting === true;
    } catch (error) {
      writeFileSync(log, `FAILED: ${`${error}`.split("\n")[0]}\n`, { flag: "a" });
      for (const node of site?.nodes ?? []) await site?.attempt(node, STATE);
      throw new Error(`See ${log}`, { cause: error });
    } finally {
      if (isSpoilt) await remove();
    }
  });
});

async function measure(job: Job, operator: Operator): Promise<void> {
  await operator.begin();
  const started = performance.now();
  let reached: Pick<JobResult, "result" | "seconds"> = { result: "failed", seconds: null };
  try {
    await job.run(operator);
    await operator.findsClean();
    const seconds = Math.round((performance.now() - started) / 1000);
    await redeploy(operator.site, listRedeployed(operator.site));
    reached = { result: "rollback failed", seconds };
    if (job.isLasting !== true) await operator.rollBack();
    if (job.isLasting !== true) await redeploy(operator.site, listRedeployed(operator.site));
    reached = { result: "passed", seconds };
  } finally {
    record({
      job: job.number,
      title: job.title,
      site: operator.site.design.name,
      hosts: describeHosts(operator.site),
      plans: operator.plans.join(", "),
      ...reached,
    });
  }
}

function listRedeployed({ design, nodes }: Site): readonly string[] {
  return design === OFFICE ? [...nodes, "hv", "router"] : [...nodes, "nl-pve-01", "nl-pve-02"];
}

function describeHosts({ design }: Site): string {
  const formats = design === OFFICE ? new Set(Object.values(FORMATS)) : ["nixos"];
  return `${process.env["POINTSMAN_LAB_SUITE"] ?? "bookworm"}: ${[...formats].join(", ")}`;
}
