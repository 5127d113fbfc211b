import { describe, expect, it } from "vitest";
import { chooseConfiguration } from "./choose-configuration.js";
import { parseSurvey } from "./survey/parse-survey.js";

function choose(survey: string): { readonly files: readonly string[]; readonly notes: readonly string[] } {
  const parsed = parseSurvey(`${survey}end\n`);
  if (parsed === null) throw new Error("no survey");
  const { files, notes } = chooseConfiguration(parsed);
  return { files: files.map(({ dialect, at }) => `${dialect} ${at}`), notes };
}

const NETPLAN = "file /etc/netplan/50.yaml\n a\n\n";
const INTERFACES = "file /etc/network/interfaces\n iface eth0 inet dhcp\n\n";
const LOOPBACK = "file /etc/network/interfaces\n auto lo\n iface lo inet loopback\n\n";
const KEYFILES = "/etc/NetworkManager/system-connections";
const NETWORKD = "file /etc/systemd/network/10.network\n a\n\n";

describe("The files that configure a host", () => {
  it.each([
    [
      "Ubuntu",
      `os ubuntu\nnetworkd eth0 /run/systemd/network/10-netplan-eth0.network\n${NETPLAN}${LOOPBACK}`,
      ["netplan /etc/netplan"],
    ],
    [
      "RKE2 after k3s",
      `ifupdown eth0\nactive rke2-agent\n${INTERFACES}file /etc/rancher/k3s/config.yaml\n a\n\nfile /etc/rancher/rke2/config.yaml\n a\n\n`,
      ["ifupdown /etc/network/interfaces", "k3s /etc/rancher/rke2/config.yaml"],
    ],
    [
      "an agent that was a server, with drop-ins alone",
      `ifupdown eth0\nactive k3s-agent\n${INTERFACES}${["systemd/system/k3s.service", "systemd/system/k3s-agent.service", "rancher/k3s/config.yaml.d/a.yml"].map((path) => `file /etc/${path}\n a\n\n`).join("")}`,
      [
        "ifupdown /etc/network/interfaces",
        "k3s /etc/systemd/system/k3s-agent.service",
        "k3s /etc/rancher/k3s/config.yaml.d",
      ],
    ],
    [
      "Fedora",
      `os fedora\nnetworkmanager eth0 ${KEYFILES}/Wired 1\nfile ${KEYFILES}/Wired 1\n a\n\n`,
      [`networkmanager ${KEYFILES}`],
    ],
    [
      "Ubuntu's desktop",
      `os ubuntu\nnetworkmanager eth0 /run/NetworkManager/system-connections/netplan-eth0.nmconnection\n${NETPLAN}`,
      ["netplan /etc/netplan"],
    ],
    ["Debian", `os debian\nifupdown eth0\n${INTERFACES}`, ["ifupdown /etc/network/interfaces"]],
    ["Proxmox VE", `os debian\nproxmox\nifupdown2\n${INTERFACES}`, ["ifupdown /etc/network/interfaces"]],
    [
      "systemd-networkd",
      `os debian\nnetworkd eth0 /etc/systemd/network/10.network\n${NETWORKD}${LOOPBACK}`,
      ["networkd /etc/systemd/network"],
    ],
    [
      "two tools, each with a link",
      `ifupdown eth1\nnetworkd eth0 /etc/systemd/network/10.network\n${NETWORKD}${INTERFACES}`,
      ["networkd /etc/systemd/network", "ifupdown /etc/network/interfaces"],
    ],
    [
      "OpenWrt",
      "os openwrt\nfile /etc/config/network\n\nfile /etc/config/dhcp\n\nfile /etc/config/firewall\n\nfile /etc/config/wireless\n\n",
      ["uci /etc/config/network", "uci /etc/config/dhcp", "uci /etc/config/firewall"],
    ],
    [
      "Proxmox VE",
      `ifupdown2\n${INTERFACES}file /etc/pve/firewall/cluster.fw\n\nfile /etc/pve/local/host.fw\n\n`,
      [
        "ifupdown /etc/network/interfaces",
        "proxmox /etc/pve/firewall/cluster.fw",
        "proxmox /etc/pve/local/host.fw",
      ],
    ],
    [
      "NixOS",
      "os nixos\nfile /etc/nixos/configuration.nix\n {}\n\nfile /etc/systemd/system/k3s.service\n\n",
      ["nixos /etc/nixos/configuration.nix"],
    ],
  ])("are identified by the daemon that uses them: %s", (_, survey, files) => {
    expect(choose(survey)).toEqual({ files, notes: [] });
  });

  it("include the k3s files, with the unit first", () => {
    const k3s =
      "file /etc/rancher/k3s/config.yaml\n\nfile /etc/systemd/system/k3s.service\n\nfile /etc/systemd/system/k3s.service.env\n\n";
    expect(choose(`ifupdown eth0\n${INTERFACES}${k3s}`).files).toEqual([
      "ifupdown /etc/network/interfaces",
      "k3s /etc/systemd/system/k3s.service",
      "k3s /etc/rancher/k3s/config.yaml",
    ]);
  });

  it.each([
    [
      "are a guess where no service says so",
      NETPLAN,
      ["netplan /etc/netplan"],
      /^Guessed from \/etc\/netplan/,
    ],
    [
      "leave out what configures nothing now",
      `ifupdown eth0\n${INTERFACES}${NETPLAN}`,
      ["ifupdown /etc/network/interfaces"],
      /not used.*\/etc\/netplan/,
    ],
    [
      "are not the ifcfg files of NetworkManager, which are named",
      "networkmanager eth0 /etc/sysconfig/network-scripts/ifcfg-eth0\n",
      [],
      /^NetworkManager configures eth0 from \S+ifcfg-eth0, .*`nmcli connection migrate`/,
    ],
    [
      "are named where they could not be read",
      "unreadable /etc/netplan/50.yaml\n",
      [],
      /^Not read .*: \/etc\/netplan\/50\.yaml\. .* as root/,
    ],
    [
      "are not listed in part",
      "file /etc/netplan/10.yaml\n network: {}\nunreadable /etc/netplan/50.yaml\n",
      [],
      /^Not read .*: \/etc\/netplan\/50\.yaml\./,
    ],
    [
      "are not taken from another tool if those in use could not be read",
      "networkmanager eth0 /etc/NetworkManager/system-connections/lan\nunreadable /etc/NetworkManager/system-connections\nfile /etc/netplan/10.yaml\n network: {}\n",
      [],
      /^Also present, but not used/,
    ],
    [
      "do not include a unit of k3s whose settings could not be read",
      "file /etc/systemd/system/k3s.service\n [Service]\nunreadable /etc/rancher/k3s/config.yaml\n",
      [],
      /^Not read .*config\.yaml/,
    ],
    [
      "lie elsewhere on a NixOS that is built from afar",
      "os nixos\n",
      [],
      /^Its NixOS modules are neither in/,
    ],
  ])("%s", (_, survey, files, note) => {
    const chosen = choose(survey);
    expect(chosen.files).toEqual(files);
    expect(chosen.notes[0]).toMatch(note);
  });
});

describe("The files of a running dnsmasq", () => {
  const [main, more] = ["file /etc/dnsmasq.conf\n", "file /etc/dnsmasq.d/lan.conf\n"];
  const range = " dhcp-range=10.0.0.100,10.0.0.150\n\n";

  it.each([
    [
      "only the main file",
      `${main}${range}file /etc/dnsmasq.d/README\n # text\n\n`,
      ["dnsmasq /etc/dnsmasq.conf"],
    ],
    ["only the directory", `${main} #port=5353\n\n${more}${range}`, ["dnsmasq /etc/dnsmasq.d"]],
    ["an include", `${main} conf-dir=/etc/dnsmasq.d\n\n${more}${range}`, ["dnsmasq /etc/dnsmasq.conf"]],
    ["both", `${main} domain=lan\n\n${more}${range}`, ["dnsmasq /etc"]],
    ["a range of DHCPv6, which is not modelled", `${main} dhcp-range=fd00::10,fd00::20\n${range}`, []],
  ])("have at most one entry, with settings in %s", (_, survey, entries) => {
    expect(choose(survey).files).toEqual(entries);
  });
});
