import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openNetwork } from "#commands/index.js";
import { type PinKind, renderScan } from "#formats/pins/index.js";
import type { HostId } from "#model/index.js";
import { planLiveChange } from "../../../test/builders/plan-change-file.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { withoutReplacedOptions } from "./written-by-nixos.js";

const FLEET = `version: 1
name: home
hosts:
  a: { role: node, os: nixos, configuration: [{ nixos: a.nix }] }
  b: { role: node, os: nixos, configuration: [{ nixos: b.nix }] }
segments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] } }
clusters: { home: { distribution: k3s, servers: [a], agents: [b], backend: host-gw } }
`;

const node = (address: string, k3s: string): string => `{
  networking.useDHCP = false;
  networking.interfaces.e0.ipv4.addresses = [ { address = "${address}"; prefixLength = 24; } ];
  services.k3s = { enable = true; extraFlags = [ "--node-ip=${address}" "--flannel-backend=host-gw" ]; ${k3s} };
}`;

const UNIT = "/etc/systemd/system/k3s.service";

/** The places that a renumbering cuts off, if this file of `b` has the address of `a`. */
function findCutOff(place: string, kind: PinKind, options: string): readonly string[] {
  const lines = [{ kind, line: 1, addresses: ["10.0.0.2"] }];
  const result = planLiveChange({
    "pointsman.yaml": FLEET,
    "a.nix": node("10.0.0.2", 'role = "server";'),
    "b.nix": node("10.0.0.3", `role = "agent"; ${options}`),
    "change.yaml":
      "version: 1\nchanges:\n  - { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }\n",
    "state/hosts/b/pins.json": renderScan({ found: [{ place, lines }], unread: [] }),
  });
  if (typeof result === "string") throw new Error(result);
  expect(result.outcome.kind).toBe("proved");
  return result.caveats.flatMap(({ uses = [] }) => uses.map((use) => use.place));
}

/** The fleet in which `b` has these lines in `networking.extraHosts`. */
function openWithHosts(text: string) {
  const files = {
    "pointsman.yaml": FLEET,
    "a.nix": node("10.0.0.2", 'role = "server";'),
    "b.nix": `{ imports = [ ./node.nix ]; networking.extraHosts = "${text}"; }`,
    "node.nix": node("10.0.0.3", 'role = "agent"; serverAddr = "https://api:6443";'),
  };
  const opened = withFiles(files, (tree) =>
    openNetwork({ kind: "fleet", file: join(tree, "pointsman.yaml"), tree, nix: "never" }),
  );
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

describe("A file that NixOS writes", () => {
  const JOINS = 'serverAddr = "https://10.0.0.2:6443";';

  it("follows the option that the change edits", () => {
    expect(findCutOff(UNIT, "cluster-config", JOINS)).toEqual([]);
  });

  it("loses only the addresses that its option loses", () => {
    const [before, after] = [openWithHosts("10.0.0.7 x\\n10.0.0.8 y"), openWithHosts("10.0.0.8 y")];
    const lines = [{ kind: "hosts" as const, line: 1, addresses: ["10.0.0.7", "10.0.0.8"] }];
    const scan = { found: [{ place: "/etc/hosts", lines }], unread: [] };
    const left = withoutReplacedOptions(scan, "b" as HostId, { before, after });
    expect(left.found).toMatchObject([{ lines: [{ addresses: ["10.0.0.8"] }] }]);
  });

  it.each([
    ["no option that was read has the address", UNIT, "cluster-config", 'serverAddr = "https://api:6443";'],
    ["only an option of another kind has it", "/etc/hosts", "hosts", JOINS],
    ["NixOS does not write it", "/etc/rancher/k3s/config.yaml", "cluster-config", JOINS],
  ] as const)("is cut off if %s", (_, place, kind, options) => {
    expect(findCutOff(place, kind, options)).toContain(place);
  });
});
