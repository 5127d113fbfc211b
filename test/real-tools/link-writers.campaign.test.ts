import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { LINK_HOSTS, layersOf } from "../contract/link-hosts.js";
import { afterSteps, type HostFiles } from "../contract/link-steps.js";
import { evaluate } from "./evaluate.js";
import { NETWORK_MANAGER } from "./networkmanager-tool.js";
import { NETWORKD, WITH_NETWORK_MANAGER, WITH_NETWORKD } from "./systemd-tools.js";

function stacked(host: HostFiles, tagged: readonly number[]): HostFiles["files"] {
  const layers = layersOf({ bond: { "bond.primary": "eth0" }, hasBridge: true, vlan: 20, tagged });
  return afterSteps(host, ...layers.flatMap(({ build }) => build)).files;
}

it.each([
  { tool: WITH_NETWORKD, host: LINK_HOSTS.netplan, tagged: [] },
  { tool: WITH_NETWORK_MANAGER, host: LINK_HOSTS.managed, tagged: [] },
  { tool: NETWORKD, host: LINK_HOSTS.networkd, tagged: [21] },
  { tool: NETWORK_MANAGER, host: LINK_HOSTS.keyfiles, tagged: [21] },
])(
  "$tool.name boots the bond, bridge and VLANs that were written for it.",
  async ({ tool, host, tagged }) => {
    const files = Object.entries(stacked(host, tagged)).map(([path, text]) => [
      path.replace(host.path, tool.entry),
      text,
    ]);
    const trial = {
      name: "a stack",
      files: Object.fromEntries(files),
      ports: ["eth0", "eth1"],
      hasFullKernel: true,
    };
    // The files leave the MAC addresses to the tool.
    const normalise = (line: string): string => line.replace(/ \S+:\S+ mtu| null mtu/, " mtu");
    expect(await evaluate({ ...tool, quietMs: 3000, normalise }, trial)).toEqual({ kind: "same", lines: [] });
  },
);

it("nix parses the modules with such a stack.", () => {
  for (const files of [stacked(LINK_HOSTS.scripted, []), stacked(LINK_HOSTS.units, [21])])
    expect(spawnSync("nix-instantiate", ["--parse", "-"], { input: files["a.nix"] }).status).toBe(0);
});
