import { join } from "node:path";
import { expect, it } from "vitest";
import { need } from "#model/index.js";
import { loadFleet, openTree } from "#workspace/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { lanStanzas, onBothSides, smallSite } from "../../../test/builders/small-site.js";
import { findLooseFiles, listPlacedFiles } from "./places.js";

const NETPLAN = "/etc/netplan/lan.yaml";

it.each<[string, string[], string, string[]]>([
  ["is placed if the repository is /etc", ["systemd/network"], "netplan/lan.yaml", [NETPLAN]],
  ["is placed if the repository is /", ["etc/systemd/network"], "etc/netplan/lan.yaml", [NETPLAN]],
  [
    "is placed in a copy of /etc with any name",
    ["x/systemd/network", "y/systemd/network"],
    "x/netplan/lan.yaml",
    [NETPLAN],
  ],
  [
    "has no place in a directory of several hosts",
    ["systemd/network", "y/systemd/network"],
    "netplan/lan.yaml",
    [],
  ],
  [
    "is placed without a known tool if the repository is /",
    ["etc/systemd/network"],
    "usr/local/bin/up",
    ["/usr/local/bin/up"],
  ],
  ["is placed in a copy of /etc if the host runs it", ["systemd/network"], "rc.local", ["/etc/rc.local"]],
  ["is placed below `etc` if the host runs it", ["etc/systemd/network"], "etc/rc.local", ["/etc/rc.local"]],
  ["has no place if it may be the repository's own", ["systemd/network"], "Makefile", []],
  ["has no place if the layout is not that of /etc", ["units"], "netplan/lan.yaml", []],
  ["has no place if it may be an inventory", ["systemd/network"], "hosts", []],
])("A changed file that no reader reads %s", (_, folders, path, places) => {
  const hosts = folders.map((folder, at) => `h${at}: { configuration: [{ networkd: ${folder} }] }`);
  const ports = folders.map((_folder, at) => `{ host: h${at}, link: e0 }`);
  const units = folders.map((folder, at) => [
    `${folder}/e0.network`,
    `[Match]\nName=e0\n[Network]\nAddress=10.0.0.${at + 1}/24\n`,
  ]);
  const planned = planFiles({
    "pointsman.yaml": `version: 1\nname: t\nhosts: { ${hosts} }\nsegments: { lan: { ports: [${ports}] } }\n`,
    ...onBothSides(Object.fromEntries(units)),
    [`after/${path}`]: "network: {}\n",
  });
  expect([...findLooseFiles(planned.change, "all").values()].flat().map(({ at }) => at)).toEqual(places);
  const kind = places.includes("/etc/nftables.conf") ? "guarded" : "unknown";
  expect(planned.outcome.kind).toBe(places.length > 0 ? kind : "nothing-to-do");
});

it.each([
  ["fstab", "/dev/a / ext4\n#/dev/b /b ext4\n", "\n  # root\n/dev/a / ext4\n", "nothing-to-do"],
  ["fstab", "/dev/a / ext4\n#/dev/b /b ext4\n", "/dev/a / ext4\n/dev/b /b ext4\n", "unknown"],
  ["exports", "/srv a \\\n b\n", "/srv a \\\n\n b\n", "guarded"],
  ["sudoers", "#includedir /etc/sudoers.d\n", "\n", "unknown"],
])("An edit of /etc/%s from %j to %j is %s", (name, old, text, kind) => {
  const { outcome } = planFiles({
    ...smallSite("ifupdown", lanStanzas(5), lanStanzas(5)),
    [`before/h/etc/${name}`]: old,
    [`after/h/etc/${name}`]: text,
  });
  expect(outcome.kind).toBe(kind);
});

it.each(["/etc/nixos", "/srv/config"])("The lock of a flake in %s is beside it", (folder) => {
  const entry = `{ nixos: hosts/n/etc/nixos/flake.nix, at: ${folder}/flake.nix }`;
  const saved = saveFiles({
    "pointsman.yaml": `version: 1\nname: t\nhosts: { n: { os: nixos, configuration: [${entry}] } }\n`,
    "hosts/n/etc/nixos/flake.nix": "{ outputs = _: { }; }\n",
    "hosts/n/etc/nixos/flake.lock": "{}\n",
    "hosts/n/etc/motd": "Hello\n",
  });
  const file = join(saved, "pointsman.yaml");
  const places = listPlacedFiles(need(loadFleet(file)).fleet, need(openTree(file))).map(({ at }) => at);
  expect(places.toSorted()).toEqual(["/etc/motd", `${folder}/flake.lock`, `${folder}/flake.nix`]);
});
