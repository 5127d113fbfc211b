import { expect, it } from "vitest";
import { placeOnHost } from "./place-on-host.js";

it.each(["config.yaml", "k3s.yaml"])(
  "A configuration of k3s named %s is not written over the kubeconfig",
  (name) => {
    const path = `s1/${name}`;
    const entry = { dialect: "k3s", path, source: { file: "pointsman.yaml", line: 1, column: 1 } } as const;
    expect(placeOnHost({ os: "debian" }, entry, { path, isFolder: false })).toBe(
      "/etc/rancher/k3s/config.yaml",
    );
  },
);

it.each(["config.yaml", "rke2.yaml"])("An RKE2 configuration named %s is in its own directory", (name) => {
  const path = `s1/${name}`;
  const source = { file: "pointsman.yaml", line: 1, column: 1 };
  const entry = { dialect: "k3s", path, program: "rke2", source } as const;
  expect(placeOnHost({ os: "debian" }, entry, { path, isFolder: false })).toBe(
    "/etc/rancher/rke2/config.yaml",
  );
});

it.each([
  ["config.yaml", "/etc/rancher/k3s/config.yaml"],
  ["config.yaml.d/a.yml", "/etc/rancher/k3s/config.yaml.d/a.yml"],
  ["k3s.service.env", "/etc/systemd/system/k3s.service.env"],
  ["k3s.env", null],
])("%s in a directory of k3s files belongs at %s", (name, at) => {
  const entry = {
    dialect: "k3s",
    path: "s1/k3s",
    source: { file: "pointsman.yaml", line: 1, column: 1 },
  } as const;
  expect(placeOnHost({ os: "debian" }, entry, { path: `s1/k3s/${name}`, isFolder: true })).toBe(at);
});

it.each([
  ["hosts/n1/etc/nixos", "/etc/nixos/lan/network.nix"],
  ["machines/n1", null],
])("A NixOS module below %s is at %s", (folder, expected) => {
  const source = { file: "pointsman.yaml", line: 1, column: 1 };
  const entry = { dialect: "nixos", path: `${folder}/flake.nix`, source } as const;
  const file = { path: `${folder}/lan/network.nix`, isFolder: false };
  expect(placeOnHost({ os: "nixos" }, entry, file)).toBe(expected);
});
