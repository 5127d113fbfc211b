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

/** The codes of the new errors of a change between two lists of routes, each as its network's second byte and its gateway. */
function reroute(...sides: readonly (readonly (readonly [number, string])[])[]): readonly unknown[] {
  const [before = "", after = ""] = sides.map((routes, side) => {
    const items = routes.map(
      ([byte, via]) => `{ address = "10.${byte}.0.0"; prefixLength = 16; via = "${via}"; }`,
    );
    return `{${"\n".repeat(side)} networking.interfaces.e0.ipv4 = {
      addresses = [ { address = "10.0.0.5"; prefixLength = 24; } ];
      routes = [\n${items.join("\n")} ]; }; }`;
  });
  const fleet = `version: 1
name: t
hosts: { h: { os: nixos, configuration: [{ nixos: h.nix }] } }
segments: { lan: { ports: [{ host: h, link: e0 }] } }
`;
  return withFiles({ "pointsman.yaml": fleet, "before/h.nix": before, "after/h.nix": after }, (folder) => {
    const file = join(folder, "pointsman.yaml");
    const open = (tree: string) =>
      need(openNetwork({ kind: "fleet", file, tree: join(folder, tree), nix: "never" }));
    return checkChange(open("before"), open("after")).newErrors.map(({ code }) => code);
  });
}

it("A new route that the boot would skip is an error, unlike an old one, or one before the line that fails", () => {
  const [failing, added] = [
    [20, "10.9.9.9"],
    [30, "10.0.0.1"],
  ] as const;
  expect(reroute([failing], [failing, added])).toEqual(["boot/skipped-step"]);
  expect(reroute([failing, added], [failing, added])).toEqual([]);
  expect(reroute([failing], [added, failing])).toEqual([]);
});
