import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { findRuleDifferences } from "#edit/firewall/index.js";
import { edit } from "#workspace/index.js";
import { planChangeFile } from "./builders/plan-change-file.js";
import { checkFiles, type Files, planFiles, withFiles } from "./builders/plan-files.js";
import { evaluate } from "./rule-files/fleets.js";

/** Hosts `a` and `b` of one flake, whose shared module gets each one's address as `ip`. */
function flake(options: string, [a, b] = ['"10.0.0.2"', '"10.0.0.3"']): Files {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: nixos, configuration: [{ nixos: flake.nix }] }
  b: { os: nixos, configuration: [{ nixos: flake.nix }] }
  r: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: r, link: lan }] }
`,
    "flake.nix": `{ outputs = { nixpkgs, private, ... }: let lib = nixpkgs.lib;
      host = ip: lib.nixosSystem { modules = [ { ${options} } ]; };
      in { nixosConfigurations = { a = host ${a}; b = host ${b}; }; }; }`,
  };
}

const STATIC = `networking.defaultGateway = "10.0.0.1";
  networking.interfaces.eth0.ipv4.addresses = [ { address = ip; prefixLength = 24; } ];`;

function faultsOf(files: Files): readonly string[] {
  return checkFiles(files)
    .findings.filter(({ severity }) => severity !== "note")
    .map(({ severity, rule, host }) => `${severity} ${rule} ${host}`);
}

describe("A shared line that the kernel rejects", () => {
  const ofBoot = (files: Files) => faultsOf(files).filter((fault) => /boot-refused|not-onlink/.test(fault));

  it("is an error only of the host that rejects it", () => {
    expect(ofBoot(flake(STATIC, ['"10.0.0.2"', '"10.9.0.3"']))).toEqual(["error next-hop-not-onlink b"]);
  });

  it("is an error of each host that rejects it", () => {
    expect(ofBoot(flake(STATIC, ['"10.9.0.2"', '"10.9.0.3"']))).toEqual([
      "error next-hop-not-onlink a",
      "error next-hop-not-onlink b",
    ]);
  });

  it("is only a warning if an unknown address may make it valid", () => {
    expect(ofBoot(flake(STATIC, ['"10.0.0.2"', "private.ip"]))).toEqual(["warning next-hop-not-onlink b"]);
  });

  it.each([
    ["error", "mtu = private.mtu"],
    ["warning", "ipv4.addresses = [ { address = private.ip; prefixLength = 24; } ]"],
  ])("has the severity %s beside a known address and `%s`", (severity, option) => {
    const more = `imports = [ { networking.interfaces.eth0.${option}; } ];`;
    expect(ofBoot(flake(STATIC + more, ['"10.0.0.2"', '"10.9.0.3"']))).toEqual([
      `${severity} next-hop-not-onlink b`,
    ]);
  });
});

it.each([
  ["networking.useDHCP = lib.mkDefault true;", 2],
  ["networking.useDHCP = lib.mkDefault true; networking.networkmanager.enable = true;", 0],
  ['boot.kernel.sysctl."net.ipv4.conf.eht0.rp_filter" = 0;', 2],
  ['boot.kernel.sysctl."net.ipv4.conf.docker0.rp_filter" = 0;', 0],
  [`imports = [ { ${STATIC} } ];`, 0],
  ['networking.nameservers = [ "9.9.9" ];', 2],
  ['networking.nameservers = [ "9.9.9.9#dns.quad9.net" "fe80::1%eth0" private.dns ];', 0],
])("`%s` gives %i warnings", (options, count) => {
  expect(faultsOf(flake(STATIC + options))).toHaveLength(count);
});

it.each([
  ["true", "unknown"],
  ["false", "lost"],
])("With `IPv6rs = %s`, IPv6 without a static gateway is %s", (solicits, verdict) => {
  const files = flake(
    `networking.dhcpcd.IPv6rs = ${solicits}; networking.interfaces.eth0.useDHCP = true;
    networking.interfaces.eth0.ipv6.addresses = [ { address = ip; prefixLength = 64; } ];`,
    ['"fd00::2"', '"fd00::3"'],
  );
  expect(evaluate(files, { "a 2001:db8::1": "" })).toEqual({ "a 2001:db8::1": verdict });
});

it.each(["", "routers: { 10.0.0.9: { forwards: [default] } }"])(
  "A host that was not read is not said to have a lease, with `%s`",
  (routers) => {
    const files = {
      ...flake("imports = [ private.nixosModules.site ]; networking.useDHCP = lib.mkDefault true;"),
      "change.yaml": `version: 1\nchanges: [{ hosts: a, gateway: 10.0.0.9 }]\n${routers}\n`,
    };
    expect(() => planChangeFile(files)).toThrow("not fully read");
  },
);

it.each([
  ["renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }", "private.ip", true],
  ["within: 10.0.0.0/24, prefix: 16", "private.ip", true],
  ["renumber: { from: 10.0.0.2, to: 10.0.0.7 }", "private.ip", false],
  ["within: 10.0.0.0/24, prefix: 16", '"10.9.0.3"', false],
])("With `%s` and the address %s, a skipped host is reported: %s", (keys, address, isReported) => {
  const own = `networking.useDHCP = false;
    networking.interfaces.eth0.ipv4.addresses = [ { address = ip; prefixLength = length; } ];`;
  const files = flake(own, ['"10.0.0.2" 24', `${address} 24`]);
  const edited = withFiles(
    {
      ...files,
      "flake.nix": String(files["flake.nix"]).replace("ip:", "ip: length:"),
      "change.yaml": `version: 1\nchanges: [{ hosts: [a, b], ${keys} }]\n`,
    },
    (folder) =>
      edit({
        from: { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" },
        change: join(folder, "change.yaml"),
      }),
  );
  expect(edited.ok && edited.value.notes.some((note) => note.startsWith("b: skipped"))).toBe(isReported);
  expect(edited.ok && edited.value.hosts.map(({ host }) => host.id)).toEqual(["a"]);
});

describe("An edit of a NixOS node", () => {
  const NAT = `networking.useDHCP = false; networking.firewall.trustedInterfaces = [ "eth0" ];
    networking.nat = { enable = true; internalInterfaces = [ "eth1" ]; externalInterface = "eth0"; };`;
  const NODE = flake(`${STATIC} ${NAT} services.k3s = { enable = true; role = "server"; };`);

  it.each([
    ["k3s = { enable = true", "k3s = { enable = false", ["setting"], 0],
    ['"server"', '"agent"', ["setting"], 0],
    ['role = "server";', "", [], 0],
    ['externalInterface = "eth0"', 'externalInterface = "eth2"', [], 2],
    ['[ "eth1" ]', '[ "eth1" "eth2" ]', [], 0],
  ])("from `%s` to `%s` reports a stopped server or a lost translation", (from, to, kinds, lost) => {
    const text = String(NODE["flake.nix"]);
    const {
      caveats,
      change: { before, after },
    } = planFiles({
      ...NODE,
      "before/flake.nix": text,
      "after/flake.nix": text.replace(from, to),
    });
    expect(caveats.flatMap(({ kind }) => (kind === "setting" ? kind : []))).toEqual(kinds);
    expect(findRuleDifferences(before, after).filter((one) => one.lostTranslation)).toHaveLength(lost);
  });
});

describe("An edit for one host", () => {
  const own = (last: number, gateway: string): string =>
    `{ gateway, private, ... }: { ${STATIC.replace('"10.0.0.1"', gateway).replace("= ip", `= "10.0.0.${last}"`)} }`;

  it.each([
    ["a shared value, and a system that is not found", { builder: "private.lib" }, ["b"]],
    ["a module, and a system that is not found", { builder: "private.lib", ofA: '"10.0.0.1"' }, ["b"]],
    ["a shared value, and an unknown use of it", { ofB: "private.pick gateway" }, ["b"]],
    ["a module that the other does not import", { ofA: '"10.0.0.1"', ofB: "private.gateway" }, []],
    ["a shared file, and a host that is fully read", { ofB: '"10.0.0.1"' }, []],
  ])("names the hosts that it may change too: %s", (_, given, unchecked) => {
    const { builder, ofA, ofB } = { builder: "lib", ofA: "gateway", ofB: "gateway", ...given };
    const files = {
      ...flake(""),
      "flake.nix": `{ outputs = { nixpkgs, private, ... }: let lib = nixpkgs.lib;
        specialArgs = { gateway = "10.0.0.1"; inherit private; }; in { nixosConfigurations = {
          a = lib.nixosSystem { inherit specialArgs; modules = [ ./a.nix ]; };
          b = ${builder}.nixosSystem { inherit specialArgs; modules = [ ./b.nix ]; }; }; }; }`,
      "a.nix": own(2, ofA),
      "b.nix": own(3, ofB),
      "change.yaml": `version: 1
