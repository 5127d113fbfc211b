import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { plan } from "#commands/index.js";
import { writeCluster } from "../../bench/fleets/cluster.js";
import { makeScratch } from "../run/incident-plan.js";

const scratch = makeScratch();
afterAll(scratch.remove);

it("The search for a smaller MTU under host-gw does not extend detours to the link that drops the packet", () => {
  writeCluster(scratch.path, { nodes: 6, backend: "host-gw", kinds: ["mtu"] });
  const side = (name: string) =>
    ({ kind: "fleet", file: join(scratch.path, "pointsman.yaml"), tree: join(scratch.path, name) }) as const;
  const sides = { from: side("before"), to: side("mtu"), names: { from: "before", to: "after" } };
  const planned = plan({ ...sides, strategy: "live", version: "0" });
  expect(planned.ok && planned.value.outcome).toMatchObject({
    kind: "impossible",
    tried: [{ helped: { isCut: false, proposals: expect.toSatisfy((count: number) => count < 300) } }],
  });
});
