import { join } from "node:path";
import { expect, it } from "vitest";
import { hostId, need, sysctlValue } from "#model/index.js";
import { openNetwork } from "#workspace/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";

function filterOfLink(entry: string, option: string): number | undefined {
  const files = {
    "pointsman.yaml": `version: 1
name: site
hosts: { n1: { configuration: [{ nixos: n1.nix }], ${entry} } }
segments: { lan: { ports: [{ host: n1, link: eth0 }] } }
`,
    "n1.nix": `{ networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.5"; prefixLength = 24; } ]; ${option} }`,
  };
  return withFiles(files, (folder) => {
    const source = {
      kind: "fleet",
      file: join(folder, "pointsman.yaml"),
      tree: folder,
      nix: "never",
    } as const;
    const host = need(openNetwork(source)).snapshot.hosts.get(hostId("n1"));
    return host && sysctlValue(host, "conf.eth0.rp_filter");
  });
}

it("The interfaces of NixOS have a loose reverse-path filter, unless the fleet file or a module says otherwise", () => {
  expect(filterOfLink("os: nixos", "")).toBe(2);
  expect(filterOfLink("os: nixos, sysctls: { net.ipv4.conf.default.rp_filter: 0 }", "")).toBe(0);
  expect(filterOfLink("os: nixos", 'boot.kernel.sysctl."net.ipv4.conf.eth0.rp_filter" = 1;')).toBe(1);
});