changes: [{ hosts: [a], gateway: 10.0.0.9 }]
routers: { 10.0.0.9: { forwards: [default] } }\n`,
    };
    const edited = withFiles(files, (folder) =>
      edit({
        from: { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" },
        change: join(folder, "change.yaml"),
      }),
    );
    expect(edited).toMatchObject({ value: { refusals: [], unchecked } });
    expect(edited.ok && edited.value.details.caveats).toHaveLength(unchecked.length);
  });
});

it.each([
  ["networking.ourGateway", "proved"],
  ["services.ours.gateway", "unknown"],
])("A gateway in the repository's own option `%s` gives a plan that is %s", (option, kind) => {
  const module = `({ config, lib, ... }: {
    options.${option} = lib.mkOption { default = "10.0.0.1"; };
    config.networking.defaultGateway = config.${option};
  })`;
  const result = planChangeFile({
    ...flake(`imports = [ ${module} ]; ${STATIC.replace(/^.*\n/, "")}`),
    "change.yaml": `version: 1
changes: [{ hosts: [a, b], gateway: 10.0.0.9 }]
routers: { 10.0.0.9: { forwards: [default] } }\n`,
  });
  expect(result).toMatchObject({ outcome: { kind } });
});

describe("Beside a tunnel that is not modelled", () => {
  const host = (own: number, peer: number, more = "") => `auto eth0
