import { join } from "node:path";
import { expect, it } from "vitest";
import { plan } from "#commands/index.js";
import { type PlanFile, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { writeLinkChange } from "../../../bench/fleets/link-changes.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { on, planSite, stanza } from "../../../test/builders/switch-sites.js";

function expectProvedTrial(file: PlanFile | null): void {
  const read = file && parsePlanFile(renderPlanFile(file), "plan.json");
  expect([file?.phases[0]?.isTrial, read?.ok && reprovePlan(read.value).kind]).toEqual([true, "proved"]);
}

it.each(["vxlan", "host-gw"])(
  "A move of many nodes to a routed VLAN starts with a trial under %s",
  (backend) => {
    const planned = withFiles({}, (folder) => {
      writeLinkChange(folder, { nodes: 14, backend, kind: "vlan-subnet" });
      const file = join(folder, "pointsman.yaml");
      const tree = (name: string) => ({ kind: "fleet", file, tree: join(folder, name) }) as const;
      const names = { from: "before", to: "vlan-subnet" };
      const choices = { names, strategy: "auto", version: "0" } as const;
      return plan({
        ...choices,
        from: tree(names.from),
        to: tree(names.to),
      });
    });
    expectProvedTrial(planned.ok ? planned.value.file : null);
  },
);

it("A move of many hosts with a strict rp_filter starts with a trial", () => {
  const hosts = Array.from({ length: 10 }, (_, at) => at + 1);
  const sysctls = { "net.ipv4.conf.all.rp_filter": 1 };
  expectProvedTrial(planSite({ hosts, sysctls, after: (host) => stanza("eth0") + on("eth0.20", 1, host) }));
});
