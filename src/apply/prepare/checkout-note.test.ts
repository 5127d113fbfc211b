import { join, relative } from "node:path";
import { expect, it } from "vitest";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { commitAll, scratchWith } from "../../../test/run/scratch-run.js";
import { buildCheckoutNote } from "./checkout-note.js";

const OLD = "[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\n";

function noteOf(entry: string, { from = ".", clusters = "{}" } = {}) {
  const folder = scratchWith({
    "pointsman.yaml": `version: 1\nname: f\nhosts:\n  a: { configuration: [{ networkd: net }, { k3s: a.yaml }] }\n  b: { configuration: [{ networkd: b.network }, { k3s: b.yaml }] }\nsegments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] } }\nclusters: ${clusters}\n`,
    ...Object.fromEntries(
      [".", "tree"].flatMap((tree) => [
        [`${tree}/net/a.network`, OLD],
        [`${tree}/b.network`, OLD.replace(".1/", ".2/")],
        [`${tree}/b.yaml`, "token: made-up\n"],
        [`${tree}/a.yaml`, "token: made-up\n"],
      ]),
    ),
    "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
  });
  if (from.startsWith("git:")) commitAll(folder);
  const note = buildCheckoutNote({
    fleetFile: join(folder, "pointsman.yaml"),
    from: from.startsWith("git:") ? from : join(folder, from),
    to: join(folder, "change.yaml"),
  });
  return note && { ...note, directory: relative(folder, note.directory) };
}

it.each([
  ["tree", "tree"],
  ["git:HEAD", ""],
])("A change file on `%s` is kept as edits of the directory `%s`", (from, directory) => {
  expect(noteOf("hosts: a, prefix: 16", { from })).toEqual({
    directory,
    vips: {},
    files: [{ path: "net/a.network", before: OLD, after: OLD.replace("24", "16"), isHidden: false }],
  });
});

it("A file that the change creates has no old text", () => {
  expect(noteOf("hosts: a, vlan: { id: 20, move: true }")?.files).toContainEqual({
    path: expect.stringMatching(/netdev$/),
    before: null,
    after: expect.stringContaining("Id=20"),
    isHidden: false,
  });
});

it("Secrets are masked in an edit that leaves them alone, and can be repeated", () => {
  const masked = expect.stringContaining(`token: ${SECRET_MARK}`);
  const note = noteOf("cluster: c, vip: 10.0.0.9, vipHolder: keepalived", {
    clusters: "{ c: { servers: [a, b] } }",
  });
  expect(note).toEqual({
    directory: "",
    vips: { c: "10.0.0.9" },
    files: ["a.yaml", "b.yaml"].map((path) => ({ path, before: masked, after: masked, isHidden: false })),
  });
});

it("A virtual address that stays is kept only as an old one", () => {
  const note = noteOf("hosts: a, prefix: 16", { clusters: "{ c: { servers: [a, b], vip: 10.0.0.8 } }" });
  expect([note?.vips, note?.oldVips]).toEqual([{}, { c: "10.0.0.8" }]);
});

it("A broken change file gives no note", () => {
  expect(noteOf("hosts: a, prefix: wide")).toBeNull();
});
