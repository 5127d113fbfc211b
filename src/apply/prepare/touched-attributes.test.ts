import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildHost, type LinkSketch } from "../../../test/builders/fleet-builder.js";
import { findUnplannedLinks, withTouchedAttributes } from "./touched-attributes.js";

const PLANNED = {
  master: "br0",
  attributes: { "link.alias": "plan", "bridge_slave.priority": "1", "bridge_slave.cost": "1" },
};
const hostWith = (e0: LinkSketch | null) => buildHost("a", { links: e0 ? { e0 } : {} });

it.each<[string, LinkSketch | null, string, string]>([
  ["leaves it alone", PLANNED, "plan", "1"],
  [
    "changes its alias",
    { ...PLANNED, attributes: { ...PLANNED.attributes, "link.alias": "new" } },
    "live",
    "1",
  ],
  ["moves it to another bridge", { ...PLANNED, master: "br1" }, "plan", "2"],
  ["deletes it", null, "live", "2"],
  ["makes it another kind", { ...PLANNED, type: { kind: "bridge", isVlanAware: false } }, "live", "2"],
])("A link is compared only by the attributes that a plan touches if it %s", (_, later, alias, priority) => {
  const live = { ...PLANNED, attributes: { "link.alias": "live", "bridge_slave.priority": "2" } };
  const [found, planned] = [live, PLANNED].map((link) => hostWith(link).links[1]);
  const link = found && planned && withTouchedAttributes(found, planned, [PLANNED, later].map(hostWith));
  expect(link?.attributes).toEqual({
    "link.alias": alias,
    "bridge_slave.priority": priority,
    "bridge_slave.cost": "1",
  });
});

it.each<[LinkSketch, number]>([
  [{ master: "e0" }, 1],
  [{ type: { kind: "vlan", id: 5, lower: linkName("e0") } }, 1],
  [{ attributes: { "link.link": "e0" } }, 1],
  [{}, 0],
])("Deleting a link cuts off an unplanned %j: %i", (other, count) => {
  const [found, planned, gone] = [buildHost("a", { links: { e0: {}, other } }), hostWith({}), hostWith(null)];
  expect(findUnplannedLinks(found, planned, [gone])).toHaveLength(count);
  expect([
    ...findUnplannedLinks(found, planned, [planned]),
    ...findUnplannedLinks(found, found, [gone]),
  ]).toEqual([]);
});

it("A cost that is set on a deleted port is compared too", () => {
  const [found, planned] = [{ ...PLANNED, attributes: { "bridge_slave.cost": "7" } }, PLANNED].map(
    (link) => hostWith(link).links[1],
  );
  expect(found && planned && withTouchedAttributes(found, planned, [hostWith(null)]).attributes).toEqual({
    "bridge_slave.cost": "7",
  });
});
