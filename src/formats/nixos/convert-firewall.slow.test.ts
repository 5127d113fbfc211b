import { describe, expect, it } from "vitest";
import {
  evaluate,
  type Files,
  follow,
  open,
  withCluster,
  withNixos,
} from "../../../test/rule-files/fleets.js";
import { readNixos } from "./index.js";

const SYSTEM = 'system.stateVersion = "25.05";';
const FORWARDED =
  'networking.nat = { enable = true; externalInterface = "eth1"; forwardPorts = [ { sourcePort = 80; destination = "10.0.0.2:8080"; loopbackIPs = [ "10.9.0.1" ]; } ]; };';

describe.each([false, true])("The firewall of NixOS with nftables.enable = %s", (isNftables) => {
  it.each([
    ["is not there in a part of a system that does not mention it", "", { "a r tcp 80": "delivered" }],
    ["is not there when switched off", "networking.firewall.enable = false;", { "a r tcp 80": "delivered" }],
    [
      "is on in a whole system",
      `${SYSTEM} services.openssh.enable = true;`,
      { "a r": "delivered", "a r tcp 22": "delivered", "a r tcp 80": "lost", "a w tcp 80": "delivered" },
    ],
    [
      "may have the ports of services that open them unasked",
      `${SYSTEM} programs.mosh.enable = true; services = { kubernetes.roles = [ "node" ]; avahi.enable = false; };`,
      { "a r udp 60001": "unknown", "a r udp 8472": "unknown", "a r udp 5353": "lost" },
    ],
    [
      "may have the ports of a switch with another name",
      `${SYSTEM} services.syncthing = { enable = true; openDefaultPorts = true; };`,
      { "a r tcp 22000": "unknown", "a r tcp 6443": "lost" },
    ],
    [
      "may have the ports of containers",
      `${SYSTEM} virtualisation.oci-containers.containers.web.ports = [ "80:80" ];`,
      { "a r tcp 80": "unknown", "a r tcp 6443": "lost" },
    ],
    [
      "is off in a whole system that says so",
      `${SYSTEM} networking.firewall.enable = false;`,
      { "a r tcp 80": "delivered" },
    ],
    [
      "replaces its ports by those of the interface `default`",
      "networking.firewall = { allowedTCPPorts = [ 80 ]; interfaces.default.allowedTCPPorts = [ 81 ]; };",
      { "a r tcp 80": "lost", "a r tcp 81": "delivered", "a r tcp 22": "lost" },
    ],
    [
      "reflects a port for hosts that are not internal only with nftables",
      `${SYSTEM} ${FORWARDED}`,
      { "b 10.9.0.1 tcp 80": isNftables ? "delivered" : "lost" },
    ],
    [
      "loads tables in a whole system only with nftables",
      `${SYSTEM} networking.nftables.ruleset = "table inet t { chain in { type filter hook input priority 0; drop; }; }";`,
      { "a r": isNftables ? "lost" : "delivered" },
    ],
    [
      "has its defaults once a file speaks of it",
      "networking.firewall.allowedTCPPorts = [ 80 ];",
      {
        "a r": "delivered",
        "a r tcp 80": "delivered",
        "a r udp 80": "lost",
        "a r tcp 22": "unknown",
        "r a tcp 81": "delivered",
        "a w tcp 81": "delivered",
      },
    ],
    [
      "opens ranges on one link",
      "networking.firewall.interfaces.eth0.allowedUDPPortRanges = [ { from = 5; to = 7; } ];",
      { "a r udp 7": "delivered", "a r udp 8": "lost", "w r udp 7": "lost" },
    ],
    [
      "trusts links",
      'networking.firewall = { trustedInterfaces = [ "eth1" ]; allowPing = false; };',
      { "a r": "lost", "w r": "delivered" },
    ],
    [
      "opens the ports of sshd",
      "networking.firewall.enable = true; services.openssh = { enable = true; ports = [ 2222 ]; };",
      { "a r tcp 2222": "delivered", "a r tcp 22": "lost" },
    ],
    [
      "does not know the ports of other services",
      "networking.firewall.enable = true; services.samba = { enable = true; openFirewall = true; };",
      { "a r tcp 445": "unknown", "a r tcp 6443": "lost" },
    ],
    [
      "is unknown only where a value is",
      "networking.firewall.allowedTCPPorts = [ 80 ] ++ elsewhere.ports;",
      { "a r": "delivered", "a r tcp 80": "delivered", "a r tcp 81": "unknown", "a r udp 81": "lost" },
    ],
    [
      "is no all-clear where its switch is unknown",
      "networking.firewall.enable = elsewhere.on;",
      { "a r tcp 80": "unknown", "a b": "delivered" },
    ],
    [
      "keeps a name from becoming a rule",
      'networking.firewall.trustedInterfaces = [ "x\\n-A INPUT -j ACCEPT" ];',
      { "a r tcp 80": "unknown" },
    ],
    [
      "forwards a port",
      'networking.firewall.enable = true; networking.nat = { enable = true; externalInterface = "eth1"; forwardPorts = [ { sourcePort = 80; destination = "10.0.0.2:8080"; } ]; };',
      { "w 10.9.0.1 tcp 80": "delivered", "b 10.9.0.1 tcp 80": "lost" },
    ],
  ])("%s", (_, options, flows) => {
    expect(evaluate(withNixos(`networking.nftables.enable = ${isNftables}; ${options}`), flows)).toEqual(
      flows,
    );
  });

  it("masquerades for a host that has no route back", () => {
    const nat = `networking.nftables.enable = ${isNftables}; networking.nat = { enable = true; internalInterfaces = [ "eth0" ]; };`;
    const verdicts = ["", nat]
      .map(withNixos)
      .map(
        (files) =>
          follow(open({ ...files, w: files["w"]?.replace(/ +gateway.*/, "") ?? "" }), "a w").verdicts,
      );
    expect(verdicts).toEqual([["lost-reply"], ["delivered"]]);
  });
});

