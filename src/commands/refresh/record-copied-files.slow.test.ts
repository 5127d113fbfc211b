import { spawnSync } from "node:child_process";
import { chmodSync, symlinkSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { SessionOf } from "#hosts/probe/index.js";
import { hostId, ok, sha256Of } from "#model/index.js";
import { writeFlannelCluster } from "../../../test/builders/flannel-cluster.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { folderOf } from "../../../test/rule-files/fleets.js";
import { findCopies } from "./record-copied-files.js";

const TEXT = "password: hunter2\n";
const { uid } = userInfo();

/** This machine stands in for the host. */
const sessionOf: SessionOf = async () =>
  ok({
    close: async () => undefined,
    run: async ({ words: [program = "", ...words] }) => {
      const { status, stdout, stderr } = spawnSync(program, words, { encoding: "utf8" });
      return { kind: "ended", code: status ?? 1, stdout, stderr };
    },
  });

/** Plans the entry for a host whose `site.conf` has that text and the mode 0640, and whose `dangling` is a link to nothing. */
async function plan(held: string, entry: (root: string) => string): Promise<string> {
  const root = folderOf({ "site.conf": held });
  chmodSync(join(root, "site.conf"), 0o640);
  symlinkSync("nothing", join(root, "dangling"));
  const wanted = Object.entries({ "site.conf": TEXT, "old.conf": null, dangling: null });
  const files = await findCopies(
    sessionOf,
    wanted.map(([name, text]) => ({ host: hostId("n2"), at: join(root, name), text })),
  );
  const stored = JSON.stringify({ files });
  expect(stored).not.toContain(sha256Of(held));
  const folder = writeFlannelCluster({
    change: `hosts: n2, ${entry(root)}, activate: site reload, check: site test`,
  });
  writeFiles(folder, { "site.conf": TEXT, "state/copied.json": stored });
  const words = ["plan", "--fleet", "pointsman.yaml", "--snapshot", "state", "--change", "change.yaml"];
  const { stdout, stderr } = await runHere(folder, words);
  return stdout || stderr;
}

it("Files that the host has already are not written, and their commands do not run", async () => {
  const said = await plan(
    TEXT,
    (root) =>
      `files: [{ from: site.conf, to: ${root}/site.conf, mode: "0640", owner: "${uid}" }, { remove: ${root}/old.conf }]`,
  );
  expect(said).toMatch(/^Nothing to do.*activate does not run/s);
});

it.each([
  ["text", "other\n", "{ from: site.conf, to: ROOT/site.conf }"],
  ["mode", TEXT, '{ from: site.conf, to: ROOT/site.conf, mode: "0600" }'],
  ["owner", TEXT, `{ from: site.conf, to: ROOT/site.conf, owner: "${uid}:nogroup" }`],
  ["second file", TEXT, "{ from: site.conf, to: ROOT/site.conf }, { from: site.conf, to: ROOT/old.conf }"],
  ["link to remove", TEXT, "{ remove: ROOT/dangling }"],
])("An entry runs if the host has another %s", async (_, held, files) => {
  const said = await plan(held, (root) => `files: [${files.replaceAll("ROOT", root)}]`);
  expect(said).toMatch(/^Guarded.*activate: site reload.*check: +site test/s);
});
