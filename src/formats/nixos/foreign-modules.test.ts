import { expect, it } from "vitest";
import { readNixos } from "./index.js";

function codesOf(url: string, module: string): readonly string[] {
  const flake = `{ inputs.it.url = "${url}"; outputs = { nixpkgs, it, ... }: {
    nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [ { networking.useDHCP = false; } (${module}) ]; };
  }; }`;
  const tree = { read: (path: string) => (path === "flake.nix" ? flake : null), list: () => [] };
  return readNixos(tree, "flake.nix").issues.map(({ code }) => code);
}

it.each([
  ["github:NixOS/nixos-hardware", "it.nixosModules.lenovo-thinkpad-x13"],
  ["github:NixOS/nixos-hardware", 'it + "/pine64/star64/sd-image.nix"'],
  ["github:NixOS/nixos-hardware", "it.nixosModules.common-cpu-amd"],
  ["github:nix-community/impermanence", "it.nixosModules.impermanence"],
  ["github:nix-community/home-manager", "it.nixosModules.home-manager"],
  ["github:ryantm/agenix", "it.nixosModules.default"],
  ["github:nix-community/srvos", "it.nixosModules.mixins-terminfo"],
  ["github:nix-community/NUR", "it.modules.nixos.default"],
  ["github:catppuccin/nix", "it.nixosModules.catppuccin"],
  ["https://git.lix.systems/lix-project/nixos-module/archive/main.tar.gz", "it.nixosModules.default"],
])("A module without network settings is skipped: %s, %s", (url, module) => {
  expect(codesOf(url, module)).toEqual([]);
});

it.each([
  ["github:NixOS/nixos-hardware", "it.nixosModules.common-networking-intel-x550"],
  ["github:NixOS/nixos-hardware", 'it + "/pine64/star64/sd-image-installer.nix"'],
  ["github:NixOS/nixos-hardware", "<nixos-hardware/lenovo/thinkpad/x13s>"],
  ["github:nix-community/srvos", "it.nixosModules.mixins-nginx"],
  ["github:nix-community/NUR", '(import (it + "/default.nix") { }).repos.user.modules.vpn'],
  ["github:user/nix", "it.nixosModules.default"],
])("A module that may have some stays unknown: %s, %s", (url, module) => {
  expect(codesOf(url, module)).toEqual([expect.stringMatching(/missing-import|not-a-module/)]);
});