describe("The firewall of a NixOS host", () => {
  const listing = (entries: string, options: string, more: Files): Files => {
    const files = withNixos(options);
    return {
      ...files,
      ...more,
      "pointsman.yaml": files["pointsman.yaml"]?.replace("{ nixos: r.nix }", entries) ?? "",
    };
  };

  it("is on in a flake", () => {
    const flake =
      "{ outputs = { nixpkgs, ... }: { nixosConfigurations.r = nixpkgs.lib.nixosSystem { modules = [ ./r.nix ]; }; }; }";
    const flows = { "a r": "delivered", "a r tcp 80": "lost" };
    expect(evaluate(listing("{ nixos: flake.nix }", "", { "flake.nix": flake }), flows)).toEqual(flows);
  });

  it.each([
    [SYSTEM, "networking.firewall.enable = false;", { "a r tcp 80": "delivered" }],
    [SYSTEM, "services.openssh.enable = true;", { "a r tcp 22": "delivered", "a r tcp 80": "lost" }],
    [
      "networking.firewall.allowedTCPPorts = [ 80 ];",
      "networking.firewall.allowedTCPPorts = [ 81 ];",
      { "a r tcp 80": "delivered", "a r tcp 81": "delivered", "a r tcp 82": "lost" },
    ],
  ])("is one for all its entries: %s %s", (first, second, flows) => {
    for (const entries of ["{ nixos: r.nix }, { nixos: s.nix }", "{ nixos: s.nix }, { nixos: r.nix }"])
      expect(evaluate(listing(entries, first, { "s.nix": `{ ${second} }` }), flows)).toEqual(flows);
  });

  it("forwards with nftables only what a forwarded port has translated", () => {
    const options = `${FORWARDED} networking.nftables.enable = true; networking.firewall.filterForward = true;`;
    const flows = { "w 10.9.0.1 tcp 80": "delivered", "w a tcp 8080": "lost" };
    expect(evaluate(withNixos(options), flows)).toEqual(flows);
    const bound = options.replace("forwardPorts", 'externalIP = "10.9.0.1"; forwardPorts');
    expect(follow(open(withNixos(bound)), "w b tcp 80").verdicts).toEqual(["lost"]);
  });

  const read = (options: string) =>
    readNixos(
      { read: () => `{ networking = { nftables.enable = true; ${options} }; }`, list: () => [] },
      "r.nix",
    );

  it("forwards IPv6 from the inside of NAT for IPv4", () => {
    const { rules } = read(
      'firewall.filterForward = true; nat = { enable = true; internalInterfaces = [ "lan" ]; };',
    );
    expect(rules?.filter(({ isIpv6, text }) => isIpv6 && text.includes("lan"))).toMatchObject([
      { name: "forward-allow", text: "-i lan -j ACCEPT" },
    ]);
  });

  it("cannot have commands with nftables", () => {
    expect(read('firewall.extraCommands = "iptables -F";').issues).toContainEqual(
      expect.objectContaining({ code: "nixos/refused" }),
    );
  });
});

