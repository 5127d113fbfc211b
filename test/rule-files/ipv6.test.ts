import { expect, it } from "vitest";
import { evaluateRules, findRuleDifferences, loadChangedRules } from "#edit/firewall/index.js";
import { comparePackets, refuseMutual } from "#plan/differential/index.js";
import { planIntent } from "#plan/planner/index.js";
import { listMutualUses } from "#plan/uses/index.js";
import { changeBetween, deriveFirewalls, type Network } from "#simulate/boot/index.js";
import { ask, saved } from "../builders/firewall-builder.js";
import { withIpv6 } from "../builders/ipv6-builder.js";
import {
  ENABLED,
  type Files,
  open,
  uci,
  withIfupdown,
  withNixos,
  withOpenwrt,
  withProxmox,
  ZONES,
} from "./fleets.js";

/** The fleet with the rules of its files, and with IPv6 like its IPv4. */
function dualStack(files: Files, ofA = "fd00::2"): Network {
  const { network } = open(files);
  const snapshot = withIpv6(network.snapshot, {
    a: [`addr ${ofA}/64 dev eth0`, "route default via fd00::1"],
    w: ["addr fd09::2/64 dev eth0", "route default via fd09::1"],
    r: ["addr fd00::1/64 dev eth0", "addr fd09::1/64 dev eth1", "sysctl conf.all.forwarding 1"],
  });
  const { hosts } = deriveFirewalls(snapshot.hosts, network.configurations, []);
  return { ...network, snapshot: { ...snapshot, hosts } };
}

const FLOWS = ["a fd00::1", "a fd00::1 tcp 80", "a fd09::2 tcp 80", "w fd00::2 tcp 80", "a 10.0.0.1 tcp 80"];
const SIGNS: Readonly<Record<string, string>> = { delivered: "+", unknown: "?" };

const RESTORE = ["ip6tables-restore < /etc/iptables/rules.v6"];
const ICMPV6 = uci("rule src=wan proto=icmp family=ipv6 target=ACCEPT");
const UFW = { "r/etc/ufw/ufw.conf": "ENABLED=yes\n", "r/etc/ufw/user.rules": "*filter\nCOMMIT\n" };

function withNft(family: string, rules: string): Files {
  return withNixos(`networking.nftables = { enable = true; ruleset = ''
table ${family} t { chain c { type filter hook input priority 0; policy drop; ${rules}; }; }''; };`);
}

function withUfw(files: Files): Files {
  const { "etc/network/interfaces": own = "", "pointsman.yaml": fleet = "", ...rest } = withIfupdown([]);
  return {
    ...rest,
    "pointsman.yaml": fleet.replace("etc/", "r/etc/"),
    "r/etc/network/interfaces": own,
    ...UFW,
    ...files,
  };
}

