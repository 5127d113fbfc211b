import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parseChange } from "#formats/change/index.js";
import { parseFleet } from "#formats/fleet/index.js";
import { formatSource } from "#model/index.js";
import { runHere } from "../cli/in-process.js";
import { folderOf } from "../rule-files/fleets.js";
import { fences, readPage } from "./markdown.js";
import {
  CHANGE_PAGE,
  FLEET_PAGE,
  listEntries,
  listExamples,
  pathInEntry,
  renderPage,
} from "./reference-pages.js";
import { ROOT } from "./root.js";
import { listKeys, valuesAt } from "./schema-keys.js";

const SITE = readPage("examples/reference/pointsman.yaml");

describe.each([CHANGE_PAGE, FLEET_PAGE])("$page", (reference) => {
  const keys = listKeys(reference.schema);

  it("has the schema's types and defaults: if not, run `npm test -- docs-reference --update`", async () => {
    await expect(renderPage(reference)).toMatchFileSnapshot(join(ROOT, reference.page));
  });

  it("has one entry for each key, and a description of each", () => {
    const names = new Set(keys.map((key) => pathInEntry(key, reference)[0]));
    expect(listEntries(reference).toSorted()).toEqual([...names].sort());
    expect(keys.filter(({ description }) => description === undefined)).toEqual([]);
  });

  it("shows each key in an example of its entry, or in the one at the top", () => {
    const examples = listExamples(reference);
    const missing = keys.filter((key) => {
      const near = examples.filter(({ entry }) => ["", pathInEntry(key, reference)[0]].includes(entry));
      return near.every(({ document }) => valuesAt(document, key.path).length === 0);
    });
    expect(missing.map(({ path }) => path.join("."))).toEqual([]);
  });
});

it("The fleet file's page shows the example site, and the message for a mistake in it", () => {
  expect(`${listExamples(FLEET_PAGE)[0]?.lines.join("\n")}\n`).toBe(SITE);
  const read = parseFleet(
    SITE.replace("{ host: pve1, link: eno1 }", "{ host: pve, link: eno1 }"),
    "pointsman.yaml",
  );
  const [mistake] = read.ok ? [] : read.error;
  const quote = fences(FLEET_PAGE.page).find(({ language }) => language === "text");
  expect(quote?.lines).toEqual([
    `Error: ${mistake?.message}`,
    `  Where: ${mistake?.source && formatSource(mistake.source)}`,
    `  Next:  ${mistake?.hint}`,
  ]);
});

describe("A mistake points to the entry of its key", () => {
  it.each([
    ["changes: [{ hosts: db, mtu: 1 }]", "mtu"],
    ["changes: [{ hosts: db, netmask: wide }]", "prefix"],
    ["changes: [{ hosts: db, bond: { name: b, speed: 1 } }]", "bond"],
    ["changes: [{ hosts: db, vlan: { name: v } }]", "vlan"],
    ["changes: [{ hosts: db, routes: { add: [somewhere] } }]", "routes"],
    ["changes:\n  - mtu: 9000", "hosts"],
    ["changes: [{ hosts: db, vipHolder: other }]", "hosts"],
    ["changes: [{ hosts: db, mtu: 9000 }]\nrouters: { 10.0.0.2: {} }", "routers"],
    ["changes: [{ hosts: db, colour: red }]", null],
  ])("in the change file: %s", (text, key) => {
    const read = parseChange(`version: 1\n${text}\n`, "change.yaml");
    expect(read.ok || read.error[0]?.entry).toEqual({ page: "change-file", key });
  });

  it.each([
    ["name: a\nhosts: { a: { role: server } }", "role"],
    ["name: a\nhosts: { a: { device: {} } }", "device"],
    ["name: a\nhosts: { a: { colour: red } }", "hosts"],
    ["name: a\nhosts: { a: {} }\nclusters: { c: { servers: [b] } }", "clusters"],
    ["hosts: { a: {} }", "name"],
  ])("in the fleet file: %s", (text, key) => {
    const read = parseFleet(`version: 1\n${text}\n`, "pointsman.yaml");
    expect(read.ok || read.error[0]?.entry).toEqual({ page: "fleet", key });
  });

  it.each([
    ["{ hosts: db, link: eth9, mtu: 9000 }", "change-file link", "`link` (interface"],
    ["{ cluster: home, flannelBackend: udp }", "change-file flannelBackend", "`flannelBackend` (`vxlan`"],
    ["{ hosts: db, colour: red }", "change-file", "| Key | Type |"],
    ["{ hosts: db", "a-file-has-a-mistake", "A file has a mistake"],
  ])("with a command that prints it: %s", async (entry, topic, printed) => {
    const folder = folderOf({ "change.yaml": `version: 1\nchanges:\n  - ${entry}\n` });
    const fleet = join(ROOT, "examples", "reference", "pointsman.yaml");
    const { stderr } = await runHere(folder, ["edit", "--fleet", fleet, "--change", "change.yaml"]);
    expect(stderr).toContain(`See:   \`pointsman docs ${topic}\``);
    expect((await runHere(folder, ["docs", ...topic.split(" ")])).stdout).toContain(printed);
  });
});
