import { expect, it } from "vitest";
import type { ConfigurationTree } from "#model/index.js";
import { readNixos } from "./read.js";
import { listNixosStatements } from "./statements.js";

const twice = (option: string, first: string, second: string): ConfigurationTree => ({
  read: (path) =>
    path === "a.nix" ? `{ imports = [ { ${option} = "${first}"; } { ${option} = "${second}"; } ]; }` : null,
  list: () => [],
});

const errorsOf = (tree: ConfigurationTree) =>
  readNixos(tree, "a.nix").issues.filter(({ severity }) => severity === "error");

it.each([
  "networking.extraHosts",
  "networking.dhcpcd.runHook",
  "networking.nftables.preCheckRuleset",
  "networking.nftables.extraDeletions",
  "networking.wireguard.interfaces.wg0.postSetup",
  "systemd.services.backup.postStart",
  "services.nfs.server.exports",
  "boot.postBootCommands",
])("Two modules may add lines to %s", (option) => {
  const tree = twice(option, "run one", "run two");
  expect(errorsOf(tree)).toEqual([]);
  expect(
    listNixosStatements(tree, "a.nix")
      .map(({ value }) => value)
      .sort(),
  ).toEqual(["run one", "run two"]);
});

it.each([
  ["networking.defaultGateway", "10.0.0.1", "10.0.0.2"],
  ["networking.firewall.pingLimit", "--limit 1/minute", "--limit 2/minute"],
  ["services.k3s.extraFlags", "--disable traefik", "--disable servicelb"],
])("Two values of %s conflict", (option, first, second) => {
  expect(errorsOf(twice(option, first, second))).toMatchObject([
    { message: expect.stringContaining("conflicting") },
  ]);
});
