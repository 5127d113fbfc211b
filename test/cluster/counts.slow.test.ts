import { describe, expect, it } from "vitest";
import { buildCheckInput } from "#checks/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { type Files, planFiles } from "../builders/plan-files.js";
import { renumberedCluster } from "../builders/renumbered-cluster.js";
import { editFiles, provedOf } from "./networks.js";

/** Counts that do not depend on machine load. */
function countsOf(files: Files) {
  const result = planFiles(files);
  const { change, phases, strategy } = provedOf(result);
  const { snapshot, fleet, configurations } = result.change.after;
  return {
    same: {
      strategy,
      phases: phases.length,
      operationsOfANode: Math.max(...change.changes.map(({ operations }) => operations.length)),
      checkedFlows: buildCheckInput({ snapshot, fleet, configurations, issues: [], booted: null }).flows()
        .length,
    },
    walks: phases.reduce((sum, { effort }) => sum + effort.walks, 0),
    bytes: result.file === null ? 0 : renderPlanFile(result.file).length,
  };
}

describe("The plan for another subnet", () => {
  it.each([
    { backend: "vxlan", store: "" },
    { backend: "host-gw", store: "datastore-endpoint: mysql://db/k3s\n" },
  ] as const)(
    "under $backend costs the same for 108 nodes as for 72, and its file grows with them",
    ({ backend, store }) => {
      const [small, large] = [69, 105].map((agents) =>
        countsOf(
          editFiles(
            renumberedCluster({ servers: 3, agents, backend }),
            /\/s\d\.yaml$/,
            (text) => text + store,
          ),
        ),
      );
      expect(small?.same.strategy).toBe("live");
      expect(large?.same).toEqual(small?.same);
      expect(large?.walks).toBeLessThan(1.05 * (small?.walks ?? 0));
      expect(large?.bytes).toBeLessThan(1.5 * (small?.bytes ?? 0));
    },
  );
});

it("A plan whose matrix has kinds of flows is proved again, though its hosts are not in the order of their names", () => {
  const same = renumberedCluster({
    servers: 3,
    agents: 82,
    backend: "vxlan",
    after: (node) => `10.0.0.${node}`,
  });
  const { file } = planFiles(editFiles(same, /^after\/.*network$/, (text) => text.replace("/24", "/23")));
  expect(file?.phases[0]?.expected.some(({ count = 1 }) => count > 1)).toBe(true);
  const read = parsePlanFile(file === null ? "" : renderPlanFile(file), "plan.json");
  expect(read.ok && reprovePlan(read.value).kind).toBe("proved");
});

describe.each(["vxlan", "host-gw"] as const)("The plan file of a cluster under %s", (backend) => {
  const textOf = (): string => {
    const { file } = planFiles(renumberedCluster({ servers: 3, agents: 1, backend }));
    if (file === null) throw new Error("no plan");
    return renderPlanFile(file);
  };
  let known: string | null = null;
  const edited = (edit: (text: string) => string) => {
    known ??= textOf();
    return parsePlanFile(edit(known), "plan.json");
  };

  it("holds the overlay once, and is proved from it", () => {
    const read = edited((text) => text);
    if (!read.ok) throw new Error(read.error.message);
    const { overlays, network } = read.value.plan;
    expect(overlays?.tables.map(({ nodes }) => nodes.length)).toEqual([4]);
    expect(JSON.stringify(network.before["hosts/s1/route.json"])).not.toContain("10.42.1.0");
    expect(reprovePlan(read.value).kind).toBe("proved");
  });

  it("is not proved if the table is edited", () => {
    const read = edited((text) => text.replace('"subnet": "10.42.3.0/24"', '"subnet": "10.42.9.0/24"'));
    expect(read.ok && reprovePlan(read.value).kind).toMatch(/^(?:refuted|unknown)$/);
  });

  it.each([
    ['"table": 0,\n    "link"', '"table": 7,\n    "link"', "an overlay table is missing"],
    [
      '"subnet": "10.42.3.0/24"',
      '"subnet": "pods"',
      "the overlay lacks the pod network, MAC address or announced address of `a1`",
    ],
  ])("is damaged if %j becomes %j", (old, young, message) => {
    const read = edited((text) => text.replace(old, young));
    expect(read.ok ? "" : read.error.message).toContain(message);
  });
});
