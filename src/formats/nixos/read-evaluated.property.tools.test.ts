import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ConfigurationTree } from "#model/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import {
  NIXOS_SHIM,
  nixInstantiateArguments,
  nixInstantiateEnvironment,
  readNixos,
  readNixosEvaluated,
} from "./index.js";

const isNixThere = spawnSync("nix-instantiate", ["--version"]).status === 0;
const isRequired = process.env["CI"] !== undefined && process.env["CI"] !== "";
let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-nix-"));
  mkdirSync(join(folder, "conf"));
  writeFileSync(join(folder, "conf", "nix.conf"), "build-users-group =\n");
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function evaluate(module: string): { readonly json: string; readonly complaint: string } {
  const file = join(folder, "module.nix");
  writeFileSync(file, module);
  const environment = { ...process.env, ...nixInstantiateEnvironment(folder) };
  const run = spawnSync("nix-instantiate", nixInstantiateArguments(file), {
    encoding: "utf8",
    env: environment,
  });
  return { json: run.stdout, complaint: run.stderr };
}

function treeOf(module: string): ConfigurationTree {
  return { read: (path) => (path === "module.nix" ? module : null), list: () => ["module.nix"] };
}

const octet = fc.integer({ min: 0, max: 255 });
const length = fc.integer({ min: 8, max: 30 });
const linkNames = fc.constantFrom("eth0", "enp1s0", "br0", "lan.10");
const dotted = fc.tuple(octet, octet).map(([a, b]) => `10.${a}.${b}.1`);

/** Expressions that give an address, in the ways modules write one. */
const addressExpression = fc.oneof(
  dotted.map((text) => `"${text}"`),
  octet.map((n) => `"10.\${toString ${n}}.0.1"`),
  octet.map((n) => `"10.0.\${toString (${n} / 2 + base)}.1"`),
  dotted.map((text) => `(lib.head [ "${text}" "1.1.1.1" ])`),
  fc.constant("gateway"),
  fc.constant("config.own.gateway"),
  dotted.map((text) => `(hosts.missing or "${text}")`),
  fc.constant("hosts.alpha"),
  dotted.map((text) => `(lib.removeSuffix "/24" "${text}/24")`),
  dotted.map((text) => `(builtins.replaceStrings [ "." ] [ "." ] "${text}")`),
  fc.constant('(lib.concatStringsSep "." (map toString [ 10 base 2 3 ]))'),
  fc.constant('(if base > 2 && hosts ? beta then hosts.beta else "10.9.9.9")'),
  fc.constant("(with hosts; alpha)"),
);
const pair = fc
  .tuple(addressExpression, length)
  .map(([address, bits]) => `{ address = ${address}; prefixLength = ${bits}; }`);
