import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { EditedFleet } from "#edit/change-file/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { edit } from "#workspace/index.js";
import {
  ENABLED,
  type Files,
  folderOf,
  stanza,
  uci,
  withCluster,
  withIfupdown,
  withNixos,
  withOpenwrt,
  withProxmox,
  ZONES,
} from "../../../test/rule-files/fleets.js";

const ONE = "renumber: { a: 10.0.0.7 }";
const ALL = "{ hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }";
const TUNNEL = "{ cluster: c, flannelBackend: vxlan }";

function editOf(files: Files, entry: string, isRulesOnly = true): EditedFleet {
  const folder = folderOf({ ...files, "change.yaml": `version: 1\nchanges:\n  - ${entry}\n` });
  const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
  const result = edit({ from, change: join(folder, "change.yaml"), isRulesOnly });
  if (!result.ok) throw new Error(result.error.message);
  expect(result.value.refusals).toEqual([]);
  return result.value;
}

function newLines({ files }: EditedFleet): readonly string[] {
  return files
    .flatMap(({ before, after }) => after.split("\n").filter((line) => !before.split("\n").includes(line)))
    .map((line) => line.trimStart());
}

/** The cluster on host-gw, whose first member has one more file. */
function withEntry(configFormat: string, path: string, files: Files): Files {
  const cluster = withCluster("", "host-gw");
  return {
    ...cluster,
    ...files,
    "pointsman.yaml":
      cluster["pointsman.yaml"]?.replace("s1.nix }", `s1.nix }, { ${configFormat}: ${path} }`) ?? "",
  };
}

const MEMBERS = "10.0.0.1,10.0.0.2,10.0.0.3";

