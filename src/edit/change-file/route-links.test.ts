import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { edit } from "#workspace/index.js";
import { checkFiles, type Files, withFiles } from "../../../test/builders/plan-files.js";

function site(format: string, path: string, text: string): Files {
  return {
    "pointsman.yaml": `version: 1
name: site
hosts:
  n1: { configuration: [{ ${format}: ${path} }] }
segments: { lan: { ports: [{ host: n1, link: eth0 }] }, back: { ports: [{ host: n1, link: eth1 }] } }
`,
    [path]: text,
  };
}

/** The edited text, or why there is none. */
function addRoute(files: Files, way: string): string {
  const text = `version: 1\nchanges:\n  - { hosts: n1, routes: { add: [10.50.0.0/16 via ${way}] } }\n`;
  return withFiles({ ...files, "change.yaml": text }, (folder) => {
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
    const result = edit({ from, change: join(folder, "change.yaml") });
    if (!result.ok) return result.error.message;
    const { files: edited, refusals } = result.value;
    return [...edited.map(({ after }) => after), ...refusals.map(({ message }) => message)].join("\n");
  });
}

describe("A route on a host with a static and a leased interface", () => {
  const files = site(
    "ifupdown",
    "interfaces",
    "auto eth0 eth1\niface eth0 inet dhcp\niface eth1 inet static\n  address 10.9.0.5/24\n",
  );

  it.each([
    ["10.0.0.1", "eth0"],
    ["10.9.0.1", "eth1"],
  ])("reaches %s by %s", (gateway, link) => {
    expect(addRoute(files, gateway)).toContain(`via ${gateway} dev ${link}`);
  });
});

describe("A route through a profile that does not start at boot", () => {
  const profile = (starts: boolean): Files =>
    site(
      "networkmanager",
      "lan.nmconnection",
      `[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\nautoconnect=${starts}\n\n[ipv4]\nmethod=manual\naddress1=10.0.0.5/24\n`,
    );

  it.each(["10.0.0.1", "10.0.0.1 dev eth0"])("via %s is refused with that reason", (way) => {
    expect(addRoute(profile(false), way)).toContain("because `autoconnect` is off");
    expect(addRoute(profile(true), way)).toContain("route1=10.50.0.0/16,10.0.0.1");
  });

  it("does not blame the profile for another interface", () => {
    expect(addRoute(profile(false), "10.0.0.1 dev eth1")).toContain("No config file of `n1` sets");
  });
});

describe("A route in a networkd unit of NixOS", () => {
  const unit = (line: string): Files =>
    site(
      "nixos",
      "n1.nix",
      `{\n  networking.useDHCP = false;\n  systemd.network.enable = true;\n  systemd.network.networks.lan = {\n    name = "eth0";\n    ${line}\n  };\n}\n`,
    );

  it("says that its gateway is not on-link only if networkd would assume so", () => {
    expect(addRoute(unit('DHCP = "ipv4";'), "10.0.0.1")).toContain('"10.0.0.1"; GatewayOnLink = false; }');
    expect(addRoute(unit('address = [ "10.0.0.5/24" ];'), "10.0.0.1")).toContain('"10.0.0.1"; }');
  });
});

describe("A NixOS host with a NetworkManager profile that is not read", () => {
  const profiled = (method: string): Files =>
    site(
      "nixos",
      "n1.nix",
      `{
  networking.interfaces.eth1.ipv4.addresses = [ { address = "10.9.0.5"; prefixLength = 24; } ];
  networking.networkmanager.enable = true;
  networking.networkmanager.ensureProfiles.profiles.lan = {
    connection = { id = "lan"; type = "ethernet"; interface-name = "eth0"; };
    ipv4 = { method = "${method}"; addresses = "10.0.0.5/24"; };
  };
}
`,
    );

  it("has a lease only if the profile asks for one", () => {
    const hasLease = (method: string): boolean =>
      JSON.stringify(checkFiles(profiled(method)).findings).includes("boot/dynamic-address");
    expect([hasLease("manual"), hasLease("auto")]).toEqual([false, true]);
  });

  it("gets no route on an interface that does not reach the gateway", () => {
    expect(addRoute(profiled("manual"), "10.0.0.1")).toMatch(/no known subnet leads there.*ensureProfiles/);
    expect(addRoute(profiled("manual"), "10.9.0.1")).toContain('via = "10.9.0.1"');
  });
});
