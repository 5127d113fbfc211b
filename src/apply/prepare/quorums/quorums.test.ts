import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { RunProgram, WatchedQuorum } from "#apply/engine/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { cached, hostId, ok } from "#model/index.js";
import type { Files } from "../../../../test/builders/plan-files.js";
import { corosyncConf, NODES, networkFiles, planSite, stanza } from "../../../../test/quorum/files.js";
import { DEFAULT_POLICY } from "../program/policy.js";
import { say } from "./messages.js";
import { reviewHa } from "./review-ha.js";
import { surveyQuorums } from "./survey-quorums.js";
import { healthWith, watchQuorums } from "./watch-quorums.js";

/** Recorded from corosync 3.1.7, and from Ceph 16.2.15 with one of three monitors killed and an OSD that never started. */
const [HEALTHY = "", CUT = "", CEPH = ""] = ["corosync-healthy", "corosync-cut", "ceph-one-down"].map(
  (name) => readFileSync(new URL(`fixtures/${name}.txt`, import.meta.url), "utf8"),
);

function answering(stdout: string): SessionOf {
  return async () =>
    ok({ run: async () => ({ kind: "ended", code: 0, stdout, stderr: "" }), close: async () => undefined });
}

describe("The gates", () => {
  const corosync: WatchedQuorum = {
    kind: "corosync",
    hosts: [hostId("n1")],
    votes: 3,
    down: [],
    leaves: [],
    gains: [],
  };
  const ceph: WatchedQuorum = { ...corosync, kind: "ceph", down: ["osd.0"] };
  const own = [{ phase: 2, address: "10.1.0.1" }];

  it.each<[string, WatchedQuorum, string, string[]]>([
    ["nothing in a healthy cluster", corosync, HEALTHY, []],
    [
      "a member that is cut off",
      corosync,
      CUT,
      [
        say.fewerVotes(corosync, 1, 3),
        say.notQuorate("n1"),
        say.linkDown("n1", "0", "2"),
        say.linkDown("n1", "0", "3"),
      ],
    ],
    [
      "a lost monitor, but not an OSD that was down before",
      ceph,
      CEPH,
      [say.fewerVotes(ceph, 2, 3), say.daemonDown("mon.pve3")],
    ],
    ["no OSD that is out", { ...ceph, votes: 2, down: ["mon.pve3"] }, CEPH.replace('"in":1', '"in":0'), []],
    ["a tool that times out", ceph, "", [say.silent(ceph, ["n1"])]],
    [
      "an address that should be given up",
      { ...corosync, leaves: own },
      HEALTHY,
      [say.stillUses(corosync, ["10.1.0.1"])],
    ],
  ])("report %s", async (_, quorum, answer, faults) => {
    expect(await watchQuorums([quorum], answering(answer)).findFaults(2)).toEqual(faults);
  });

  it("keep new addresses if a cluster that was to move does not answer", async () => {
    const { findNeeded } = watchQuorums([{ ...ceph, gains: own, leaves: own }], answering(""));
    expect(await findNeeded(2)).toEqual([say.silent(ceph, ["n1"])]);
  });

  it("keep the phase that added an address which is in use", async () => {
    const { findNeeded } = watchQuorums([{ ...ceph, gains: own }], answering(CEPH));
    expect([await findNeeded(3), await findNeeded(2)]).toEqual([[], [say.stillUses(ceph, ["10.1.0.1"])]]);
  });

  it("count a member that is cut off against the cluster's health, but not against etcd's quorum", async () => {
    const health = healthWith(watchQuorums([corosync], answering(CUT)), async () => ({ kind: "healthy" }));
    expect([(await health("all")).kind, (await health("quorum")).kind]).toEqual(["unhealthy", "healthy"]);
  });
});

