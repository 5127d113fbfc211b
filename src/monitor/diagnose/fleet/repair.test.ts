import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { changeBy, hostIn, lanOf, onLan, withFields } from "../../../../test/run/run-parts.js";
import type { Hypothesis } from "../hypotheses/hypothesis.js";
import { findRepair } from "./repair.js";

/** Tries a command on a host that is connected to a server behind its gateway. */
function repair(command: string): ReturnType<typeof findRepair> {
  const port = { protocol: "tcp", number: 2049 } as const;
  const connection = {
    direction: "out",
    client: ip("10.0.0.2"),
    server: ip("10.0.1.5"),
    port,
    count: 1,
  } as const;
  const traffic = { connections: [connection], listeners: [], unlisted: { public: 0, overLimit: 0 } };
  const snapshot = withFields(lanOf({ a: onLan("10.0.0.2/24", "default via 10.0.0.1") }), { a: { traffic } });
  const network: Network = {
    ...{ snapshot, fleet: null, tree: null, configurations: new Map(), placeOf: (source) => source },
    ...{ issues: [], assumptions: [], damage: [] },
  };
  const host = hostId("a");
  const mend = [{ host, operations: changeBy(hostIn(snapshot, "a"), command).operations }];
  const fault: Hypothesis = {
    class: "forward-drop",
    hosts: [host],
    standing: "drift",
    summary: "",
    evidence: [],
    mend,
  };
  return findRepair(network, [fault]);
}

it("A fix that would cut a connection is not given", () => {
  expect(repair("route add 10.0.1.0/24 dev e0")).toEqual({
    ok: false,
    error: "The obvious fix would break the traffic from `a` to `10.0.1.5`.",
  });
});

it.each([
  ["route add 10.0.2.0/24 dev e0", null],
  ["route replace default via 10.0.0.254 dev e0", "traffic to 10.0.1.5 takes another way and may be lost"],
])("A fix that may keep the connection is proved, and names any doubt: %s", (command, gap) => {
  expect(repair(command)).toMatchObject({ ok: true, value: { outcome: { kind: "proved" }, gap } });
});
