import { join } from "node:path";
import { expect, it } from "vitest";
import { inlineYaml } from "#formats/document/index.js";
import { need } from "#model/index.js";
import { loadPlan } from "#workspace/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { folderOf } from "../../../test/rule-files/fleets.js";
import { invertPlan } from "./invert-plan.js";

const FLEET = `version: 1
name: site
hosts:
  a: { configuration: [{ netplan: a }] }
  b: { configuration: [{ ifupdown: b/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24, 10.0.0.2/24], wan: [] }, routes: { default: wan } } }
segments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }, { host: gw, link: lan }] } }
`;
const FILES = {
  "a/lan.yaml":
    "network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [10.0.0.3/24]\n      routes:\n        - { to: default, via: 10.0.0.1 }\n        - { to: 10.9.0.0/16, via: 10.0.0.1, metric: 5 }\n",
  "b/interfaces": "auto e0\niface e0 inet static\n  address 10.0.0.4/24\n  gateway 10.0.0.1\n",
};
const LATER = "{ hosts: [a, b], routes: [10.70.0.0/16 via 10.0.0.1] }";

/** A site that has had one change, and the entries that undo it. */
async function change(entry: string) {
  const folder = folderOf({});
  const inFolder = (prefix: string) => Object.entries(FILES).map(([path, text]) => [prefix + path, text]);
  writeFiles(folder, {
    "pointsman.yaml": FLEET,
    ...Object.fromEntries([...inFolder(""), ...inFolder("old/")]),
  });
  const run = async (...words: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runHere(folder, [...words, "--fleet", "pointsman.yaml"]);
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };
  const write = (entries: readonly string[], ...options: readonly string[]): Promise<string> => {
    writeFiles(folder, { "change.yaml": `version: 1\nchanges: [${entries.join(", ")}]\n` });
    return run(...options, "--change", "change.yaml");
  };
  await write([`{ ${entry} }`], "plan", "-o", "plan.json");
  await write([`{ ${entry} }`], "edit", "--write");
  return { run, write, entries: invertPlan(need(loadPlan(join(folder, "plan.json")))) };
}

it.each([
  "hosts: [a, b], routes: [10.8.0.0/16 via 10.0.0.2]",
  "hosts: a, routes: { remove: [10.9.0.0/16], add: [10.9.0.0/16 via 10.0.0.2] }",
  "hosts: [a, b], gateway: 10.0.0.2, prefix: 25",
  "hosts: [a, b], mtu: 9000",
  "hosts: a, addresses: { add: [10.0.0.9/24] }",
  'hosts: a, addresses: { add: ["fd00::3/64"] }',
  "hosts: b, renumber: { from: 10.0.0.4, to: 10.0.0.8 }",
])("The inverse of `%s` undoes it, and keeps a later change", async (entry) => {
  const { run, write, entries } = await change(entry);
  if (!entries.ok) throw new Error(entries.error.join());
  await write([LATER], "edit", "--write");
  await write([LATER], "edit", "--write", "--from", "old");
  await write(
    entries.value.map((each) => inlineYaml(each)),
    "edit",
    "--write",
  );
  expect(await run("plan", "--from", "old", "--to", ".")).toMatch(/^Nothing to do/);
});

it.each([
  ["hosts: a, dns: [10.0.0.1], gateway: 10.0.0.2", "guarded steps"],
  ["hosts: a, vlan: { id: 50 }, network: 10.50.0.0/24", "the interface `e0.50` on `a`"],
])("There is no partial inverse of `%s`", async (entry, why) => {
  expect((await change(entry)).entries).toEqual({
    ok: false,
    error: expect.arrayContaining([expect.stringContaining(why)]),
  });
});
