import * as fc from "fast-check";
import { expect, it } from "vitest";
import { CONFIG_FORMATS } from "#formats/index.js";
import { loadRules, newRuleCache, readFirewall } from "#formats/netfilter/index.js";
import type { ConfigFormat } from "#model/index.js";
import { runs } from "../builders/property-runs.js";
import {
  ENABLED,
  type Files,
  uci,
  withIfupdown,
  withNixos,
  withOpenwrt,
  withProxmox,
  ZONES,
} from "./fleets.js";

const noise = fc.constantFrom(
  "",
  "\n",
  "\\n",
  '"',
  "'",
  "{",
  "}",
  " ",
  "$",
  "-j",
  "\r",
  "\0",
  "constructor",
  "\nCOMMIT\n",
);

it.each<[ConfigFormat, string, Files]>([
  [
    "uci",
    "etc/config/firewall",
    withOpenwrt(
      ZONES + uci("ipset name=s match=ip entry=1.2.3.4", "redirect src=wan ipset=s dest_ip=10.0.0.2"),
    ),
  ],
  [
    "proxmox",
    "pve/firewall/cluster.fw",
    withProxmox(
      `${ENABLED}[IPSET s]\n1.2.3.4\n[group g]\nGROUP g\nIN SSH(ACCEPT) -source +s\n[RULES]\nGROUP g\n`,
    ),
  ],
  [
    "ifupdown",
    "etc/network/interfaces",
    withIfupdown([
      "iptables -N x; iptables -t nat -I OUTPUT 1 -d 1.2.3.4 -j ACCEPT",
      "ipset create s hash:ip",
    ]),
  ],
  [
    "nixos",
    "r.nix",
    withNixos(
      'networking.nftables.ruleset = "table ip t { chain c { type filter hook input priority 0; tcp dport { 1, 2 } jump c; } }";',
    ),
  ],
  ["netfilter", "r", { r: "*filter\n:x - [0:0]\n-A INPUT -s 1.2.3.4 -j x\nCOMMIT\n" }],
  ["netfilter", "r", { r: "table inet t { chain c { type filter hook input priority 0; drop; }\n}\n" }],
])("A damaged file of %s gives rules that can be read back", async (configFormat, path, files) => {
  const whole = files[path] ?? "";
  await fc.assert(
    fc.property(fc.nat(whole.length), fc.constantFrom(0, 1, 8, 1000), noise, (at, cut, put) => {
      const text = whole.slice(0, at) + put + whole.slice(at + cut);
      const tree = { read: (name: string) => (name === path ? text : (files[name] ?? null)), list: () => [] };
      const loaded = loadRules(CONFIG_FORMATS[configFormat].read(tree, path).rules ?? []);
      const read = (name: string): string | null => loaded.files.get(name) ?? null;
      expect(
        readFirewall({
          folder: "",
          read,
          links: [],
          filteredBridges: [],
          hairpinPorts: [],
          cache: newRuleCache(),
        }).filter,
      ).toBeUndefined();
    }),
    { numRuns: runs(2000) },
  );
});