const pairs = fc.oneof(
  fc.array(pair, { maxLength: 3 }).map((all) => `[ ${all.join(" ")} ]`),
  fc.tuple(fc.boolean(), pair, pair).map(([is, a, b]) => `([ ${a} ] ++ lib.optional ${is} ${b})`),
  length.map(
    (bits) => `(map (n: { address = "10.1.\${toString n}.1"; prefixLength = ${bits}; }) (lib.range 1 3))`,
  ),
  length.map(
    (bits) => `(lib.mapAttrsToList (name: address: { inherit address; prefixLength = ${bits}; }) hosts)`,
  ),
  fc.tuple(pair, pair).map(([a, b]) => `(lib.mkMerge [ (lib.mkAfter [ ${a} ]) [ ${b} ] ])`),
);
const wrapped = (value: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc
    .tuple(
      value,
      fc.constantFrom(
        "",
        "lib.mkDefault ",
        "lib.mkForce ",
        "lib.mkIf (base == 3) ",
        "lib.mkIf config.own.on ",
      ),
    )
    .map(([text, mark]) => (mark === "" ? text : `${mark}(${text})`));
const route = fc
  .tuple(
    pair,
    addressExpression,
    fc.constantFrom("", 'options.metric = "50";', 'options = { onlink = ""; };'),
  )
  .map(([target, via, options]) => `(${target} // { via = ${via}; ${options} })`);
const definition = fc.oneof(
  fc
    .tuple(linkNames, wrapped(pairs))
    .map(([name, value]) => `networking.interfaces."${name}".ipv4.addresses = ${value};`),
  fc
    .tuple(linkNames, fc.array(route, { maxLength: 2 }))
    .map(([name, all]) => `networking.interfaces.\${"${name}"}.ipv4.routes = [ ${all.join(" ")} ];`),
  fc
    .tuple(linkNames, wrapped(fc.boolean().map(String)))
    .map(([name, is]) => `networking.interfaces."${name}".useDHCP = ${is};`),
  wrapped(addressExpression).map(
    (address) => `networking.defaultGateway = { address = ${address}; interface = "eth0"; };`,
  ),
  addressExpression.map(
    (address) => `networking.defaultGateway = lib.mkMerge [ ${address} { interface = "eth0"; } ];`,
  ),
  fc
    .tuple(fc.integer({ min: 1, max: 4094 }), linkNames)
    .map(
      ([id, lower]) => `networking.vlans."v\${toString ${id}}" = { id = ${id}; interface = "${lower}"; };`,
    ),
  fc
    .array(linkNames, { maxLength: 2 })
    .map((ports) => `networking.bridges.br0.interfaces = [ ${ports.map((port) => `"${port}"`).join(" ")} ];`),
  fc.boolean().map((is) => `boot.kernel.sysctl."net.ipv4.ip_forward" = ${is};`),
  fc
    .tuple(linkNames, fc.array(addressExpression, { maxLength: 2 }))
    .map(
      ([name, all]) =>
        `systemd.network.networks."10-lan" = { matchConfig.Name = "${name}"; address = [ ${all.map((text) => `("\${${text}}/24")`).join(" ")} ]; };`,
    ),
  addressExpression.map(
    (address) =>
      `services.k3s = { enable = true; role = "server"; extraFlags = toString [ "--node-ip=\${${address}}" "--flannel-backend=host-gw" ]; };`,
  ),
  addressExpression.map(
    (address) =>
      `services.k3s.extraFlags = ''\n      --tls-san \${${address}} \\\n        --cluster-cidr=10.42.0.0/16\n    '';`,
  ),
);
const sections = fc.array(fc.array(definition, { minLength: 1, maxLength: 1 }), { maxLength: 6 });
const module = sections.map(
  (all) => `{ config, lib, pkgs, ... }:
let
  base = 3;
  gateway = "10.0.0.\${toString base}";
  hosts = rec { alpha = "10.7.0.1"; beta = alpha; };
in {
  options.own.gateway = lib.mkOption { default = "10.0.0.254"; };
  options.own.on = lib.mkEnableOption "it";
  config = lib.mkMerge [
    { own.on = ${all.length % 2 === 0}; environment.systemPackages = with pkgs; [ tcpdump ]; }
${all.map((each) => `    { ${each.join("\n      ")} }`).join("\n")}
  ];
}
`,
);

describe("the static reader and nix", () => {
  it("are compared where nix is installed, which continuous integration requires", () => {
    if (!isNixThere)
      console.log(
        "nix-instantiate is not installed: the comparison with nix is left out (apt-get install nix-bin)",
      );
    expect(isNixThere || !isRequired).toBe(true);
    expect(NIXOS_SHIM).toContain("config = merge [ ] definitions");
  });

  // If nix is missing, the test above reports it, and fails in continuous integration.
  it.runIf(isNixThere)(
    "give the same boot for every module of the grammar",
    async () => {
      await fc.assert(
        fc.property(module, (text) => {
          const { json, complaint } = evaluate(text);
          const fromFiles = readNixos(treeOf(text), "module.nix");
          const isRefused = complaint.includes("error:");
          const isConflict = fromFiles.issues.some((issue) => issue.code === "nixos/conflicting-definitions");
          expect([isRefused, complaint]).toEqual([isConflict, isConflict ? complaint : ""]);
          if (isRefused) return;
          expect(readNixosEvaluated(json, treeOf(text), "module.nix")).toEqual(fromFiles);
          expect(fromFiles.issues.filter((issue) => issue.code === "nixos/unknown-value")).toEqual([]);
        }),
        { numRuns: runs(60) },
      );
    },
    120_000,
  );
});
