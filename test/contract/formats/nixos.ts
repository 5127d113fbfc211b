import { readFileSync } from "node:fs";
import type { FormatSamples } from "../format-contract.js";

const VALID = `{ config, lib, pkgs, ... }@args:
let inherit (lib) mkIf; gw = "10.0.0.1"; f = { a ? 1, ... }: a; in rec {
  imports = [ ./other.nix ] ++ lib.optional (!true) <nixpkgs/x>;
  networking.interfaces."eth\${toString 0}" = { useDHCP = false; mtu = 9000;
    ipv4.addresses = [ { address = "10.10.0.2"; prefixLength = 16; } ];
    ipv4.routes = [ { address = "10.0.0.0"; prefixLength = 16; via = gw; options = { onlink = ""; }; } ]; };
  networking.defaultGateway = { address = gw; interface = "eth0"; };
  systemd.network.networks.x = { matchConfig.Name = "eth1"; address = [ "10.1.0.1/24" ]; extraConfig = ''
      [Route]
      Gateway=\${gw}
    ''; };
  services.k3s = { enable = true; extraFlags = ''--flannel-backend=host-gw "--node-ip \${gw}"''; };
  boot.kernel.sysctl."net.ipv4.ip_forward" = 1; # comment
  a = x: y: /* c */ if x -> y then assert 1 < 2; with pkgs; [ -1 1.5 ] else a.b or c ? d.e;
}`;

const TOKENS = [
  "{",
  "}",
  "[",
  "]",
  "(",
  ")",
  ";",
  "=",
  ".",
  "''",
  '"',
  "${",
  "let ",
  "in ",
  "rec ",
  "with ",
  "if ",
  "then ",
  "else ",
  "assert ",
  "inherit ",
  "config.",
  "lib.mkIf ",
  "lib.mkMerge ",
  "builtins.",
  "networking.",
  "map ",
  "toString ",
  "import ./a.nix ",
  "a ",
  "x: ",
  "{ a ? 1, ... }: ",
  "1 ",
  "++ ",
  "// ",
  "-> ",
  "!",
  "-",
  "? ",
  "or ",
  "# c\n",
  "/* c */",
  "./a.nix ",
  "<nixpkgs> ",
];

const INCIDENT = readFileSync("examples/inc-0004/fixed/machines/nl-k8s-01/networking.nix", "utf8");

const NAMED = `{ config, lib, ... }:
let
  site = { bits = 24; router = "10.1.0.1"; }; # shared
  own = "10.1.0.7";
in {
  imports = [ ./mtu.nix ];
  networking.useDHCP = false;
  networking.interfaces.eth0 = {
    ipv4.addresses = [ { address = own; prefixLength = site.bits; } ];
    ipv4.routes = [
      # the office
      { address = "192.168.0.0"; prefixLength = 16; via = site.router; }
    ];
  };
  networking.interfaces."eth1".ipv4.addresses = [
    { address = "10.2.0.7"; prefixLength = 24; }
    { address = "10.3.0.7"; prefixLength = 16; }
  ];
  networking.defaultGateway = site.router;
  networking.vlans.lan7 = { id = 7; interface = "eth1"; };
}
`;

const UNITS = `{
  networking.useNetworkd = true;
  systemd.network = {
    networks."10-a" = {
      matchConfig.Name = "ens18";
      address = [ "10.0.0.5/16" "10.9.0.5/24" ];
      routes = [
        { Gateway = "10.0.0.1"; GatewayOnLink = true; }
        { Destination = "172.16.0.0/12"; Gateway = "10.0.0.2"; Metric = 7; }
      ];
      linkConfig.MTUBytes = "1500";
    };
    networks."20-b" = { name = "ens19"; networkConfig.Address = "10.8.0.5/24"; };
  };
}
`;

export const NIXOS: FormatSamples = {
  reader: { paths: ["a.nix"], samples: [VALID], tokens: TOKENS },
  editor: {
    leastMade: 60,
    samples: [
      { name: "the incident's module", path: "a/networking.nix", files: { "a/networking.nix": INCIDENT } },
      {
        name: "a module with names and an import",
        path: "b",
        files: { "b/default.nix": NAMED, "b/mtu.nix": "{ networking.interfaces.eth1.mtu = 9000; }\n" },
      },
      { name: "units of systemd-networkd", path: "c.nix", files: { "c.nix": UNITS } },
    ],
  },
};
