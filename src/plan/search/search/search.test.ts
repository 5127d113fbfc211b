import { describe, expect, it } from "vitest";
import { type Host, hostId } from "#model/index.js";
import { bitsOf } from "#model/ip/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import type { HostChange, PhaseAnswer, PhaseCounterexample, PhaseQuestion, Search } from "../phases/plan.js";
import { searchPhases } from "./search.js";

const [A, B] = [hostId("a"), hostId("b")];
const start = (id: string): Host =>
  buildHost(id, { links: { e0: { on: "lan", addresses: ["10.0.0.1/24"] } } });
const end = (id: string): Host => buildHost(id, { links: { e0: { on: "lan", addresses: ["10.0.0.2/24"] } } });

/** A change of two hosts with one operation each, and a stub proof with given answers for the four states. */
function search(said: ReadonlyMap<string, "hazard" | "unknown">): Search<"safe", PhaseCounterexample> {
  const hosts = [start("a"), start("b")];
  const changes = [A, B].map(
    (host): HostChange => ({
      host,
      operations: [{ kind: "sysctl", key: "ip_forward", value: 1 }],
      stages: [start(host), end(host)],
    }),
  );
  const prove = (question: PhaseQuestion): PhaseAnswer<"safe", PhaseCounterexample> => {
    const stagesOf = (index: number): readonly number[] =>
      (question.hosts[index]?.stages ?? []).map((stage) =>
        Number(stage.addresses.some(({ ip }) => bitsOf(ip) & 2)),
      );
    for (const [a, first] of stagesOf(0).entries())
      for (const [b, second] of stagesOf(1).entries()) {
        const kind = said.get(`${first}${second}`);
        const stages = [
          { host: A, stage: a },
          { host: B, stage: b },
        ];
        if (kind !== undefined)
          return { kind, witness: { stages, memories: [], conditions: [], alike: new Map() } };
      }
    return { kind: "proved", proof: "safe" };
  };
  const demands = () => () => "delivered" as const;
  return searchPhases({
    ...{ hosts, changes, segments: [], demands, prove },
    ...{ given: [], minPhases: 1, atEnd: null },
  });
}

describe("searchPhases, if a state is unknown", () => {
  it("chooses an order that avoids it", () => {
    const found = search(new Map([["10", "unknown"]]));
    expect(found.kind === "proved" && found.phases.map(({ steps }) => steps.map(({ host }) => host))).toEqual(
      [[B], [A]],
    );
  });

  it("is unknown and not impossible if the only other order fails", () => {
    const found = search(
      new Map([
        ["10", "unknown"],
        ["01", "hazard"],
      ]),
    );
    expect(found).toMatchObject({ kind: "unknown", witness: { stages: [{ stage: 1 }, { stage: 0 }] } });
  });
});

it("Two large classes that must not change together are ordered, and the phase before them is proved once.", () => {
  const blank = start("a");
  const [left = [], right = []] = ["l", "r"].map((name) =>
    Array.from({ length: 250 }, (_, at) => hostId(`${name}${at}`)),
  );
  const hosts = [A, ...left, ...right].map((id) => ({ ...blank, id }));
  const operation = { kind: "sysctl", key: "ip_forward", value: 1 } as const;
  const changes = hosts.map((host) => ({
    host: host.id,
    operations: [operation, operation],
    stages: [host, host, host],
  }));
  let firstPhases = 0;
  const prove = ({ moving }: PhaseQuestion): PhaseAnswer<"safe", PhaseCounterexample> => {
    if (moving.has(A)) firstPhases += 1;
    const alike = new Map(
      [left, right].flatMap((all) => {
        const own = all.filter((host) => moving.has(host));
        return own.slice(0, 1).map((host) => [host, own] as const);
      }),
    );
    if (alike.size < 2) return { kind: "proved", proof: "safe" };
    const stages = [...alike.keys()].map((host) => ({ host, stage: 1 }));
    return { kind: "hazard", witness: { stages, memories: [], conditions: [], alike } };
  };
  const given = [...left, ...right].map((host) => [
    { first: { host: A, stage: 2 }, second: { host, stage: 1 } },
  ]);
  const demands = () => () => "delivered" as const;
  const found = searchPhases({
    hosts,
    changes,
    segments: [],
    demands,
    prove,
    given,
    minPhases: 1,
    atEnd: null,
  });
  expect(found.kind === "proved" && found.phases.map(({ steps }) => steps.length)).toEqual([1, 250, 250]);
  expect(firstPhases).toBe(1);
});
