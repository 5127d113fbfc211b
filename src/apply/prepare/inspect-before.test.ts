import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, type Link, mapHosts, ok, type Snapshot } from "#model/index.js";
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

/** The host with a bridge that has no port and no address. */
function withBridge(more: Partial<Link>): Snapshot {
  const type = { kind: "bridge", isVlanAware: false } as const;
  const state = lanOf({ a: { links: { ...onLan("10.0.0.1/24").links, vmbr1: { type } } } });
  return mapHosts(state, (host) => ({
    ...host,
    links: host.links.map((link) => (link.name === "vmbr1" ? { ...link, ...more } : link)),
  }));
}

it.each([
  ["has lost its carrier with its last guest", withBridge({ hasCarrier: false }), "fits"],
  ["has another MTU", withBridge({ mtu: 1400 }), "plan is out of date"],
  ["is gone", OLD, "already applied"],
])("A plan removes a bridge that %s", async (_, state, text) => {
  const program = programWith({ hosts: [hostId("a")] });
  const live = await checkLiveState(program, readyWith([withBridge({}), OLD]), hostsIn(state));
  expect(live.ok ? "fits" : live.error.message).toContain(text);
});
