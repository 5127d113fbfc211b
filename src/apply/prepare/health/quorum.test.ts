import { describe, expect, it } from "vitest";
import { type Cluster, type HostId, hostId } from "#model/index.js";
import { ipv4, prefix } from "#model/ip/index.js";
import type { MemberHealth } from "./member.js";
import { evaluateQuorum, joinReadings } from "./quorum.js";

const source = { file: "f", line: 1, column: 1 };

function cluster(servers: number): Cluster {
  return {
    name: "home",
    distribution: "k3s",
    servers: Array.from({ length: servers }, (_, index) => ({
      host: hostId(`s${index}`),
      podCidr: null,
      source,
    })),
    agents: [],
    backend: "vxlan",
    podCidr: prefix(ipv4(0), 8),
    serviceCidr: prefix(ipv4(0), 8),
    vip: null,
    source,
  };
}

const STATES: Readonly<Record<string, MemberHealth>> = {
  h: { kind: "healthy" },
  u: { kind: "unhealthy", what: "it sees no leader" },
  s: { kind: "silent" },
  n: { kind: "not-measured", why: "refused" },
  l: { kind: "learner" },
  a: { kind: "absent" },
};

function evaluate(letters: string, before: string | null): string {
  const members = new Map(
    [...letters].flatMap((letter, index) => {
      const state = STATES[letter];
      return state === undefined ? [] : [[hostId(`s${index}`), state] as const];
    }),
  );
  const hostsOf = (text: string, wanted: string): readonly HostId[] =>
    [...text].flatMap((letter, index) => (wanted.includes(letter) ? [hostId(`s${index}`)] : []));
  const known = before === null ? null : { members: hostsOf(before, "hunl"), others: hostsOf(before, "a") };
  return evaluateQuorum([cluster(letters.length)], members, known).kind;
}

describe("The quorum of a cluster", () => {
  it.each([
    ["hhh", "hhh", "healthy"],
    ["hhs", "hhh", "healthy"],
    ["hhn", "hhh", "healthy"],
    ["hss", "hhh", "unhealthy"],
    ["huu", "hhh", "unhealthy"],
    ["hnn", "hhh", "not-measured"],
    ["hns", "hhh", "not-measured"],
    ["uus", "hhh", "unhealthy"],
    ["nnn", "hhh", "not-measured"],
    ["hh", "hh", "healthy"],
    ["hs", "hh", "unhealthy"],
    ["hhss", "hhhh", "unhealthy"],
    ["hhhs", "hhhh", "healthy"],
    ["hhhss", "hhhhh", "healthy"],
    ["hhsss", "hhhhh", "unhealthy"],
    ["h", "h", "healthy"],
    ["s", "h", "unhealthy"],
    // A learner has no vote: of two voters both are needed.
    ["hhl", "hhl", "healthy"],
    ["hsl", "hhl", "unhealthy"],
    ["hhh", "hhl", "healthy"],
    // Servers whose k3s runs without a member, as with `disable-etcd`, never were members; they are silent while it restarts.
    ["hhsaa", "hhhaa", "healthy"],
    ["hhsss", "hhhaa", "healthy"],
    ["hssaa", "hhhaa", "unhealthy"],
    ["aaa", "aaa", "healthy"],
    ["aaa", null, "healthy"],
    // A member may be late: its k3s runs, and it does not listen yet.
    ["haa", "hhh", "unhealthy"],
    // No member listened before: the cluster keeps its state elsewhere.
    ["sss", "sss", "healthy"],
    ["s", "s", "healthy"],
    // No baseline: several servers are assumed to have etcd; a single one may have SQLite.
    ["sss", null, "unhealthy"],
    ["s", null, "healthy"],
    ["u", null, "unhealthy"],
  ] as const)("of members %s, which were %s, is %s", (now, before, expected) => {
    expect(evaluate(now, before)).toBe(expected);
  });

  it("is required of every cluster, and cannot be lost if there is no cluster", () => {
    expect(evaluateQuorum([], new Map(), null)).toEqual({ kind: "healthy" });
  });
});

it.each([
  ["ss", "hs", "unhealthy"],
  ["su", "ss", "unhealthy"],
  ["ss", null, "unhealthy"],
  ["haa", null, "healthy"],
])("Members %s that were %s are %s", (now, before, expected) => {
  expect(evaluate(now, before)).toBe(expected);
});

it("Healthy clusters together lag as long as the slowest", () => {
  expect(joinReadings([5, 9].map((lagSeconds) => ({ kind: "healthy", lagSeconds })))).toEqual({
    kind: "healthy",
    lagSeconds: 9,
  });
});
