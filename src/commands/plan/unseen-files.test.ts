import { execSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { need } from "#model/index.js";
import { loadFleet, openTree } from "#workspace/index.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { describeUnseenEdits } from "./unseen-files.js";

const COMMIT = "git add . && git -c user.name=a -c user.email=a@lan commit -qm a";
const POOL =
  "apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: { name: a }\nspec: { addresses: [10.0.0.64/28] }\n";

/** Commits an edit of one file, and then something else. */
function describeEdit(entry: string, path: string) {
  const folder = saveFiles({
    "pointsman.yaml": `version: 1\nname: s\nhosts: { a: { configuration: [${entry}] } }\n`,
    ...{ "a/default.nix": "{}\n", "lib/net.nix": "{}\n", "a.rsc": "\n", lan: "\n", "pool.yaml": POOL },
  });
  const script = `git init -q && ${COMMIT} && echo '# x' >>${path} && ${COMMIT} && touch README && ${COMMIT}`;
  execSync(script, { cwd: folder });
  const commit = execSync("git rev-parse --short HEAD~", { cwd: folder, encoding: "utf8" }).trim();
  const file = join(folder, "pointsman.yaml");
  return { commit, text: describeUnseenEdits(file, need(loadFleet(file)).fleet, need(openTree(file))) };
}

it.each([
  ["a module that another imports", "{ nixos: a/default.nix }", "lib/net.nix"],
  ["a router's export", "{ routeros: a.rsc }", "a.rsc"],
  ["a pool", "{ ifupdown: lan }", "pool.yaml"],
])("A committed edit of %s is named, with the start from which to plan it", (_, entry, path) => {
  const { commit, text } = describeEdit(entry, path);
  expect(text).toMatch(new RegExp(`\`${path}\`, .* \`--from git:${commit}~ `));
});

it.each([
  ["a host's own file", "{ ifupdown: lan }", "lan"],
  ["a module on its host", "{ nixos: a/default.nix, at: /etc/nixos/configuration.nix }", "a/default.nix"],
])("One of %s is not, since the host shows whether it has it", (_, entry, path) => {
  expect(describeEdit(entry, path).text).toBe("");
});
