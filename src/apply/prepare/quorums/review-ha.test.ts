import { expect, it } from "vitest";
import type { WatchedQuorum } from "#apply/engine/index.js";
import { type HostId, hostId, ok } from "#model/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { corosyncAnswer } from "../../../../test/run/quorum-answers.js";
import { sessionsPrinting } from "../../../../test/run/scripted-sessions.js";
import { findStoppable, reviewHa } from "./review-ha.js";

const [A, B] = [hostId("a"), hostId("b")];
const ACTIVE = corosyncAnswer({ hasHa: true });
const exposed = (spareRings: string[], beyond: string[] = []) => ({ exposure: { spareRings, beyond } });

it.each<[string, Partial<WatchedQuorum>, string, HostId[], HostId[]]>([
  ["leaves HA alone if it touches no link", {}, ACTIVE, [], []],
  ["keeps the hosts on which it has stopped HA", exposed([]), ACTIVE, [A], [A]],
  ["stops HA everywhere if one member has it", exposed([]), corosyncAnswer(), [], [A, B]],
  [
    "relies on one spare link although another is down",
    exposed(["0", "1"]),
    corosyncAnswer({ links: ["connected", "disconnected"] }),
    [],
    [],
  ],
  [
    "does not rely on a link that one member has lost",
    exposed(["0"]),
    corosyncAnswer({ links: ["disconnected", "disconnected"] }),
    [],
    [A, B],
  ],
  ["stops HA where it can in an outage", exposed([], ["far"]), corosyncAnswer({ votes: 1 }), [], [A]],
])("A continued run %s", async (_, ...[more, b, haHosts, expected]) => {
  const program = programWith({
    haHosts,
    quorums: [{ kind: "corosync", hosts: [A, B], votes: 2, down: [], leaves: [], gains: [], ...more }],
  });
  expect(await reviewHa(program, sessionsPrinting({ a: ACTIVE, b }))).toEqual(
    ok({ ...program, haHosts: expected }),
  );
});

it("A corosync that no member answers for is in an outage", () => {
  expect(findStoppable({ spareRings: [], beyond: ["far"] }, [])).toEqual([]);
});
