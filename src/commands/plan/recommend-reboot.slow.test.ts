import { expect, it } from "vitest";
import { lanStanzas, smallSite } from "../../../test/builders/small-site.js";
import { writeSite } from "../../../test/builders/written-site.js";

it.each([
  ["bond: { name: bond0, ports: [e0, e1] }", true],
  ["vlan: { id: 30 }, network: 10.30.0.0/24", true],
  ["routes: { add: [10.9.0.0/16 via 10.0.0.2] }", false],
])("A plan for `%s` recommends a trial boot: %s", async (entry, isRecommended) => {
  const change = `{ version: 1, changes: [{ hosts: h, ${entry} }] }`;
  const site = writeSite({ ...smallSite("ifupdown", lanStanzas(3), ""), "change.yaml": change });
  const { code, stdout } = await site.run("plan --fleet pointsman.yaml --from before --change change.yaml");
  expect([code, stdout.includes("apply --reboot first")]).toEqual([0, isRecommended]);
});

it("The next step after a plan that renames a NIC has the option that it needs", async () => {
  const change = "{ version: 1, changes: [{ hosts: h, rename: { e0: lan0 } }] }";
  const site = writeSite({ ...smallSite("ifupdown", lanStanzas(3), ""), "change.yaml": change });
  const { stdout } = await site.run(
    "plan --fleet pointsman.yaml --from before --change change.yaml -o p.json",
  );
  expect(stdout).toContain("pointsman apply p.json --reboot all");
});
