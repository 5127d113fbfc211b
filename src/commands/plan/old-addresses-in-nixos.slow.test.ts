import { expect, it } from "vitest";
import { planFiles } from "../../../test/builders/plan-files.js";

const FLEET = `version: 1
name: home
hosts:
  a: { role: node, os: nixos, configuration: [{ nixos: a.nix }] }
  b: { role: node, os: nixos, configuration: [{ nixos: b.nix }] }
segments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] } }
`;

const host = (address: string): string => `{
  imports = [ ./first.nix ./shared.nix ./last.nix ];
  networking.useDHCP = false;
  networking.interfaces.e0.ipv4.addresses = [ { address = "${address}"; prefixLength = 24; } ];
}`;

/** Moves `a` from `10.0.0.2` to `10.0.0.9`. The options begin on line 2 of a module of both hosts. */
function move(options: string) {
  const side = (name: string, address: string) => ({
    [`${name}/a.nix`]: host(address),
    [`${name}/b.nix`]: host("10.0.0.3"),
    [`${name}/first.nix`]: '{ networking.extraHosts = "10.0.0.3 b"; }',
    [`${name}/last.nix`]: '{ networking.extraHosts = "10.0.0.4 c"; }',
    [`${name}/unused.nix`]: '{ networking.extraHosts = "10.0.0.2 a"; }',
    [`${name}/shared.nix`]: `{ lib, pkgs, ... }: {\n${options.replaceAll("CURRENT", address)}\n}`,
  });
  const result = planFiles(
    {
      "pointsman.yaml": FLEET,
      ...side("before", "10.0.0.2"),
      ...side("after", "10.0.0.9"),
    },
    "auto",
    true,
  );
  expect(result.outcome.kind).toBe(options.includes("CURRENT") ? "guarded" : "proved");
  return result;
}

const lossesOf = ({ objections }: ReturnType<typeof move>) => objections.map(({ why }) => why);
const pinsOf = (options: string) => move(options).caveats.flatMap(({ pins }) => pins ?? []);

it.each([
  ["networking.extraHosts = ''\n10.0.0.20 d\n10.0.0.2 a\n'';", "hosts", 4],
  ['networking.hosts."10.0.0.2" = [ "a" ];', "hosts", 2],
  ['fileSystems."/srv" = {\nfsType = "nfs";\ndevice = "10.0.0.2:/srv"; };', "storage", 4],
  ['services.nfs.server.exports = "/srv 10.0.0.2(rw)";', "nfs-export", 2],
  ['networking.timeServers = [ ("10.0.0." + toString 2) ];', "time", 2],
  ['services.nginx = { sso.enable = false; upstreams.a.extraConfig = "server 10.0.0.2"; };', "other", 2],
  ['networking.nameservers = [ "10.0.0.2" ];', "resolver", 2],
  ['services.nginx.virtualHosts.x.locations."/".proxyPass = "http://10.0.0.2:80";', "other", 2],
  ['services.loki.configFile = pkgs.writeText "loki" "host: 10.0.0.2";', "other", 2],
])("A removed address is reported once in %j", (options, kind, line) => {
  const place = expect.stringMatching(/shared\.nix$/);
  expect(pinsOf(options)).toMatchObject([
    { kind, places: [{ place, line, names: [{ old: "10.0.0.2", new: "10.0.0.9" }] }] },
  ]);
});

it.each([
  '# networking.extraHosts = "10.0.0.2 a";',
  'networking.extraHosts = "# 10.0.0.2 a";',
  'services.nginx = { enable = false; upstreams.a.extraConfig = "server 10.0.0.2"; };',
  'networking.extraHosts = lib.mkIf false "10.0.0.2 a";',
  'networking.extraHosts = "CURRENT a";',
])("Nothing is reported in %j, or in an unused module", (options) => {
  expect(pinsOf(options)).toEqual([]);
});

it.each([
  ["10.0.0.2(rw)", 1, ""],
  ["10.0.0.2(rw)", 1, 'networking.extraHosts = "CURRENT a";'],
  ["10.0.0.2(rw) 10.0.0.9(rw)", 0, ""],
])("An export to %s has %i stale addresses beside %j", (clients, count, more) => {
  const result = move(`services.nfs.server.exports = "/srv ${clients}"; ${more}`);
  expect(lossesOf(result)).toEqual(Array(count).fill(expect.stringContaining("shared.nix:2")));
  expect(result.caveats.flatMap(({ pins }) => pins?.kind ?? [])).toEqual(["nfs-export"]);
});

it("An address that only a guarded step removes is reported too", () => {
  const result = move('networking.extraHosts = "10.0.0.2 a"; networking.localCommands = "set-up CURRENT";');
  expect(result.outcome).toMatchObject({ proved: { kind: "nothing-to-do" } });
  expect(result.caveats.flatMap(({ pins }) => pins?.kind ?? [])).toEqual(["hosts"]);
  expect(result.file?.lostUses).toMatchObject([{ key: "networking.extraHosts" }]);
});

it.each([
  ['services.kubernetes.apiserver.extraSANs = [ "10.0.0.2" ];', 0],
  ['services.rke2.extraFlags = [ "--tls-san=10.0.0.2" ];', 0],
  ['services.rke2.extraFlags = [ "--tls-san=a --bind-address=10.0.0.2" ];', 1],
])("Only a certificate may keep the old address: %j", (options, count) => {
  expect(lossesOf(move(options)).filter((loss) => loss.includes("10.0.0.2"))).toHaveLength(count);
});
