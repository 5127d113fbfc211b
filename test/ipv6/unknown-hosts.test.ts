import { describe, expect, it } from "vitest";
import { planFiles } from "../builders/plan-files.js";

const nixos = (gateway: string, more: string): string => `{ config, ... }: { ${more}
  networking.useDHCP = false; networking.defaultGateway6 = "${gateway}";
  networking.interfaces.eth0.ipv6.addresses = [{ address = "fd00::5"; prefixLength = 64; }]; }`;
const ifupdown = (gateway: string, more: string): string =>
  `auto eth0\niface eth0 inet6 static\n address fd00::5/64\n gateway ${gateway}\n ${more}\n`;

describe.each([
  ["nixos", "imports = [ ./gone.nix ];", nixos],
  ["nixos", "networking.interfaces.eth0.ipv6.routes = config.secret.routes;", nixos],
  ["ifupdown", "up /usr/local/bin/routes", ifupdown],
])("A new IPv6 gateway in %s", (format, doubt, write) => {
  const files = (more: string) => ({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: ${format === "nixos" ? format : "debian"}, configuration: [{ ${format}: a.nix }] }
  r: { role: router, device: { links: { lan: ["fd00::1/64", "fd00::2/64"] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: r, link: lan }] }
`,
    "before/a.nix": write("fd00::1", more),
    "after/a.nix": write("fd00::2", more),
  });

  it(`is not proved beside \`${doubt}\`, but can be guarded`, () => {
    expect(planFiles(files("")).file?.result).toBe("proved");
    expect(planFiles(files(doubt)).outcome.kind).toBe("unknown");
    expect(planFiles(files(doubt), "auto", true).file?.result).toBe("guarded");
  });
});
