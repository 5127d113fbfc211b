import { expect, it } from "vitest";
import type { LostUse } from "#plan/file/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { hostIn, lanOf, onLan, withFields } from "../../../../../test/run/run-parts.js";
import { PREFLIGHT_CHECKS, preflight } from "../preflight.js";

const bridge = { type: { kind: "bridge", isVlanAware: false } } as const;
const LAN = lanOf({ a: { links: { ...onLan("10.0.0.2/24").links, busy: bridge, idle: bridge } } });
const links = hostIn(LAN, "a").links.map((link) => ({ ...link, hasCarrier: link.name !== "idle" }));

/** Every address but 10.0.1.6 answers. */
async function inspect(
  use: Partial<LostUse>,
  accepted: readonly string[] = [],
  acceptedByPlan: readonly string[] = [],
): Promise<readonly string[]> {
  const lost: LostUse[] = [
    { name: "it", effect: "cuts-off", what: "it", place: "/etc/fstab", hosts: ["a"], ...use },
  ];
  const checks = await preflight({
    program: programWith({}),
    fleet: null,
    clusters: [],
    reach: { open: () => expect.unreachable() },
    sessionOf: () => expect.unreachable(),
    statusOf: () => expect.unreachable(),
    measure: async (cells) =>
      cells.map((cell) => ({ cell, observed: cell.to === "10.0.1.6" ? "lost" : "delivered", why: "" })),
    configurationFolder: null,
    nowMs: () => 0,
    skipped: [...PREFLIGHT_CHECKS, "in-use"],
    accepted,
    acceptedByPlan,
    uses: { ofConnections: [], lost, live: withFields(LAN, { a: { links } }) },
  });
  return checks.flatMap(({ name, outcome }) => (outcome === "skipped" ? [] : `${name} ${outcome}`));
}

const ALIVE = { test: { host: "a", address: "10.0.1.5" } };

it.each<[string, Partial<LostUse>, readonly string[]]>([
  ["answers a ping", ALIVE, ["in-use failed"]],
  ["is silent", { test: { host: "a", address: "10.0.1.6" } }, ["in-use warning"]],
  ["is public, and so not pinged", { test: { host: "a", address: "8.8.8.8" } }, ["in-use warning"]],
  ["is known to a host that was not read", { test: { host: "b", address: "10.0.1.5" } }, ["in-use warning"]],
  ["is a bridge with a carrier", { test: { host: "a", link: "busy" } }, ["in-use failed"]],
  ["is a bridge without one", { test: { host: "a", link: "idle" } }, ["in-use warning"]],
  ["was accepted in the plan", { ...ALIVE, isAccepted: true }, []],
  ["has no test", {}, []],
])("What a plan cuts off stops a run only if it is alive: it %s", async (_, use, expected) => {
  expect(await inspect(use)).toEqual(expected);
});

it("Only its own name lets it pass", async () => {
  expect(await inspect(ALIVE, ["it"])).toEqual(["in-use warning"]);
  expect(await inspect(ALIVE, ["other"])).toEqual(["in-use failed", "accept warning"]);
});

it("A name that the plan has used is not idle, although the run does not need it", async () => {
  expect(await inspect({ ...ALIVE, isAccepted: true }, ["it"], ["it"])).toEqual([]);
});
