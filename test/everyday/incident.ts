import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabFile } from "#hosts/lab/index.js";
import { ROOT } from "../repository/root.js";
import type { SiteDesign } from "./site.js";

const EXAMPLE = join(ROOT, "examples/inc-0004");

const NODES = [1, 2, 3, 4].map((number) => `nl-k8s-0${number}`);

/** NixOS, Proxmox VE and OpenWrt. Each node was deployed from a flake in its /etc/nixos. */
export const INCIDENT: SiteDesign = {
  name: "incident",
  source: () => ({ file: join(EXAMPLE, "pointsman-lab.yaml"), tree: join(EXAMPLE, "before") }),
  filesOf: (host) => (NODES.includes(host) ? flakeFiles(host) : []),
  units: Object.fromEntries(NODES.map((node) => [node, "k3s"])),
  install: async (site) => {
    for (const node of NODES) await site.on(node, "nixos-rebuild switch");
  },
  discover: (site) =>
    site.sh(`pointsman init ${NODES.join(" ")} nl-pve-01 nl-pve-02 r5c --ssh-config "$SSH_CONFIG"`),
};

function flakeFiles(host: string): readonly LabFile[] {
  const platform = `${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux`;
  const nixpkgs = readFileSync(join(ROOT, "test/incident-lab/nixpkgs/flake.nix"), "utf8");
  const flake = `{
  inputs.nixpkgs.url = "path:/opt/nixpkgs";
  outputs = { nixpkgs, ... }: {
    nixosConfigurations.${host} = nixpkgs.lib.nixosSystem { modules = [ ./networking.nix ./k3s.nix ]; };
  };
}
`;
  return Object.entries({
    "/opt/nixpkgs/flake.nix": nixpkgs.replace("@PLATFORM@", platform),
    "/etc/nixos/flake.nix": flake,
    "/usr/local/lib/nixos-standin/order": "units\n",
  }).map(([path, text]) => ({ path, mode: 0o644, text }));
}
