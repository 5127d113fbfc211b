import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, ok } from "#model/index.js";
import { programWith } from "../../../test/builders/run-examples.js";
import { lanOf, onLan, readyWith } from "../../../test/run/run-parts.js";
import { hostsIn } from "../../../test/run/scripted-sessions.js";
import { checkLiveState } from "./inspect-before.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";

const [OLD, NEW] = [lanOf({ a: "10.0.0.1/24" }), lanOf({ a: "10.0.0.2/24" })];
const PINNED = lanOf({
  a: { ...onLan("10.0.0.1/24"), neighbours: ["10.0.0.9 lladdr 02:00:00:00:00:09 dev e0 nud permanent"] },
});
const FIX = { fix: { keepsQuorum: false } };

it.each<[string, OpenedHosts, Partial<RunProgram>, string]>([
  ["as planned", hostsIn(OLD), {}, "fits"],
  ["silent", hostsIn(lanOf({})), {}, "Cannot read the live state of a"],
  ["at its target", hostsIn(NEW), {}, "already applied"],
  [
    "claimed",
    hostsIn(NEW, { statusOf: async () => ok({ bootId: "", uptimeSeconds: 1, claim: "r", records: [] }) }),
    {},
    "Run `r` is unfinished",
  ],
  ["pinned by this fix", hostsIn(PINNED, { hasPinned: () => true }), FIX, "fits"],
  ["pinned by another", hostsIn(PINNED), FIX, "since the diagnosis"],
  ["pinned outside a fix", hostsIn(PINNED, { hasPinned: () => true }), {}, "plan is out of date"],
])("A host that is %s fits the plan, or the refusal says why not", async (_, hosts, more, text) => {
  const live = await checkLiveState(
    programWith({ hosts: [hostId("a")], ...more }),
    readyWith([OLD, NEW]),
    hosts,
  );
  expect(live.ok ? "fits" : live.error.message).toContain(text);
});
