import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Milestones } from "./renumbering.js";
import { orderRenumbering } from "./renumbering-batches.js";

function countFor(agents: number): number {
  const hosts = (
    letter: string,
    length: number,
    steps: Omit<Milestones, "host" | "isLeader">,
  ): readonly Milestones[] =>
    Array.from({ length }, (_, index) => ({ ...steps, isLeader: false, host: hostId(`${letter}${index}`) }));
  const renumbering = {
    cluster: "c",
    distribution: "k3s" as const,
    servers: hosts("s", 5, {
      operations: 8,
      certified: 1,
      begun: 4,
      restarted: 6,
      closed: 7,
      unrouted: null,
      released: 8,
    }),
    agents: hosts("a", agents, {
      operations: 5,
      certified: null,
      begun: 3,
      restarted: 4,
      closed: null,
      unrouted: null,
      released: 5,
    }),
    agentsAtOnce: agents / 10,
    others: [],
  };
  return orderRenumbering(renumbering, { strategy: "live", changes: new Map() }).length;
}

describe("The order of a renumbering", () => {
  it("has fewer than ten precedences for each agent, however many there are", () => {
    expect(countFor(1000) - countFor(0)).toBeLessThan(10_000);
  });
});
