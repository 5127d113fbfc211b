import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { corosyncConf } from "../../../../test/quorum/files.js";
import { cephAnswer, corosyncAnswer } from "../../../../test/run/quorum-answers.js";
import { changeBy, hostIn, lanOf, partOf, quorumOf, readyFrom } from "../../../../test/run/run-parts.js";
import { sessionsPrinting } from "../../../../test/run/scripted-sessions.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed, fine, warning } from "../preflight/checks/finding.js";
import { hint, say } from "./messages.js";
import { surveyQuorums } from "./survey-quorums.js";

const LAN = lanOf({ n1: "10.8.0.11/24", n2: "10.8.0.12/24" });
const RING = quorumOf({ n1: "10.8.0.11", n2: "10.8.0.12" });
const CEPH = { kind: "ceph", links: [] } as const;
const UP = corosyncAnswer();
const MTU = ["link set e0 mtu 1400"];
const MOVE = ["addr add 10.9.0.11/24 dev e0", "addr del 10.8.0.11/24 dev e0"];
const USING = { n1: corosyncAnswer({ address: "10.8.0.11", votes: 3 }), n2: UP };
const FIX = { fix: { keepsQuorum: false } };
const HEALTHY = fine(say.healthy(RING));

interface Given {
  readonly quorum?: Partial<Quorum>;
  /** What `n1` does, one line in each phase. */
  readonly lines?: readonly string[];
  readonly answers?: Readonly<Record<string, string>>;
  readonly run?: Partial<RunProgram>;
  readonly files?: ReadonlyMap<string, string>;
}

function survey({ quorum, lines = [], answers = { n1: UP, n2: UP }, run, files = new Map() }: Given) {
  const change = changeBy(hostIn(LAN, "n1"), ...lines);
  const ready = readyFrom(
    LAN,
    { quorums: [{ ...RING, ...quorum }] },
    ...lines.map((_, at) => [partOf(change, at, at + 1)]),
  );
  return surveyQuorums({
    ready,
    files,
    program: programWith({ hosts: [...LAN.hosts.keys()], ...run }),
    sessionOf: sessionsPrinting(answers),
  });
}

const SILENT = say.faults([say.silent(RING, ["n2"])]);
const HA = { hasHa: true, stopsHa: true } as const;

it.each<[string, Given, PreflightFinding[], string[]?]>([
  ["passes a healthy cluster that the plan leaves alone", { quorum: { hasHa: true } }, [HEALTHY]],
  ["warns of a silent member", { answers: { n1: UP } }, [warning(SILENT, hint.faults)]],
  [
    "fails for it if the plan touches a link",
    { answers: { n1: UP }, lines: MTU },
    [failed(SILENT, hint.faults, "degraded:corosync:n1")],
  ],
  ["needs one answer of Ceph", { quorum: CEPH, answers: { n1: cephAnswer() } }, [fine(say.healthy(CEPH))]],
  [
    "finds no HA where corosync is absent",
    { quorum: { hasHa: true }, lines: MTU, answers: {} },
    [warning(say.notWatched(RING), hint.notWatched)],
  ],
  ["stops HA as planned", { quorum: HA, lines: MTU }, [HEALTHY], ["n1", "n2"]],
  ["says that HA need not stop after all", { quorum: HA }, [HEALTHY, warning(say.haLeft, "")]],
  [
    "needs a login wherever HA stops",
    { quorum: HA, lines: MTU, run: { hosts: [hostId("n1")] } },
    [HEALTHY, failed(say.haBeyond(["n2"]), hint.haBeyond, "unprotected-ha:n2")],
    ["n1"],
  ],
  [
    "keeps an address that one member uses",
    { lines: MOVE, answers: USING },
    [HEALTHY, failed(say.removes(RING, ["10.8.0.11"]), hint.planAgain, null)],
  ],
  [
    "lets it go if the plan moves the cluster",
    { lines: MOVE, answers: USING, quorum: { movesIn: 2 } },
    [HEALTHY],
  ],
])("The check of quorums %s", async (_, given, expected, haHosts = undefined) => {
  const { findings, program } = await survey(given);
  expect([findings, program.haHosts]).toEqual([expected, haHosts]);
});

it.each([
  [{ n1: UP, n2: UP }, "Proxmox HA is stopped on `n1`, `n2` meanwhile."],
  [
    { n1: corosyncAnswer({ votes: 1 }) },
    "Proxmox HA cannot be stopped without quorum and a login, so it may reboot `n1`, `n2`.",
  ],
])("A fix says what becomes of HA (%#)", async (answers, text) => {
  expect((await survey({ quorum: HA, lines: MTU, run: FIX, answers })).findings).toEqual([
    warning(`This fix touches corosync's links. ${text}`, ""),
  ]);
});

const WATCHED = { kind: "corosync", hosts: ["n1", "n2"], votes: 2, down: [], leaves: [], gains: [] };
const MOVED = {
  ...WATCHED,
  exposure: { spareRings: [], beyond: [] },
  gains: [{ phase: 1, address: "10.9.0.11" }],
};
const LEAVES = [{ phase: 2, address: "10.8.0.11" }];

it.each<[string, Given, unknown]>([
  ["the fewest votes that a member counts", { answers: USING }, [WATCHED]],
  [
    "only members with a vote",
    { quorum: { members: RING.members.map((member, votes) => ({ ...member, votes })) } },
    [{ ...WATCHED, hosts: ["n2"] }],
  ],
  ["the addresses that each phase adds", { lines: MOVE }, [MOVED]],
  [
    "those that a cluster must leave",
    { lines: MOVE, quorum: { movesIn: 2 } },
    [{ ...MOVED, leaves: LEAVES }],
  ],
  ["no silent cluster", { answers: {} }, undefined],
  ["no Ceph in a fix", { quorum: CEPH, answers: { n1: cephAnswer() }, run: FIX }, undefined],
])("The gates watch %s", async (_, given, expected) => {
  expect((await survey(given)).program.quorums).toEqual(expected);
});

it.each<[string, Partial<Quorum>, unknown[]]>([
  ["with a common member", { members: RING.members.slice(1) }, [LEAVES]],
  ["of another kind", CEPH, [[], LEAVES]],
  ["with other members", quorumOf({ far: "10.8.0.99" }), [[]]],
])(
  "A live cluster gets the decisions for a planned one only if it is the same: %s",
  async (_, quorum, leaves) => {
    const files = new Map([["hosts/n1/corosync.txt", corosyncConf({ 0: 8 })]]);
    const { program } = await survey({
      files,
      lines: MOVE,
      quorum: { ...quorum, movesIn: 2 },
      answers: { n1: UP + cephAnswer(), n2: UP },
    });
    expect(program.quorums?.map((each) => each.leaves)).toEqual(leaves);
  },
);

it("A silent corosync whose file the hosts have may still have HA", async () => {
  const files = new Map([
    ["hosts/n1/corosync.txt", corosyncConf({ 0: 8 })],
    ["hosts/n1/ha.txt", "vm: 100"],
  ]);
  const { findings } = await survey({ files, lines: MTU, answers: {} });
  expect(findings.at(-1)).toEqual(failed(say.haBeyond(["n3"]), hint.haBeyond, "unprotected-ha:n3"));
});
