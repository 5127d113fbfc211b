import { describe, expect, it } from "vitest";
import { findScannedInstances, parseVrrpInstances } from "#formats/pins/index.js";
import { hostId } from "#model/index.js";
import { saved, twoNodes, withRules } from "../../../test/builders/firewall-builder.js";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";
import { checkFiles, type Files, planFiles } from "../../../test/builders/plan-files.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { vrrpBlocked } from "./vrrp-blocked.js";

const HOSTS = ["a", "b"] as const;

function fleetOf(rules = ""): string {
  const entry = (host: string): string =>
    `  ${host}: { os: debian, configuration: [{ networkd: ${host}/etc/systemd/network }${rules.replaceAll("HOST", host)}] }`;
  return `version: 1\nname: site\nhosts:\n${HOSTS.map(entry).join("\n")}
segments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] } }\n`;
}

interface Peers {
  readonly network: "10.0.0." | "fd00::";
  readonly isUnicast: boolean;
}

/** Two hosts that share an address, each with these files of a firewall. */
function hostFiles({ network, isUnicast }: Peers, firewall: Files, folder = ""): Files {
  const entries = HOSTS.flatMap((host, index) => {
    const own = {
      ...firewall,
      "systemd/network/e0.network": `[Match]\nName=e0\n[Network]\nAddress=10.0.0.${index + 1}/24\nAddress=fd00::${index + 1}/64\n`,
      "keepalived/keepalived.conf": `vrrp_instance api { # unicast_peer { 10.9.9.9 }
  interface e0
  virtual_router_id 7
  ${isUnicast ? `unicast_src_ip ${network}${index + 1}\n  unicast_peer {\n    ${network}${2 - index}\n  }` : ""}
  virtual_ipaddress { ${network}50 }
}\n`,
    };
    return Object.entries(own).map(([path, text]) => [`${folder}${host}/etc/${path}`, text]);
  });
  return Object.fromEntries(entries);
}

function ufw(rule: string): Files {
  const rules = (chain: string): string =>
    saved([`-A ${chain} -p tcp --dport 22 -j ACCEPT`, `-A ${chain} ${rule} -j ACCEPT`]);
  return {
    "ufw/ufw.conf": "ENABLED=yes\n",
    "ufw/user.rules": rules("ufw-user-input"),
    "ufw/user6.rules": rules("ufw6-user-input"),
  };
}

function nftables(rule: string): Files {
  return {
    "nftables.conf": `table inet filter {
  chain input {
    type filter hook input priority 0; policy drop;
    ct state established,related accept
    meta l4proto { icmp, ipv6-icmp } accept
    tcp dport 22 accept
    ${rule} accept
  }
}\n`,
  };
}

function blockedHosts(files: Files): readonly unknown[] {
  return checkFiles(files).findings.flatMap(({ rule, host }) => (rule === "vrrp-blocked" ? host : []));
}

describe.each([
  { network: "10.0.0.", isUnicast: true },
  { network: "10.0.0.", isUnicast: false },
  { network: "fd00::", isUnicast: true },
  { network: "fd00::", isUnicast: false },
] as const)("vrrp-blocked in $network, unicast: $isUnicast", (peers) => {
  it("finds ufw rules that open only ports, until protocol 112 is allowed", () => {
    const check = (rule: string) =>
      blockedHosts({ "pointsman.yaml": fleetOf(), ...hostFiles(peers, ufw(rule)) });
    expect(check("-p udp --dport 112")).toEqual(HOSTS);
    expect(check("-p 112")).toEqual([]);
  });

  it("finds the same in nftables", () => {
    const check = (rule: string) =>
      blockedHosts({
        "pointsman.yaml": fleetOf(", { netfilter: HOST/etc/nftables.conf }"),
        ...hostFiles(peers, nftables(rule)),
      });
    expect(check("udp dport 0-65535")).toEqual(HOSTS);
    expect(check("meta l4proto vrrp")).toEqual([]);
  });
});

