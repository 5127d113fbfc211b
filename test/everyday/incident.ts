import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabFile } from "#hosts/lab/index.js";
import { ROOT } from "../repository/root.js";
import type { SiteDesign } from "./site.js";

export const EXAMPLE = join(ROOT, "examples/inc-0004");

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

/** The stand-in for nixpkgs, as the text of its `flake.nix`. */
export function renderNixpkgs(): string {
  const platform = `${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux`;
  return readFileSync(join(ROOT, "test/incident-lab/nixpkgs/flake.nix"), "utf8").replace(
    "@PLATFORM@",
    platform,
  );
}

/** A flake with the systems of these nodes. `folderOf` gives the relative path to a node's modules. */
export function renderFlake(
  nixpkgs: string,
  nodes: readonly string[],
  folderOf: (node: string) => string,
): string {
  const systems = nodes.map((node) => {
    const modules = `${folderOf(node)}/networking.nix ${folderOf(node)}/k3s.nix`;
    return `    nixosConfigurations.${node} = nixpkgs.lib.nixosSystem { modules = [ ${modules} ]; };\n`;
  });
  return `{
  inputs.nixpkgs.url = "path:${nixpkgs}";
  outputs = { nixpkgs, ... }: {
${systems.join("")}  };
}
`;
}

function flakeFiles(host: string): readonly LabFile[] {
  return Object.entries({
    "/opt/nixpkgs/flake.nix": renderNixpkgs(),
    "/etc/nixos/flake.nix": renderFlake("/opt/nixpkgs", [host], () => "."),
    "/usr/local/lib/nixos-standin/order": "units\n",
  }).map(([path, text]) => ({ path, mode: 0o644, text }));
}
