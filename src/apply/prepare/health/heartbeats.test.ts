import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { sessionsAnswering, sessionsPrinting } from "../../../../test/run/scripted-sessions.js";
import { askHeartbeats } from "./heartbeats.js";

const servers = ["s1", "s2"].map((host) => ({ host: hostId(host) }));
const CLUSTERS = ["unanswered", "home"].map((name) => ({ name, servers }));
const BEFORE = { kubernetes: { home: { known: ["n1", "unready"], nodes: ["unready"], pods: [] } } };

it.each([
  ["lease,n1,noon;complete", {}],
  [
    "lease,n1,noon;pod,DaemonSet,10 30,1 5;pod,,5,1;pod,Job,99,1;pod,Node,99,1;complete",
    { probeSeconds: 35 },
  ],
  ["lease,n1,noon;failed,a,18;failed,a,;complete", { failedProbes: new Map([["a", 19]]) }],
  ["lease,n1,noon;failed,a,20;failed,b,1;complete", null],
  ["lease,unready,noon;complete", null],
  ["lease,n1,noon", null],
])("The answer `%s` gives the heartbeats %j", async (text, expected) => {
  expect(await askHeartbeats(sessionsPrinting({ s2: text.replaceAll(";", "\n") }), CLUSTERS, BEFORE)).toEqual(
    expected && { renewals: ["noon"], failedProbes: new Map(), probeSeconds: 0, ...expected },
  );
});

it("Heartbeats need a baseline that lists the nodes, and any server that answers", async () => {
  const sessionOf = sessionsAnswering((host) => (host === "s1" ? null : "lease,n1,noon\ncomplete"));
  const found = [null, { kubernetes: { home: { nodes: [], pods: [] } } }, BEFORE].map((before) =>
    askHeartbeats(sessionOf, CLUSTERS, before),
  );
  expect(await Promise.all(found)).toMatchObject([null, null, { renewals: ["noon"] }]);
});