describe("Before a run", () => {
  const JUMBO = networkFiles(stanza("eth1", 8, "mtu 9000"));
  const program: RunProgram = {
    ...{ runId: "run", fleet: "small", planDigest: "", strategy: "live", hosts: NODES.map(hostId) },
    ...{
      baseline: [],
      phases: [],
      services: [],
      movingAddresses: [],
      policy: { ...DEFAULT_POLICY, deadlineSeconds: 60 },
    },
  };

  const planned = new Map<Files, ReturnType<typeof planSite>>();

  /** For a plan that knows nothing of corosync. */
  async function survey(conf: string, ha: string, answer: string, { edits = JUMBO, run = program } = {}) {
    const { file: plan, outcome } = cached(planned, edits, () => planSite({}, edits));
    if (plan === null || outcome.kind !== "proved") throw new Error(outcome.kind);
    const { before, after, changes } = outcome.change;
    const ready = {
      plan,
      states: [before, after] as const,
      changes: new Map(changes.map((each) => [each.host, each])),
    };
    const files = new Map([
      ["hosts/n1/corosync.txt", conf],
      ["hosts/n1/ha.txt", ha],
    ]);
    const found = await surveyQuorums({ program: run, ready, files, sessionOf: answering(answer) });
    return {
      ...found.program,
      failed: found.findings.flatMap((each) => (each.outcome === "failed" ? each.detail : [])),
    };
  }

  it("a second link spares HA only while it is up", async () => {
    const conf = corosyncConf({ 0: 7, 1: 8 });
    const up = await survey(conf, "vm: 100", HEALTHY);
    expect([up.failed, up.haHosts, up.quorums?.[0]?.votes]).toEqual([[], undefined, 3]);
    const down = await survey(conf, "vm: 100", CUT);
    expect([down.failed.at(-1), down.haHosts]).toEqual([say.haUnplanned, NODES]);
  });

  const ONE = corosyncConf({ 0: 8 });
  const OUTSIDE = ONE.replace("n3", "far").replace(".13", ".14");

  it.each<[string, string, string, unknown]>([
    ["stops HA on nodes with quorum", ONE, HEALTHY, { failed: [], haHosts: NODES }],
    ["goes on without quorum", OUTSIDE, CUT, { failed: [] }],
    [
      "fails if it endangers a healthy node without a login",
      OUTSIDE,
      HEALTHY,
      { failed: [say.haBeyond(["far"])], haHosts: ["n1", "n2"] },
    ],
  ])("a fix %s", async (_, conf, answer, expected) => {
    const { failed, haHosts } = await survey(conf, "vm: 100", answer, {
      run: { ...program, fix: { keepsQuorum: false } },
    });
    expect({ failed, haHosts }).toEqual(expected);
  });

  const [ACTIVE, TWO] = [`${HEALTHY}HA: active\n`, corosyncConf({ 0: 7, 1: 8 })];

  it.each<[string, string, string, unknown]>([
    ["stops HA that has become active", ONE, ACTIVE, NODES],
    ["leaves idle HA alone", ONE, HEALTHY, undefined],
    ["leaves HA to a spare link", TWO, ACTIVE, undefined],
    ["stops HA if that link has failed", TWO, ACTIVE.replace("connected", "disconnected"), NODES],
    ["stops HA if that link was removed", TWO, ACTIVE.replace("LINK ID 0", "LINK ID 1"), NODES],
    ["does not wait for HA without quorum", ONE, `${CUT}HA: active\n`, undefined],
    ["is refused if a healthy node has no login", OUTSIDE, ACTIVE, "refused"],
  ])("a later rollback %s", async (_, conf, answer, expected) => {
    const later = await reviewHa(await survey(conf, "", HEALTHY), answering(answer));
    expect(later.ok ? later.value.haHosts : later.error.kind).toEqual(expected);
  });

  it("a plan fails that removes an address in use", async () => {
    const { failed } = await survey(corosyncConf({ 0: 8 }), "", HEALTHY.replace("10.1.0.1", "10.8.0.11"), {
      edits: networkFiles(stanza("eth1", 9)),
    });
    expect(failed).toEqual([say.removes({ kind: "corosync" }, ["10.8.0.11"])]);
  });
});