describe("VRRP peers", () => {
  const multicast = { network: "10.0.0.", isUnicast: false } as const;

  it("need the group open for multicast, and their own addresses for unicast", () => {
    const check = (peers: Peers) =>
      blockedHosts({ "pointsman.yaml": fleetOf(), ...hostFiles(peers, ufw("-d 224.0.0.18")) });
    expect(check(multicast)).toEqual([]);
    expect(check({ ...multicast, isUnicast: true })).toEqual(HOSTS);
  });

  it("are found in the scan of a host", () => {
    const scanned = (host: string, peer: string) => {
      const found = [
        { kind: "keepalived" as const, key: "unicast_peer", addresses: [peer] },
        { kind: "keepalived" as const, key: "virtual_ipaddress", addresses: ["10.0.0.50/32"] },
      ];
      return findScannedInstances(
        { found: [{ place: "keepalived.conf", lines: found }], unread: [] },
        hostId(host),
      );
    };
    const snapshot = withRules(twoNodes(), { n2: ["-A INPUT -p icmp -j ACCEPT", "-P INPUT DROP"] });
    const vrrp = [...scanned("n1", "10.0.0.2"), ...scanned("n2", "10.0.0.1")];
    expect(lines(runRule(vrrpBlocked, { snapshot, vrrp }))).toEqual([
      "error n2: The firewall on `n2` drops the VRRP advertisements of `n1` to `n2`, so more than one host takes the virtual address.",
    ]);
  });

  it.each(["authentication { auth_type AH }", "use_vmac", "interface $LAN"])(
    "are not checked with `%s`",
    (line) => {
      const parse = (more: string) =>
        parseVrrpInstances(
          `vrrp_instance x {\n${more}\nvirtual_ipaddress { 10.0.0.50 }\n}`,
          hostId("a"),
          "a.conf",
        );
      expect(parse("").instances).toHaveLength(1);
      expect(parse(line)).toMatchObject({ instances: [], issues: [{ code: "not-read/vrrp" }] });
    },
  );

  it("are found in NixOS modules, where `openFirewall` lets them through", () => {
    const check = (opens: boolean) => {
      const modules = HOSTS.map((host, index) => [
        `${host}.nix`,
        `{ networking.useDHCP = false; networking.firewall.enable = true;
          networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.${index + 1}"; prefixLength = 24; } ];
          services.keepalived = { enable = true; openFirewall = ${opens};
            vrrpInstances.api = { interface = "e0"; virtualIps = [ { addr = "10.0.0.50/24"; } ]; }; }; }`,
      ]);
      const fleet = fleetOf().replace(
        /os: debian, configuration: \[\{ networkd: (\w)\S+/g,
        "os: nixos, configuration: [{ nixos: $1.nix",
      );
      return blockedHosts({ "pointsman.yaml": fleet, ...Object.fromEntries(modules) });
    };
    expect(check(false)).toEqual(HOSTS);
    expect(check(true)).toEqual([]);
  });

  it("make `plan` refuse a firewall that blocks them, and are stored for the gates if it does not", () => {
    const plan = (rule: string) =>
      planFiles(
        {
          "pointsman.yaml": fleetOf(),
          ...hostFiles(multicast, {}, "before/"),
          ...hostFiles(multicast, ufw(rule), "after/"),
        },
        "auto",
        true,
      );
    expect(plan("-p udp").outcome).toMatchObject({
      kind: "refused",
      findings: [{ rule: "vrrp-blocked" }, {}],
    });
    expect(plan("-p 112").file?.guarded?.vrrp).toMatchObject([{ host: "a", link: "e0" }, { host: "b" }]);
  });

  it("include the servers on which a change file brings up keepalived", () => {
    const files = Object.entries(hostFiles(multicast, ufw("-p tcp"))).filter(
      ([path]) => !path.includes("keepalived"),
    );
    const planned = planChangeFile({
      ...Object.fromEntries(files),
      "pointsman.yaml": `${fleetOf(", { k3s: HOST/k3s.yaml }")}clusters: { home: { servers: [a, b] } }\n`,
      "a/k3s.yaml": "cluster-init: true\n",
      "b/k3s.yaml": "server: https://10.0.0.1:6443\n",
      "change.yaml": "version: 1\nchanges: [{ cluster: home, vip: 10.0.0.50 }]\n",
    });
    expect(planned).toMatchObject({ outcome: { kind: "refused", findings: [{ rule: "vrrp-blocked" }, {}] } });
  });
});
