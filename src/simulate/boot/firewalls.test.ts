import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { CONFIG_FORMATS } from "#formats/index.js";
import { type ConfigFormat, hostId } from "#model/index.js";
import { openWholeNetwork } from "#workspace/index.js";
import { LIVE_STATES as FOLDER, hasLiveStates } from "../../../test/recordings/outside.js";
import {
  ENABLED,
  type Files,
  follow,
  open,
  uci,
  withIfupdown,
  ZONES,
} from "../../../test/rule-files/fleets.js";
import { deriveFirewalls } from "./firewalls.js";
import type { Network } from "./network.js";

const FILES: Files = {
  "open.nix":
    "{ services.openssh.enable = true; networking.firewall = { allowedTCPPorts = [ 6443 2379 2380 10250 ]; allowedUDPPorts = [ 8472 ]; }; }",
  "closed.nix": "{ services.openssh.enable = true; networking.firewall.allowPing = false; }",
  network: uci(
    "interface lan device=br-lan proto=static ipaddr=192.0.2.1/24",
    "interface wan device=wan proto=dhcp",
  ),
  firewall: ZONES + uci("rule src=wan proto=icmp icmp_type=echo-request family=ipv4 target=ACCEPT"),
  "cluster.fw": ENABLED,
  "101.fw": `${ENABLED}[RULES]\nIN ACCEPT -p tcp -dport 22,6443,2379,2380,10250\nIN ACCEPT -p udp -dport 8472\n`,
};

const cells = z.record(z.string(), z.boolean());

// The live states are other people's files, and so are not in the repository.
describe.skipIf(!hasLiveStates("the comparison of firewall files with the rules that real hosts loaded"))(
  "Files substituted for the rules that real hosts loaded from them",
  () => {
    it.each<[string, ConfigFormat, Files]>([
      [
        "nixos-firewall-k3s-nft",
        "nixos",
        { "node-1": "open.nix", "node-2": "open.nix", "node-3": "closed.nix" },
      ],
      ["openwrt-fw4-router", "uci", { router: "firewall" }],
      ["proxmox-firewall-nft", "proxmox", { "pve-1": "cluster.fw", "node-1": "101.fw" }],
    ])("match the kernel's results in %s", (name, configFormat, paths) => {
      const live = openWholeNetwork({ kind: "snapshot", directory: join(FOLDER, name) });
      if (!live.ok) throw new Error(live.error.message);
      const { snapshot } = live.value;
      const tree = { read: (path: string) => FILES[path] ?? null, list: () => [] };
      const configurations = new Map(
        Object.entries(paths).map(([id, path]) => [
          hostId(id),
          CONFIG_FORMATS[configFormat].read(tree, path),
        ]),
      );
      const bare = new Map([...snapshot.hosts].map(([id, { firewall: _, ...host }]) => [id, host]));
      const network = {
        ...live.value,
        snapshot: { ...snapshot, hosts: deriveFirewalls(bare, configurations, []).hosts },
      };
      const { ping, others } = z
        .object({ ping: cells, others: cells })
        .parse(JSON.parse(readFileSync(join(FOLDER, name, "kernel.json"), "utf8")));
      const measured = Object.entries({ ...ping, ...others }).filter(([flow]) => !flow.includes("->"));

      const evaluated = measured.map(([flow]) => [
        flow,
        follow({ kind: "open", network }, flow).verdicts.join(),
      ]);

      expect(evaluated).toEqual(
        measured.map(([flow, works]) => [flow, works ? "delivered" : expect.stringMatching(/^lo/)]),
      );
    });
  },
);

describe("A host's rules", () => {
  const openRouter = () => open(withIfupdown(["iptables -A INPUT -p tcp --dport 80 -j DROP"])).network;
  const firewallOf = ({ snapshot, configurations }: Network) =>
    deriveFirewalls(snapshot.hosts, configurations, []).hosts.get(hostId("r"))?.firewall;

  it("are loaded once while they stay the same", () => {
    const network = openRouter();
    expect(firewallOf(network)).toBeDefined();
    expect(firewallOf(network)).toBe(firewallOf(network));
  });

  it("are loaded again if only a later one differs", () => {
    const network = openRouter();
    for (const text of ["-p tcp --dport 81 -j DROP", "-p tcp --dport 82 -j DROP"]) {
      const configurations = new Map(
        [...network.configurations].map(([id, { rules = [], ...rest }]) => {
          const added = rules.slice(-1).map((rule) => ({ ...rule, text }));
          return [id, { ...rest, rules: [...rules, ...added] }];
        }),
      );
      expect(firewallOf({ ...network, configurations })?.files.get("iptables-nft.txt")).toContain(text);
    }
  });
});
