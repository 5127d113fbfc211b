import { describe, expect, it } from "vitest";
import { reprovePlan } from "#plan/safety/index.js";
import { storedPlan } from "../../../test/builders/control-plane.js";
import { buildSiteFiles, EVERYDAY_CHANGES, planEntries } from "../../../test/builders/everyday-changes.js";
import type { Files } from "../../../test/builders/plan-files.js";

const INCIDENT = [...EVERYDAY_CHANGES["prefix over the NAS"], ...EVERYDAY_CHANGES.route];

function planIncident(files: Files) {
  const planned = planEntries(files, INCIDENT);
  if (planned?.outcome.kind !== "proved") throw new Error(JSON.stringify(planned?.objections));
  return { ...planned.outcome, read: storedPlan(planned) };
}

describe("A wider prefix with two static routes, one of them into the new prefix", () => {
  it.each([3, 6, 30, 200])("keeps %i nodes running, after the same search", (nodes) => {
    const { strategy, change, tried } = planIncident(buildSiteFiles({ distribution: "kubeadm", nodes }));
    expect(strategy).toBe("live");
    expect(tried).toMatchObject([{ helped: { sets: 3 } }]);
    const ofNodes = change.changes.filter(({ host }) => host.startsWith("n"));
    expect([...new Set(ofNodes.map(({ operations }) => operations.map(({ kind }) => kind).join()))]).toEqual([
      "route-add,route-add,address-add,address-delete",
    ]);
  });

  it("needs no longer search if each node has its own NIC name, and the plan proves again", () => {
    const rename = (text: string, host: string): string => text.replaceAll("eth0", `enx${host}`);
    const files = Object.entries(buildSiteFiles({ distribution: "k3s", nodes: 12 })).map(([path, text]) => [
      path,
      path.startsWith("n")
        ? rename(text, path.split("/")[0] ?? "")
        : text.replace(/host: (n\d+), link: eth0/g, rename),
    ]);
    const { strategy, tried, read } = planIncident(Object.fromEntries(files));
    expect([strategy, tried]).toMatchObject(["live", [{ helped: { sets: 3 } }]]);
    expect(reprovePlan(read).kind).toBe("proved");
  });
});
