import { expect, it } from "vitest";
import { type HostReach, hostId, ok } from "#model/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { runPhases } from "../../../../../test/run/run-parts.js";
import { evictedPods } from "./evicted-pods.js";

const UNIT = { host: hostId("s1"), unit: "k3s" };
const at = (address: string) => ({ address, announced: null });
const NODES = "node\tone\tTrue\t10.0.0.1\nnode\ttwo\tTrue\t10.0.0.2\n";
const POD = { namespace: "db", node: "one", hostNetwork: "true", owner: "StatefulSet", volumes: "data" };

function find(given: Partial<typeof POD> | null, address = "10.1.0.1", isRollback = false, reboots = false) {
  const { namespace, node, hostNetwork, owner, volumes } = { ...POD, ...given };
  const row = [
    "pod",
    namespace,
    "pg-0",
    "u",
    node,
    "Running",
    "True",
    "",
    hostNetwork,
    "",
    owner,
    "o",
    "",
    "",
    "",
    volumes,
  ];
  const reach: HostReach = {
    open: async (host) =>
      ok({
        host,
        close: async () => {},
        run: async ({ words }) =>
          given === null
            ? { kind: "ended", code: 4, stdout: "why kubectl: refused\n", stderr: "" }
            : {
                kind: "ended",
                code: 0,
                stdout: words.includes("nodes") ? NODES : row.join("\t"),
                stderr: "",
              },
      }),
  };
  const restarts = [{ ...UNIT, before: at("10.0.0.1"), after: at(address) }];
  const turn = { servers: [UNIT], members: [], restarts };
  const boots = reboots ? [{ host: UNIT.host, turn }] : [];
  const program = programWith({ phases: runPhases({ turns: [turn] }), boots });
  return runCheck(evictedPods, [], { reach, program, ...(isRollback && { isRollback }) });
}

it("A move stops at a pod on the host network that has an emptyDir", async () => {
  expect(await find({})).toMatchObject([{ outcome: "failed", waiver: "empty-dir:db/pg-0" }]);
  expect(await find({}, "10.0.0.1")).toEqual([]);
});

it.each([{ owner: "DaemonSet" }, { owner: "" }, { volumes: "" }, { hostNetwork: "" }, { node: "two" }])(
  "A move goes ahead with %j",
  async (given) => {
    expect(await find(given)).toEqual([]);
  },
);

it.each([
  [{}, false, ["empty-dir:db/pg-0"]],
  [{}, true, []],
  [{ node: "two" }, false, []],
  [{ volumes: "" }, false, []],
  [{ namespace: "kube-system" }, false, []],
])(
  "A trial boot stops at any pod of its node that has an emptyDir: %j, rollback %s",
  async (given, isRollback, names) => {
    const found = await find({ hostNetwork: "", ...given }, "10.0.0.1", isRollback, true);
    expect(found.map(({ waiver }) => waiver)).toEqual(names);
  },
);

it("A silent API stops a run, but not a rollback", async () => {
  expect(await find(null)).toMatchObject([{ outcome: "failed", waiver: "unanswered:evicted-pods:s1" }]);
  expect(await find(null, undefined, true)).toMatchObject([{ outcome: "warning" }]);
});
