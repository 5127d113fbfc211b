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