iface eth0 inet static
  address 10.0.0.${own}/24
  gateway 10.0.0.1
  ${more}
auto vx
iface vx
  vxlan-id 7
  vxlan_remoteip 10.0.0.${peer}
auto guests
iface guests inet static
  address 10.9.0.${own % 10}/24
  bridge_ports vx
`;
  const change = (after: Files, invariants = "") =>
    planFiles({
      "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: a }] }
  b: { os: debian, configuration: [{ ifupdown: b }] }
  r: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: r, link: lan }] }
${invariants}
`,
      "before/a": host(11, 12),
      "before/b": host(12, 11),
      "after/a": host(11, 12),
      "after/b": host(12, 11),
      ...after,
    });

  it.each([
    ["proved", "up ip route add 10.5.0.0/24 via 10.0.0.1"],
    ["unknown", "up ip route add 10.9.0.2/32 via 10.0.0.1"],
    ["refused", "up ip route add blackhole 10.0.0.12"],
  ])("a plan is %s for `%s`", (kind, line) => {
    expect(change({ "after/a": host(11, 12, line) }).outcome.kind).toBe(kind);
  });

  it("a removed address is reported if a peer still sends to it", () => {
    const free = "invariants: [{ flow: { from: any, to: 10.9.0.0/24 }, expect: free, why: overlay }]";
    const result = change({ "after/b": host(22, 11) }, free);
    expect(result.outcome).toMatchObject({
      kind: "unknown",
      why: expect.stringContaining("loses its peer `b`"),
    });
  });
});
