import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { isRestart, type Operation } from "#model/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { checkBatches } from "#plan/search/index.js";
import { storedPlan } from "../../../test/builders/control-plane.js";
import {
  buildSiteFiles,
  EVERYDAY_CHANGES,
  type EverydayChange,
  planEntries,
} from "../../../test/builders/everyday-changes.js";
import type { Files } from "../../../test/builders/plan-files.js";

const SITE = buildSiteFiles({ distribution: "k3s", nodes: 4 });

function plan(names: readonly EverydayChange[], files = SITE): PlanResult {
  const planned = planEntries(
    files,
    names.flatMap((name) => EVERYDAY_CHANGES[name]),
  );
  if (planned === null) throw new Error("the edit was refused");
  return planned;
}

function proved({ outcome, objections }: PlanResult) {
  if (outcome.kind !== "proved") throw new Error(JSON.stringify(objections));
  return outcome;
}

function describeRestart(operation: Operation): string {
  if (operation.kind !== "owner-acts") return operation.kind;
  const reason = operation.settings?.to.kind ?? (operation.etcdPeer ? "address" : "network");
  return operation.keepsFiles ? `${reason}, old files` : reason;
}

/** The site with another line in the k3s settings of each node. */
function withSetting(line: string): Files {
  const edit = (path: string, text: string): string => (path.includes("k3s") ? `${text}${line}\n` : text);
  return Object.fromEntries(Object.entries(SITE).map(([path, text]) => [path, edit(path, text)]));
}

describe("A change without a live order as a whole", () => {
  it.each<[EverydayChange[], string[]]>([
    [["prefix over the NAS", "bond"], ["network"]],
    [["storage onto a VLAN", "bridge"], []],
    [
      ["jumbo frames", "host-gw"],
      ["network, old files", "backend"],
    ],
    [
      ["a server's address", "host-gw"],
      ["backend, old files", "etcd-certificates", "address"],
    ],
    [
      ["bridge", "node network"],
      ["etcd-certificates", "address"],
    ],
    [
      ["new subnet", "host-gw", "bond", "jumbo frames"],
      ["network, old files", "network, old files", "backend, old files", "etcd-certificates", "address"],
    ],
  ])("is live in parts, and proves as one plan: %j", (names, restarts) => {
    const planned = plan(names);
    const { strategy, change } = proved(planned);
    const { operations = [] } = change.changes.find(({ host }) => host === "n2") ?? {};
    expect([strategy, operations.filter(isRestart).map(describeRestart)]).toEqual(["live", restarts]);
    expect(reprovePlan(storedPlan(planned)).kind).toBe("proved");
  });

  it("is not live if an early restart would take flannel's old interface from the old files", () => {
    const { strategy } = proved(plan(["bond", "a server's address"], withSetting("flannel-iface: eth0")));
    expect(strategy).toBe("rolling-stop");
  });

  it("is not split into parts that break an invariant in between", () => {
    const invariant = "invariants: [{ flow: { from: n4, to: db }, expect: delivered, why: the database }]\n";
    const files = { ...SITE, "pointsman.yaml": `${SITE["pointsman.yaml"]}${invariant}` };
    expect(plan(["bond", "jumbo frames"], files).file).toBeNull();
  });

  it("may not move a node while the nodes have different backends", () => {
    const planned = plan(["a server's address", "host-gw"]);
    const { change, phases, strategy } = proved(planned);
    const claimed = { ...change, clusters: [], strategy };
    expect(checkBatches({ ...claimed, phases })).toBeNull();
    const late = phases.map(({ steps }) => ({ steps: steps.filter(({ host }) => host === "n4") }));
    const early = phases.map(({ steps }) => ({ steps: steps.filter(({ host }) => host !== "n4") }));
    expect(checkBatches({ ...claimed, phases: [...early, ...late] })).toContain(
      "while the flannel backend changes",
    );
  });
});
