import { expect, it } from "vitest";
import type { WatchedQuorum } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { corosyncAnswer } from "../../../../test/run/quorum-answers.js";
import { fleetCluster } from "../../../../test/run/run-parts.js";
import { scratchRun } from "../../../../test/run/scratch-run.js";
import { hostsIn, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { watchHealth } from "../health/cluster-health.js";
import { healthWith, watchQuorums } from "../quorums/watch-quorums.js";
import {
  findRemainingFaults,
  readRollbackBaseline,
  saveRollbackBaseline,
  takeRollbackBaseline,
  withRollbackBaseline,
} from "./rollback-baseline.js";

const WELL = {
  etcd: 'curl\n{"health":"true"}\ncode 0\n',
  units: "clock 100\nunit active k3s.service\nunit active kubelet.service\n",
  api: "seen\nnode a True\nnode b True\npod x/web Running true\n",
  corosync: corosyncAnswer({ votes: 3 }),
};
type Answers = Partial<typeof WELL>;

const SIGNS = [
  ["etcd", "/health"],
  ["units", "list-units"],
  ["corosync", "corosync-quorumtool"],
] as const;
const COROSYNC: WatchedQuorum = {
  kind: "corosync",
  hosts: [hostId("a")],
  votes: 3,
  down: [],
  leaves: [],
  gains: [],
};

function answering(answers: Answers) {
  return sessionsAnswering((_, script) => {
    const [topic = "api"] = SIGNS.find(([, sign]) => script.includes(sign)) ?? [];
    return { ...WELL, ...answers }[topic];
  });
}

/** The health that a second attempt finds, and how many faults it names. */
async function judge(beforeRollback: Answers, afterRollback: Answers, beforeRun: Answers = {}) {
  const watched = { clusters: [fleetCluster(["a"])], services: [] };
  const run = {
    ...watched,
    program: programWith({ quorums: [COROSYNC] }),
    baseline: await watchHealth({
      ...watched,
      sessionOf: answering(beforeRun),
      baseline: null,
    }).takeBaseline(),
    hosts: hostsIn(fleet("a: e0"), { sessionOf: answering(beforeRollback) }),
  };
  const folder = scratchRun({});
  saveRollbackBaseline(folder, await takeRollbackBaseline(run));
  const today = readRollbackBaseline(folder) ?? expect.unreachable();
  const { program, baseline } = withRollbackBaseline(run, today);
  const sessionOf = answering(afterRollback);
  const { measure } = watchHealth({ ...watched, sessionOf, baseline });
  const { kind } = await healthWith(watchQuorums(program.quorums ?? [], sessionOf), measure)("all");
  const faults = await findRemainingFaults({ ...run, hosts: { ...run.hosts, sessionOf } }, today);
  return { kind, faults: faults.length };
}

it.each([
  ["An unready pod", { api: WELL.api.replace("Running true", "Running false") }],
  ["An unready node", { api: WELL.api.replace("b True", "b False") }],
  ["A removed node", { api: WELL.api.replace("node b True\n", "") }],
  ["A stopped unit", { units: WELL.units.replace("active kubelet", "inactive kubelet") }],
  ["A missing vote", { corosync: corosyncAnswer({ votes: 2 }) }],
  ["A dead link of corosync", { corosync: corosyncAnswer({ votes: 3, links: ["disconnected"] }) }],
])("%s fails a late rollback only if it is new, and is named otherwise", async (_, fault) => {
  expect(await judge(fault, fault)).toEqual({ kind: "healthy", faults: 1 });
  expect(await judge({}, fault)).toEqual({ kind: "unhealthy", faults: 1 });
  expect(await judge(fault, {})).toEqual({ kind: "healthy", faults: 0 });
});

it.each([
  ["etcd", { etcd: "curl\ncode 7\n" }],
  ["corosync", { corosync: corosyncAnswer({ votes: 1 }) }],
])("A lost quorum of %s is never excused", async (_, fault) => {
  expect((await judge(fault, fault)).kind).toBe("unhealthy");
});

it("A pod that the run has repaired may break again, and is named", async () => {
  const fault = { api: WELL.api.replace("Running true", "Running false") };
  expect(await judge({}, fault, fault)).toEqual({ kind: "healthy", faults: 1 });
});
