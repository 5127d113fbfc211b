import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { plan } from "#commands/index.js";
import { addIpv6 } from "../../bench/fleets/dual-stack.js";
import { writeLinkChange } from "../../bench/fleets/link-changes.js";
import { makeScratch } from "../run/incident-plan.js";

const scratch = makeScratch();
afterAll(scratch.remove);

it.each([
  ["host-gw", { kind: "gave-up", advice: expect.stringMatching(/IPv6.*vxlan/), tried: [{ helped: null }] }],
  ["vxlan", { kind: "proved" }],
])("A dual-stack cluster moves to a routed VLAN only with a tunnel: %s", (backend, outcome) => {
  const folder = join(scratch.path, backend);
  writeLinkChange(folder, { nodes: 3, backend, kind: "vlan-subnet" });
  addIpv6(folder);
  const side = (name: string) =>
    ({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, name) }) as const;
  const sides = { from: side("before"), to: side("vlan-subnet"), names: { from: "before", to: "after" } };
  const planned = plan({ ...sides, strategy: "live", version: "0" });
  expect(planned.ok && planned.value.outcome).toMatchObject(outcome);
});