describe("Rule edits that precede a change", () => {
  it.each<[string, Files, string, readonly string[]]>([
    [
      "a command and its undoing",
      withIfupdown([
        "iptables -A INPUT -s 10.0.0.2 -j ACCEPT # 10.0.0.2\n  down iptables -A INPUT -s 10.0.0.2 -j DROP",
        "iptables -A FORWARD -d 10.0.0.2/32 -j DROP\n  down iptables -D FORWARD -d 10.0.0.2/32 -j DROP",
      ]),
      ONE,
      [
        "post-up iptables -A INPUT -s 10.0.0.2,10.0.0.7 -j ACCEPT # 10.0.0.2",
        "post-up iptables -A FORWARD -d 10.0.0.2/32,10.0.0.7/32 -j DROP",
        "down iptables -D FORWARD -d 10.0.0.2/32,10.0.0.7/32 -j DROP",
      ],
    ],
    [
      "an IPv6 prefix",
      withIfupdown(["ip6tables -A INPUT -s fd00::/64 -j ACCEPT"], {
        a: `${stanza("eth0", "10.0.0.2")}iface eth0 inet6 static\n  address fd00::2/64\n`,
      }),
      '{ hosts: a, renumber: { from: "fd00::/64", to: "fd01::/64" } }',
      ["post-up ip6tables -A INPUT -s fd00::/64,fd01::/64 -j ACCEPT"],
    ],
    [
      "a network",
      withIfupdown(["iptables -A INPUT -s '10.0.0.0/24' -j ACCEPT"]),
      ALL,
      ["post-up iptables -A INPUT -s '10.0.0.0/24,10.1.0.0/24' -j ACCEPT"],
    ],
    [
      "no more than moves",
      withIfupdown(["iptables -A INPUT -s 10.0.0.0/16 -j ACCEPT"]),
      ALL,
      ["post-up iptables -A INPUT -s 10.0.0.0/16,10.1.0.1,10.1.0.2,10.1.0.3 -j ACCEPT"],
    ],
    ["nothing where both are named", withIfupdown(["iptables -A INPUT -s 10.0.0.0/24 -j ACCEPT"]), ONE, []],
    [
      "no list beside a negation",
      withIfupdown(["iptables -A FORWARD -s 10.0.0.2 ! -d 10.9.0.2 -j DROP"]),
      ONE,
      [],
    ],
    [
      "a saved file",
      withIfupdown(["iptables-restore /etc/r"], {
        "etc/r": "*filter\n-A INPUT -s 10.0.0.2/32 -j ACCEPT\nCOMMIT\n",
      }),
      ONE,
      ["-A INPUT -s 10.0.0.2/32,10.0.0.7/32 -j ACCEPT"],
    ],
    [
      "nft",
      withNixos(
        "networking.nftables.enable = true;\nnetworking.firewall.extraInputRules = ''\nip saddr 10.0.0.2 accept\n'';\nnetworking.nameservers = [ \"10.0.0.2\" ];",
      ),
      ONE,
      ["ip saddr { 10.0.0.2, 10.0.0.7 } accept"],
    ],
    [
      "a list of Nix",
      withNixos('networking.nat.enable = true;\nnetworking.nat.internalIPs = [ "10.0.0.0/24" ];'),
      ALL,
      ['networking.nat.internalIPs = [ "10.0.0.0/24" "10.1.0.0/24" ];'],
    ],
    [
      "UCI",
      withOpenwrt(
        `${ZONES}${uci("rule src=wan dest=lan dest_ip=10.0.0.2 target=ACCEPT", "rule src=lan target=DROP")}\tlist src_ip '!10.0.0.2'\n`,
      ),
      ONE,
      ["option dest_ip '10.0.0.2 10.0.0.7'", "list src_ip '!10.0.0.7'"],
    ],
    [
      "Proxmox VE",
      withProxmox(
        `${ENABLED}[ALIASES]\nnas 10.0.0.2\n[IPSET s]\nnas\n`,
        "[RULES]\nIN SSH(ACCEPT) -source dc/nas -log nolog\nIN ACCEPT -source +s\n",
      ),
      ONE,
      ["10.0.0.7", "IN SSH(ACCEPT) -source 10.0.0.2,10.0.0.7 -log nolog"],
    ],
    [
      "a port of NixOS",
      withCluster("networking.firewall = {\n  enable = true;\n};", "host-gw"),
      TUNNEL,
      ["interfaces.eth0.allowedUDPPorts = [ 8472 ];"],
    ],
    [
      "a port of a guest",
      withEntry("proxmox", "1.fw", { "cluster.fw": ENABLED, "1.fw": ENABLED }),
      TUNNEL,
      ["[RULES]", `IN ACCEPT -source ${MEMBERS} -p udp -dport 8472`],
    ],
    [
      "a port by a command",
      withEntry("ifupdown", "i", { i: stanza("eth0", "10.5.0.1", "up iptables -A INPUT -p udp -j DROP") }),
      TUNNEL,
      [`up iptables -I INPUT -s ${MEMBERS} -p udp --dport 8472 -j ACCEPT`],
    ],
    [
      "a port of fw4",
      withEntry("uci", "firewall", { network: "", firewall: uci("defaults output=ACCEPT") }),
      TUNNEL,
      expect.arrayContaining(["list src_ip '10.0.0.2'", "option dest_port '8472'"]),
    ],
  ])("add what is needed, once: %s", (_, files, entry, lines) => {
    const result = editOf(files, entry);
    expect(newLines(result)).toEqual(lines);
    expect(editOf({ ...files, ...Object.fromEntries(result.tree) }, entry).files).toEqual([]);
  });

  it("leave the target of a redirect to the change itself", () => {
    const files = withOpenwrt(ZONES + uci("redirect src=wan src_dport=80 dest_ip=10.0.0.2"));
    expect(newLines(editOf(files, ONE))).toEqual([]);
    expect(newLines(editOf(files, ONE, false))).toEqual(["address 10.0.0.7/24", "option dest_ip '10.0.0.7'"]);
  });

  it("name what cannot be edited", () => {
    const files = withIfupdown(["iptables -A INPUT -m iprange --src-range 10.0.0.2-10.0.0.3 -j ACCEPT"]);
    expect(editOf(files, ONE, false).notes).toEqual([
      expect.stringMatching(/interfaces:4: .* on `r` .* not edited/),
    ]);
  });
});

describe("The rules that a renumbering edits", () => {
  const saved = "*filter\n-A INPUT -s 10.0.0.2/32 -j ACCEPT\nCOMMIT\n";
  const restore = ["iptables-restore < /etc/iptables/rules.v4"];

  it.each<[string, Files, string]>([
    ["a command", withIfupdown(["iptables -A INPUT -s 10.0.0.2 -j ACCEPT"]), "/etc/network/interfaces"],
    [
      "a saved file at its path",
      withIfupdown(restore, { "etc/iptables/rules.v4": saved }),
      "/etc/iptables/rules.v4",
    ],
    [
      "a saved file beside `interfaces`",
      withIfupdown(restore, { "etc/network/rules.v4": saved }),
      "/etc/iptables/rules.v4",
    ],
    ["UCI", withOpenwrt(ZONES + uci("rule src=lan src_ip=10.0.0.2 target=DROP")), "/etc/config/firewall"],
  ])("are written to their host like its other files: %s", (_, files, place) => {
    const { before, after } = editOf(files, ONE, false);
    const changed = findChangedFiles(changeBetween(before, after ?? before)).filter(
      ({ host }) => host === "r",
    );
    expect(changed.map(({ at }) => at)).toEqual([place]);
  });
});
