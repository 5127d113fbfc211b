import { mkdtempSync, readdirSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { need, sha256Of } from "#model/index.js";
import { openNetwork, renderAppliedFiles } from "#workspace/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { renderFindings, SHARED_FINDINGS } from "../init/findings.js";

const TIME = "20260101T000000Z";
const SNAPSHOT = `snapshots/${TIME}`;
const COPY = "hosts/n1/etc/netplan/lan.yaml";
const OLD = "network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.0.0.11/24]\n";
const PULLED = `${OLD}      routes: [{ to: 10.20.0.0/16, via: 10.0.0.1 }]\n`;

/** Nothing listens on port 1 of this machine. */
const FLEET = `version: 1
name: site
hosts:
  n1: { ssh: 'ssh://root@127.0.0.1:1', configuration: [{ netplan: ${COPY} }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }] }
`;

let folder: string;

function findingsOf(text: string): string {
  return renderFindings({
    fleet: { tree: {}, comments: [] },
    digests: { [COPY]: sha256Of(text) },
    states: {},
  });
}

async function plan(...words: readonly string[]): Promise<{ code: number; text: string }> {
  const { code, stdout, stderr } = await runHere(folder, ["plan", "--change", "change.yaml", ...words]);
  return { code, text: `${stderr}${stdout}`.replace(/\s+/g, " ").replaceAll("`", "") };
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pulled-"));
  writeFiles(folder, {
    "pointsman.yaml": FLEET,
    "change.yaml": "version: 1\nchanges: [{ hosts: n1, routes: { add: [10.21.0.0/16 via 10.0.0.1] } }]\n",
    [COPY]: OLD,
  });
  const { snapshot } = need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml") }));
  writeFiles(join(folder, SNAPSHOT), {
    ...Object.fromEntries(renderSnapshot(snapshot)),
    "found.json": findingsOf(OLD),
  });
  writeFiles(folder, { [COPY]: PULLED, [SHARED_FINDINGS]: findingsOf(PULLED) });
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("After a pull, `plan` asks the hosts, and keeps and blames its snapshot if a changed one is silent", async () => {
  const { code, text } = await plan();
  expect(text).toMatch(/snapshot is out of date.* Reading 1 host.* starts from the old snapshot/);
  expect(text).toMatch(/Next: The snapshot is out of date/);
  expect(code).toBe(3);
  expect(readdirSync(join(folder, "snapshots"))).toEqual([TIME]);
});

it("A snapshot that was named is blamed, but not replaced", async () => {
  const { text } = await plan("--fleet", "pointsman.yaml", "--snapshot", SNAPSHOT);
  expect(text).toMatch(/Next: The snapshot is out of date.* --refresh instead of --snapshot/);
  expect(text).not.toContain("Reading");
});

it("A plan from files alone contacts no host", async () => {
  expect(await plan("--from", ".")).toEqual({ code: 0, text: expect.not.stringContaining("Reading") });
});

it.each([
  ["the edit was never applied", () => writeFiles(folder, { [SHARED_FINDINGS]: findingsOf(OLD) })],
  ["the snapshot was taken after the pull", () => utimesSync(join(folder, SHARED_FINDINGS), 1, 1)],
  [
    "the snapshot has seen the pulled file",
    () => {
      const applied = renderAppliedFiles({ digests: { [COPY]: sha256Of(PULLED) }, unsynced: [] });
      writeFiles(join(folder, SNAPSHOT), Object.fromEntries(applied));
    },
  ],
])("A line is called inactive, and no host is asked, if %s", async (_, arrange) => {
  arrange();
  const { code, text } = await plan();
  expect(text).toContain("but that is not active");
  expect(text).not.toMatch(/Reading|out of date/);
  expect(code).toBe(3);
});
