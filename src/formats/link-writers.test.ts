import { describe, expect, it } from "vitest";
import { LINK_HOSTS, layersOf } from "../../test/contract/link-hosts.js";
import { afterSteps, type HostFiles, showSteps, step } from "../../test/contract/link-steps.js";

const { networkd, keyfiles, uci, scripted, units } = LINK_HOSTS;

const TO_VLAN = [step.vlan("eth0.20", "eth0", 20), step.move("eth0", "eth0.20")];

function withText(host: HostFiles, before: string | RegExp, after: string): HostFiles {
  const files = Object.entries(host.files).map(([path, text]) => [path, text.replace(before, after)]);
  return { ...host, files: Object.fromEntries(files) };
}

describe("the writers of VLANs, bonds and bridges", () => {
  it.each(Object.entries({ networkd, keyfiles, uci, scripted, units }))(
    "write a whole stack for %s",
    (_, host) => {
      const layers = layersOf({
        bond: { "bond.primary": "eth0" },
        hasBridge: true,
        vlan: 20,
        tagged: host === scripted ? [] : [21],
      });
      expect(showSteps(host, ...layers.flatMap(({ build }) => build))).toMatchSnapshot();
    },
  );

  it("leave a networkd pattern to the other NICs, and sort before it", () => {
    const files = { "network/05-all.network": "[Match]\nName=eth*\n\n[Network]\nDHCP=yes\nLLDP=yes\n" };
    expect(afterSteps({ ...networkd, files }, ...TO_VLAN).files).toMatchObject({
      ...files,
      "network/04-eth0.network": "[Match]\nName=eth0\n\n[Network]\nLLDP=yes\nVLAN=eth0.20\n",
      "network/04-eth0.20.network": "[Match]\nName=eth0.20\n\n[Network]\nDHCP=yes\n",
    });
  });

  it("keep NetworkManager's metrics of all interfaces, and the firewall zone", () => {
    const profile = (link: string): string =>
      `[connection]\ntype=ethernet\ninterface-name=${link}\nzone=work\n`;
    const given = { "profiles/a": profile("eth0"), "profiles/b": profile("eth1") };
    const { files } = afterSteps({ ...keyfiles, files: given }, ...TO_VLAN);
    expect(files["profiles/eth0.20.nmconnection"]).toMatch(/zone=work.*method=auto\nroute-metric=100/s);
    expect(files["profiles/b"]).toContain("route-metric=101");
  });

  it("move the lease that NixOS asks for by default", () => {
    const files = { "a.nix": '{\n  networking.hostName = "a";\n  system.stateVersion = "24.05";\n}\n' };
    expect(showSteps({ ...scripted, files }, ...TO_VLAN)).toMatch(/"eth0.20" = \{\s+useDHCP = true/);
  });

  it("edit UCI ports that share one option", () => {
    const device = "config device\n\toption name br0\n\toption type bridge\n\toption ports 'eth0 eth2'\n";
    const host = withText(withText(uci, "eth0", "br0"), /^/, device);
    const steps = [step.leave("eth2", "br0"), step.nic("eth1"), step.join("eth1", "br0")];
    expect(showSteps(host, ...steps)).toContain("option ports 'eth0 eth1'");
  });

  const aware = (tagged: readonly number[]) => [
    ...[step.bridge("br0"), step.move("eth0", "br0"), step.join("eth0", "br0")],
    step.vlans("br0", ["eth0"], tagged),
  ];

  it.each([
    ["a single file", { ...networkd, path: "network/10-lan.network" }, TO_VLAN],
    ["also matches `eth1`", withText(keyfiles, "interface-name=eth0", "multi-connect=3"), TO_VLAN],
    ["also matches `eth1`", withText(units, '"eth0"', '"eth*"'), TO_VLAN],
    ["are computed", withText(withText(scripted, /.*ipv6.*/, ""), ".eth0", `.\${"eth" + "0"}`), TO_VLAN],
    ["cannot set VLAN filtering", scripted, aware([20])],
    ["move to `br0.1`", uci, aware([20])],
    ["100 VLANs", uci, aware(Array.from({ length: 100 }, (_, index) => index + 2))],
    [
      "before OpenWrt 21.02",
      withText(uci, "device", "type bridge\noption ifname"),
      [step.leave("eth0", "br-lan")],
    ],
  ])("refuse with the words: %s", (cause, host, steps) => {
    expect(() => afterSteps(host, ...steps)).toThrow(cause);
  });
});
