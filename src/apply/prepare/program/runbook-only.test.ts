import { expect, it } from "vitest";
import type { Operation } from "#model/index.js";
import type { HostChange, Strategy } from "#plan/search/index.js";
import { buildHost, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { changeBy, DEVICE_LINK, onLan, partOf, RESTART, runBy } from "../../../../test/run/run-parts.js";
import { findRunbookOnly } from "./runbook-only.js";

const node = (name: string, service: string | null, operation: Operation | string = "link set e0 mtu 1400") =>
  changeBy({ ...buildHost(name, onLan("10.0.0.1/24")), ...runBy(service) }, operation);

/** No command restores a route whose gateway and source address are gone. */
function losingRoute(links: HostSketch["links"] = {}): HostChange {
  return changeBy(
    buildHost("b", { links: { e0: {}, ...links }, routes: ["10.8.0.0/16 via 10.9.0.1 dev e0 src 10.7.0.1"] }),
    "route del 10.8.0.0/16",
  );
}

it.each<[string | null, Strategy, HostChange[]]>([
  [null, "live", [node("a", "kubelet")]],
  [null, "full-stop", [node("a", "k3s"), node("b", null)]],
  ["`full-stop` cannot stop a control plane", "full-stop", [node("a", "k3s"), node("b", "kubelet")]],
  ["it has a manual step on `a`", "live", [node("a", null, RESTART)]],
  ["it has 2 manual steps, the first on `a`", "live", [node("a", null, RESTART), node("b", null, RESTART)]],
  ["`b` in phase 2 has no rollback commands", "live", [node("a", null), losingRoute()]],
  [null, "live", [losingRoute(DEVICE_LINK)]],
])("A plan says ahead why `apply` will refuse it: %s (%s)", (text, strategy, changes) => {
  const phases = changes.map((change) => ({ steps: [partOf(change)] }));
  expect(findRunbookOnly({ changes, phases, strategy })).toEqual(
    text === null ? [] : [{ kind: "runbook-only", message: expect.stringContaining(text) }],
  );
});
