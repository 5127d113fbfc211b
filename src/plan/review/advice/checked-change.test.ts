import { join } from "node:path";
import { expect, it } from "vitest";
import { need } from "#model/index.js";
import { openNetwork } from "#workspace/index.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { checkChange } from "./checked-change.js";

const HOLE = "  up ip route add 10.0.0.200/32 via 10.0.0.250\n";

/** Hosts on one segment, of which the first `before` and then the first `after` drop what they send to `far`. */
function spread(count: number, before: number, after: number): readonly string[] {
  const names = Array.from({ length: count }, (_, index) => `h${index + 1}`);
  const stanza = (number: number): string => `auto e0\niface e0 inet static\n  address 10.0.0.${number}/24\n`;
  const files = Object.entries({ before, after }).flatMap(([tree, faulty]) => [
    [`${tree}/far`, stanza(200)],
    ...names.map((name, index) => [`${tree}/${name}`, stanza(index + 1) + (index < faulty ? HOLE : "")]),
  ]);
  const all = [...names, "far"];
  const fleet = {
    version: 1,
    name: "t",
    hosts: Object.fromEntries(
      all.map((name) => [name, { os: "debian", configuration: [{ ifupdown: name }] }]),
    ),
    segments: { lan: { ports: all.map((host) => ({ host, link: "e0" })) } },
  };
  return withFiles({ ...Object.fromEntries(files), "pointsman.yaml": JSON.stringify(fleet) }, (folder) => {
    const open = (tree: string) =>
      need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }));
    return checkChange(open("before"), open("after")).newFindings.map(({ rule }) => rule);
  });
}

it.each([10, 66])("A fault is new if it spreads, but not if it stays or shrinks, among %i hosts", (count) => {
  expect(spread(count, 1, count)).toContain("black-hole");
  expect(spread(count, count, count)).toEqual([]);
  expect(spread(count, count, 1)).not.toContain("black-hole");
});