describe("Rules that a NixOS module writes out", () => {
  it.each([
    [
      "commands",
      `firewall.extraCommands = "\${pkgs.iptables}/bin/iptables -A nixos-fw -s 10.0.0.2 -j nixos-fw-accept";`,
      { "a r tcp 1": "delivered", "b r tcp 1": "lost" },
    ],
    [
      "a loop",
      'firewall.extraCommands = "for ip in $ALL; do iptables -A nixos-fw -s $ip -p tcp --dport 1 -j ACCEPT; done";',
      { "a r tcp 1": "unknown", "a r tcp 2": "lost" },
    ],
    [
      "another program",
      'firewall.extraCommands = "open-ports";',
      { "a r tcp 1": "unknown", "a b": "delivered" },
    ],
    [
      "rules of nft",
      'nftables.enable = true; firewall.extraInputRules = "ip saddr { 10.0.0.2,\\n 10.9.0.0/24 } tcp dport 1-2 counter accept\\n udp dport 5 meta hour 3 accept";',
      { "a r tcp 2": "delivered", "b r tcp 2": "lost", "a r udp 5": "unknown", "a r udp 6": "lost" },
    ],
    [
      "forwarding",
      'nftables.enable = true; firewall = { filterForward = true; extraForwardRules = "iifname eth0 accept"; };',
      { "a w": "delivered", "w a": "lost" },
    ],
    [
      "a table",
      'nftables.tables.own = { family = "inet"; content = "set good { type ipv4_addr; elements = { 10.0.0.2 } }\\n chain in { type filter hook input priority 0; policy drop; ct state vmap { established : accept, new : jump more }; }\\n chain more { ip saddr @good accept; }"; };',
      { "a r": "delivered", "b r": "lost", "r b": "delivered" },
    ],
    [
      "a flush of the firewall",
      'firewall.enable = true; nftables = { enable = true; ruleset = "flush ruleset"; };',
      { "a r tcp 1": "delivered" },
    ],
    ["a table that is cut off", 'nftables.ruleset = "table inet t { chain in {";', { "a r": "unknown" }],
  ])("are modelled: %s", (_, options, flows) => {
    expect(evaluate(withNixos(`imports = [ { networking = { ${options} }; } ];`), flows)).toEqual(flows);
  });

  it("name their own line", () => {
    const files = withNixos(
      "networking.firewall.extraCommands = ''\n  true\n  iptables -I INPUT -s 10.0.0.2 -j DROP\n'';",
    );
    expect(JSON.stringify(follow(open(files), "a r").hops.at(-1))).toContain("r.nix:4");
  });

  it("coexist with the cluster's rules", () => {
    const files = withCluster(
      'networking.firewall = { allowedUDPPorts = [ 8472 ]; extraCommands = "iptables -P FORWARD DROP"; };',
    );
    const flows = {
      "pod@s1 pod@s2 tcp 80": "delivered",
      "pod@s1 s2": "delivered",
      "pod@s1 s1 tcp 80": "unknown",
      "s1 s2 tcp 80": "lost",
    };
    expect(evaluate(files, flows)).toEqual(flows);
  });
});
