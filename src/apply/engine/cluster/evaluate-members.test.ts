import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { evaluateNode } from "./evaluate-members.js";
import { parseNodeReport } from "./node-report.js";

const [S1, S2, S3] = [hostId("s1"), hostId("s2"), hostId("s3")];
const [OLD, NEW] = ["10.10.0.1", "10.20.0.1"];

const RESTART_BATCH: ClusterBatch = {
  servers: [S1, S2, S3].map((host) => ({ host, unit: "k3s" })),
  members: [S1, S2, S3],
  restarts: [
    {
      host: S1,
      unit: "k3s",
      before: { address: OLD, announced: OLD },
      after: { address: NEW, announced: NEW },
    },
  ],
  peers: [{ host: S1, before: [OLD], after: [OLD, NEW] }],
};

const MOVED = `unit active
node-ip ${NEW}
etcd 1 2
member other voter https://10.10.0.2:2380 https://10.10.0.2:2379
member self voter https://${NEW}:2380,https://${OLD}:2380 https://${NEW}:2379
member other voter https://10.10.0.3:2380 https://10.10.0.3:2379
`;

function evaluate(said: string, side: "before" | "after" = "after", host = S1): readonly string[] {
  return evaluateNode(host, parseNodeReport(said), { turn: RESTART_BATCH, side });
}

describe("A server after its restart batch", () => {
  it("is healthy with both peer URLs in any order, a leader and all peers", () => {
    expect(evaluate(MOVED)).toEqual([]);
  });

  it.each([
    ["etcd 1 2", "etcd 1 1", "the etcd member on `s1` sees 1 of 2 peers"],
    ["etcd 1 2", "etcd 0 2", "the etcd member on `s1` has no leader"],
    ["etcd 1 2\n", "", "no etcd member answers on `s1`"],
    ["self voter", "self learner", "the etcd member on `s1` is a learner"],
    [
      `,https://${OLD}:2380`,
      "",
      "etcd's member list has `s1` at `10.20.0.1`, expected `10.10.0.1` and `10.20.0.1`",
    ],
    [
      `${NEW}:2379`,
      `${OLD}:2379`,
      "the etcd member on `s1` serves at `10.10.0.1`, which is not its node's address",
    ],
    [
      "etcd 1 2",
      "etcd 1 3\nmember other learner https://10.10.0.4:2380 -",
      "etcd has 4 members, but the plan expects 3",
    ],
    [
      "etcd 1 2",
      "etcd 1 2\nsaid does not match any of DNSNames",
      "the log on `s1` contains `does not match any of DNSNames`",
    ],
    [
      "unit active",
      "unit activating\nsaid not a member of the etcd cluster",
      "the Kubernetes service on `s1` is activating and logs `not a member of the etcd cluster`",
    ],
    [
      /member[\s\S]*/,
      "trouble there is no curl",
      "etcd's member list cannot be read on `s1`: there is no curl",
    ],
  ])("is unhealthy with `%s` as `%s`", (well, ill, said) => {
    expect(evaluate(MOVED.replace(well, ill))).toEqual([said]);
  });

  it("is not rolled back while it still runs at its new address", () => {
    expect(evaluate(MOVED, "before")).toHaveLength(2);
  });
});

it("An agent needs only its unit", () => {
  expect(evaluate("unit active\n", "after", hostId("a1"))).toEqual([]);
  expect(evaluate("", "after", hostId("a1"))).toEqual(["the Kubernetes service on `a1` is unknown"]);
});

it("A server is not held to the addresses of one that moves", () => {
  expect(evaluate(MOVED.replaceAll(NEW, "10.10.0.9"), "after", S2)).toEqual([]);
});

it("A dual-stack server may serve etcd in either family", () => {
  const after = { address: "10.9.9.9", announced: null, second: { address: "fd00::1", announced: null } };
  const turn = { ...RESTART_BATCH, restarts: RESTART_BATCH.restarts.map((each) => ({ ...each, after })) };
  expect(
    evaluateNode(S1, parseNodeReport(MOVED.replace(`${NEW}:2379`, "[fd00:0::1]:2379")), {
      turn,
      side: "after",
    }),
  ).toEqual([]);
});

it("A member need not see one that the run does without", () => {
  const turn = { ...RESTART_BATCH, servers: RESTART_BATCH.servers.filter(({ host }) => host !== S3) };
  const evaluateWith = (peers: number) =>
    evaluateNode(S1, parseNodeReport(MOVED.replace("etcd 1 2", `etcd 1 ${peers}`)), { turn, side: "after" });
  expect(evaluateWith(1)).toEqual([]);
  expect(evaluateWith(0)).toHaveLength(1);
});