it.each<[string, Files, string]>([
  ["iptables alone", withIfupdown(["iptables -P INPUT DROP"]), "++++-"],
  ["ip6tables", withIfupdown(["ip6tables -A INPUT -s fd00::2 -p tcp -j DROP"]), "+-+++"],
  [
    "a deleted rule",
    withIfupdown(["ip6tables -A INPUT -s fd00::2 -j DROP", "ip6tables -D INPUT -s fd00:0::2/128 -j DROP"]),
    "+++++",
  ],
  ["rules.v6", withIfupdown(RESTORE, { "etc/iptables/rules.v6": saved(["-P FORWARD DROP"]) }), "++--+"],
  ["a missing rules.v6", withIfupdown(RESTORE), "????+"],
  ["a pipe into ip6tables", withIfupdown(["cat /etc/rules | ip6tables-restore"]), "????+"],
  [
    "a hook with ip6tables",
    withIfupdown([], { "etc/network/if-up.d/rules": "ip6tables -P INPUT DROP\n" }),
    "????+",
  ],
  ["NixOS without ping", withNixos("networking.firewall.allowPing = false;"), "+-++-"],
  [
    "ip46tables",
    withNixos('networking.firewall.extraCommands = "ip46tables -A nixos-fw -p tcp -j ACCEPT";'),
    "+++++",
  ],
  [
    "NixOS with NAT66",
    withNixos(`networking.nftables.enable = true; networking.firewall.filterForward = true;
networking.nat = { enable = true; enableIPv6 = true; internalIPv6s = [ "fd00::/64" ]; };`),
    "+-+--",
  ],
  [
    "an inet table that forgets ICMPv6",
    withNft("inet", "ip protocol icmp accept; tcp dport 80 accept"),
    "----+",
  ],
  [
    "an inet table",
    withNft(
      "inet",
      "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255 accept; ip6 saddr vmap { ::1 : drop, fd00::2 : accept }",
    ),
    "++++-",
  ],
  ["an ip6 table", withNft("ip6", "meta l4proto ipv6-icmp accept"), "+-+++"],
  ["OpenWrt without ICMPv6 on wan", withOpenwrt(ZONES), "++--+"],
  ["OpenWrt", withOpenwrt(ZONES + ICMPV6 + uci("rule src=lan src_ip=10.0.0.2 target=DROP")), "+++--"],
  [
    "an opening of OpenWrt",
    withOpenwrt(ZONES + ICMPV6 + uci("rule src=wan dest=lan dest_ip=fd00::2 target=ACCEPT")),
    "+++++",
  ],
  [
    "a redirect of OpenWrt",
    withOpenwrt(ZONES + ICMPV6 + uci("redirect src=wan src_dport=80 dest_ip=fd00::2 dest_port=81")),
    "+++++",
  ],
  [
    "Proxmox VE",
    withProxmox(`${ENABLED}[IPSET own]\nfd00::/64\n10.8.0.0/16\n[RULES]\nIN HTTP(ACCEPT) -source +own\n`),
    "-+++-",
  ],
  [
    "Proxmox VE without ndp",
    withProxmox(`${ENABLED}[RULES]\nIN HTTP(ACCEPT)\n`, "[OPTIONS]\nndp: 0\n"),
    "----+",
  ],
  [
    "ufw",
    withUfw({ "r/etc/ufw/user6.rules": saved(["-A ufw6-user-input -p tcp --dport 80 -j ACCEPT"]) }),
    "++---",
  ],
  ["ufw without user6.rules", withUfw({}), "????-"],
  ["ufw without IPv6", withUfw({ "r/etc/default/ufw": "IPV6=no\n" }), "-----"],
])("follows both families through %s", (_, files, signs) => {
  const { snapshot } = dualStack(files);
  expect(FLOWS.map((flow) => SIGNS[ask(snapshot, flow).verdict] ?? "-").join("")).toBe(signs);
});

function review(before: Network, after: Network): ReturnType<typeof evaluateRules> {
  return evaluateRules({
    ...changeBetween(before, after),
    outcome: { kind: "nothing-to-do" },
    isGuarded: false,
    hasPlan: () => false,
  });
}

it("names a rule with an IPv6 address that a change removes", () => {
  const files = withIfupdown([
    "ip6tables -A INPUT -s fd00::2 -j ACCEPT",
    "ip6tables -A FORWARD -s fd00::/64 -j ACCEPT",
  ]);
  expect(review(dualStack(files), dualStack(files, "fd00::7")).listCaveats(false)).toMatchObject([
    {
      message: expect.stringContaining(
        "`fd00::2` of `a` (new: `fd00::7`). The current rules do not cover the new address.",
      ),
    },
  ]);
});

it("refuses new rules that drop IPv6 pings", () => {
  const change = changeBetween(
    dualStack(withIfupdown([])),
    dualStack(withIfupdown(["ip6tables -P FORWARD DROP"])),
  );
  const [loaded, intent] = [loadChangedRules(change) ?? change, planIntent(change)];
  expect(
    refuseMutual(
      "ping",
      comparePackets(loaded, intent, listMutualUses(loaded, intent)),
    )?.subjects?.toSorted(),
  ).toEqual(["fd00::2", "fd09::2"]);
});

it("lists the changed rules of each family, and a line for both only once", () => {
  const list = (before: Network, after: Network) =>
    findRuleDifferences(before, after).map(({ text }) => text);
  const lines = ["iptables -A INPUT -s 10.7.0.1 -j DROP", "ip6tables -A INPUT -s fd07::1 -j DROP"];
  expect(list(dualStack(withIfupdown([])), dualStack(withIfupdown(lines)))).toEqual([
    expect.stringContaining("10.7.0.1"),
    expect.stringContaining("fd07::1"),
  ]);
  const allowing = (macro: string): Network =>
    dualStack(withProxmox(`${ENABLED}[RULES]\nIN ${macro}(ACCEPT)\n`));
  expect(list(allowing("HTTP"), allowing("HTTPS"))).toHaveLength(1);
});
