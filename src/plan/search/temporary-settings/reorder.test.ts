import { describe, expect, it } from "vitest";
import { findDifference } from "#model/difference/index.js";
import { hostId } from "#model/index.js";
import { renderSteps } from "#plan/steps/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import type { HostChange } from "../phases/plan.js";
import { type CommandMove, describeCommands, makeMove, proposeMoves } from "./reorder.js";
import { operationName } from "./scaffold.js";

const ROUTES = ["10.9.0.0/24 via 10.0.0.1", "10.8.0.0/24 via 10.0.0.1"];

/** A host that widens its prefix and gets routes. */
function widen(link: string, ip: string, routes = ROUTES): HostChange {
  const before = buildHost("h", { links: { [link]: { addresses: [`${ip}/24`] } } });
  const after = buildHost("h", { links: { [link]: { addresses: [`${ip}/16`] } }, routes });
  const difference = findDifference(before, after);
  if (difference.kind !== "found") throw new Error("no difference");
  return { host: hostId("h"), ...difference };
}

/** The commands after a move, each as its object, verb and subject. */
function commandsAfter(change: HostChange, move: CommandMove | undefined): readonly string[] | null {
  const [start] = change.stages;
  const names = move && makeMove(change, move);
  if (!names || !start) return null;
  const operations = names.flatMap((name) =>
    change.operations.filter((each) => operationName(each) === name),
  );
  return renderSteps(start, operations).map((command) => command.split(" ").slice(1, 4).join(" "));
}

describe("A move of a host's commands", () => {
  const change = widen("eth0", "10.0.0.5");
  const [first] = proposeMoves(change, 1);

  it("first takes all commands of a kind past the one that led to the stage", () => {
    expect(commandsAfter(change, first)).toEqual([
      "route add 10.9.0.0/24",
      "route add 10.8.0.0/24",
      "addr add 10.0.0.5/16",
      "addr del 10.0.0.5/24",
    ]);
  });

  it("is also proposed for each single command", () => {
    const starts = proposeMoves(change, 1).map((move) => commandsAfter(change, move)?.slice(0, 2));
    expect(starts).toContainEqual(["route add 10.8.0.0/24", "addr add 10.0.0.5/16"]);
    expect(starts).toContainEqual(["route add 10.9.0.0/24", "addr add 10.0.0.5/16"]);
  });

  it("can be made on a host with another interface, address and number of routes", () => {
    const other = widen("enp3s0", "10.0.0.6", ROUTES.slice(1));
    expect(describeCommands(other)).toBe(describeCommands(change));
    expect(commandsAfter(other, first)?.slice(0, 2)).toEqual([
      "route add 10.8.0.0/24",
      "addr add 10.0.0.6/16",
    ]);
  });

  it("leaves a command behind the one that the kernel needs for it", () => {
    const far = widen("eth0", "10.0.0.5", ["10.7.0.0/24 via 10.0.7.1", ...ROUTES.slice(1)]);
    expect(commandsAfter(far, first)?.slice(0, 3)).toEqual([
      "route add 10.8.0.0/24",
      "addr add 10.0.0.5/16",
      "route add 10.7.0.0/24",
    ]);
  });

  it("is not made on a host without such commands", () => {
    expect(commandsAfter(widen("eth0", "10.0.0.5", []), first)).toBeNull();
  });

  it("is not proposed for a host that has not begun or is done", () => {
    expect(proposeMoves(change, 0)).toEqual([]);
    expect(proposeMoves(change, change.operations.length)).toEqual([]);
  });
});
