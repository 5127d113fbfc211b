import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { persistItems } from "#apply/prepare/index.js";
import { type EditedFleet, editFleet } from "#edit/change-file/index.js";
import { parseChange } from "#formats/change/index.js";
import { changeEditor, type Proposal } from "#formats/editing/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import { hostId, overlayTree } from "#model/index.js";
import { renderDiff, renderEditJson } from "#output/results/index.js";
import { orFail, writeOutputTree } from "#output/terminal/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { changeBetween, readFormat } from "#simulate/boot/index.js";
import { loadFleet } from "#workspace/index.js";
import { type Files, treeOf } from "../../../test/contract/files.js";
import { editView, patchView } from "./edit-view.js";

const FOLDER = "etc/systemd/network";
const MAIN = `${FOLDER}/10.network`;
const OLD = `${MAIN}.d/old.conf`;
const NEW = `${MAIN}.d/new.conf`;
const UNIT = "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.2/24\n";
const MTU = "[Link]\nMTUBytes=9000\n";
const BEFORE = { [MAIN]: UNIT, [OLD]: "[Link]\nMTUBytes=1400\n" };
const AFTER = { [MAIN]: UNIT, [NEW]: MTU };
const MOVE: Proposal = [
  { path: OLD, text: null },
  { path: NEW, text: MTU },
];
const NAMES = { from: ".", change: "change.yaml" };
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-files-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

async function write(name: string, files: Files): Promise<string> {
  await writeOutputTree(join(folder, name), new Map(Object.entries(files)));
  return join(folder, name);
}

function readAll(root: string): Files {
  const paths = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((path) =>
    statSync(join(root, path)).isFile(),
  );
  return Object.fromEntries(paths.map((path) => [path, readFileSync(join(root, path), "utf8")]));
}

/** Sets the MTU of `a` with a networkd editor that has only this proposal. All hosts read the same files. */
async function editWith(proposal: Proposal, hosts = ["a"]): Promise<EditedFleet> {
  const entries = hosts.map((host) => `  ${host}: { configuration: [{ networkd: ${FOLDER} }] }\n`);
  const root = await write("fleet", { "f.yaml": `version: 1\nname: t\nhosts:\n${entries.join("")}` });
  const change = parseChange("version: 1\nchanges: [{ hosts: a, link: eth0, mtu: 9000 }]\n", "change.yaml");
  if (!change.ok) throw new Error("the change file was not read");
  const networkd = changeEditor({
    read: CONFIG_FORMATS.networkd.read,
    propose: () => [proposal],
    hint: () => "Set it.",
  });
  return orFail(
    editFleet({
      change: change.value,
      loaded: orFail(loadFleet(join(root, "f.yaml"))),
      tree: treeOf(BEFORE),
      read: readFormat,
      formats: { ...CONFIG_FORMATS, networkd: { ...CONFIG_FORMATS.networkd, edit: networkd } },
      placeOf: (source) => source,
      live: undefined,
      sources: new Map(),
      isRulesOnly: false,
      readManifests: () => new Map(),
      readBalancers: () => undefined,
    }),
  );
}

describe("An editor that creates and deletes files", () => {
  it("has both in the result, the text and the JSON", async () => {
    const result = await editWith(MOVE);
    expect(result.files).toEqual([
      { path: NEW, before: "", after: MTU, status: "created" },
      { path: OLD, before: BEFORE[OLD], after: "", status: "deleted" },
    ]);
    expect(editView(result, NAMES)).toMatchObject({ files: result.files, notes: [] });
    expect(JSON.parse(renderEditJson(patchView(result, NAMES))).files).toEqual([
      { path: NEW, status: "created", diff: expect.stringContaining("--- /dev/null\n") },
      { path: OLD, status: "deleted", diff: expect.stringContaining("+++ /dev/null\n") },
    ]);
  });

  it("writes the new file to the output directory, but not the deleted one", async () => {
    const { tree } = await editWith(MOVE);
    expect(readAll(await write("out", Object.fromEntries(tree)))).toEqual(AFTER);
  });

  it("gives a patch that git applies, with empty and changed files too", async () => {
    const root = await write("tree", { ...BEFORE, "e 1": "", kept: "1\n" });
    const input = renderDiff([
      { path: "e 1", before: "", after: "", status: "deleted" },
      { path: "e 2", before: "", after: "", status: "created" },
      { path: "kept", before: "1\n", after: "2\n" },
      ...(await editWith(MOVE)).files,
    ]);
    execFileSync("git", ["apply"], { cwd: root, input });
    expect(readAll(root)).toEqual({ ...AFTER, "e 2": "", kept: "2\n" });
  });

  it("gives a plan whose run creates and deletes them on the host", async () => {
    const { before, after, tree } = await editWith(MOVE);
    const files = findChangedFiles(changeBetween(before, after ?? before));
    const request = {
      host: hostId("a"),
      files,
      tree: overlayTree(treeOf({}), tree),
      system: null,
      restarts: false,
    };
    expect(orFail(persistItems(request))).toMatchObject([
      { kind: "file", path: `/${NEW}`, before: null, text: MTU },
      { kind: "file-delete", path: `/${OLD}` },
      { kind: "check" },
    ]);
  });

  it.each([
    { name: "creates a file that exists", proposal: [{ path: OLD, text: MTU }] },
    { name: "deletes a file that does not exist", proposal: [...MOVE, { path: "x", text: null }] },
    {
      name: "changes a file that it deletes",
      proposal: [...MOVE, { path: OLD, start: 0, end: 0, text: "#" }],
    },
    { name: "creates a file that another overrides", proposal: [{ path: NEW, text: MTU }] },
    { name: "deletes a file with other settings", proposal: [...MOVE, { path: MAIN, text: null }] },
    { name: "changes another host", proposal: MOVE, hosts: ["a", "b"] },
  ])("is refused, and changes no file, if it $name", async ({ proposal, hosts }) => {
    expect(await editWith(proposal, hosts)).toMatchObject({
      refusals: [{ host: "a" }],
      files: [],
      after: null,
    });
  });
});
