import { describe, expect, it } from "vitest";
import { afterSteps, type HostFiles, showSteps, step } from "../../../test/contract/link-steps.js";

function host(...texts: readonly string[]): HostFiles {
  const files = Object.fromEntries(texts.map((text, index) => [`netplan/${index}.yaml`, text]));
  return { format: "netplan", path: "netplan", files };
}

const CLOUD = `# From the datasource.
network:
    ethernets:
        id0:
            accept-ra: false
            # the node
            addresses:
            - 10.0.0.2/24  # static
            - 2001:db8::2/64
            match:
                macaddress: 54:e1:ad:a5:1d:0f
            nameservers:
                addresses:
                - 10.0.0.53
            routes:
            -   to: default
                via: 10.0.0.1
            set-name: eth0
    version: 2
`;

const TO_VLAN = [step.vlan("eth0.20", "eth0", 20), step.move("eth0", "eth0.20")];
const TO_BOND = [
  ...[step.bond("bond0", { "bond.primary": "eth1" }), step.nic("eth1"), step.move("eth0", "bond0")],
  ...[step.join("eth0", "bond0"), step.join("eth1", "bond0")],
];

describe("writeNetplanLinks", () => {
  it("moves the IP settings with their comments, and names a NIC by its ID", () => {
    expect(showSteps(host(CLOUD), ...TO_VLAN)).toMatchInlineSnapshot(`
      "== netplan/0.yaml
      # From the datasource.
      network:
          ethernets:
              id0:
                  accept-ra: false
                  match:
                      macaddress: 54:e1:ad:a5:1d:0f
                  set-name: eth0
          version: 2
          vlans:
              eth0.20:
                  id: 20
                  link: id0
                  accept-ra: false
                  # the node
                  addresses:
                  - 10.0.0.2/24  # static
                  - 2001:db8::2/64
                  nameservers:
                      addresses:
                      - 10.0.0.53
                  routes:
                  -   to: default
                      via: 10.0.0.1
      "
    `);
  });

  it("keeps flow style", () => {
    const text =
      "network: {ethernets: {eth0: {dhcp4: yes, dhcp6: yes, optional: true, addresses: ['fd00::2/64']}}}";
    expect(showSteps(host(text), ...TO_BOND)).toMatchInlineSnapshot(`
      "== netplan/0.yaml
      network: {ethernets: {eth0: {optional: true}, eth1: {dhcp4: false}}, bonds: {bond0: {interfaces: [eth0, eth1], parameters: {mode: active-backup, mii-monitor-interval: 100, primary: eth1}, dhcp4: yes, dhcp6: yes, addresses: ["fd00::2/64"]}}}"
    `);
  });

  it("merges the settings of several files", () => {
    const part = (lines: string): string => `network:\n  ethernets:\n    eth0:\n${lines}`;
    const files = host(
      part("      dhcp4: true\n      addresses: [10.0.0.2/24]\n      nameservers: {search: [lan]}\n"),
      part("      addresses: [10.1.0.2/24]\n      nameservers:\n        addresses: [10.0.0.53]\n"),
    );
    expect(showSteps(files, ...TO_BOND)).toMatchInlineSnapshot(`
      "== netplan/0.yaml
      network:
        ethernets:
          eth0:
            dhcp4: false
          eth1:
            dhcp4: false
        bonds:
          bond0:
            interfaces: [eth0, eth1]
            parameters:
              mode: active-backup
              mii-monitor-interval: 100
              primary: eth1
            dhcp4: true
            addresses: [10.0.0.2/24, 10.1.0.2/24]
            nameservers: {search: [lan], addresses: [10.0.0.53]}
      == netplan/1.yaml
      network:
        version: 2
      "
    `);
  });

  it("removes a bridge with its section and the options of its port", () => {
    const text = `network:
  ethernets:
    eth0: {}  # uplink
  bridges:
    # for guests
    br0:
      interfaces:
        - eth0
      addresses: [10.0.0.2/24]
      parameters:
        path-cost: {eth0: 5}
`;
    expect(
      showSteps(host(text), step.leave("eth0", "br0"), step.move("br0", "eth0"), step.remove("br0")),
    ).toMatchInlineSnapshot(`
      "== netplan/0.yaml
      network:
        ethernets:
          eth0:  # uplink
            addresses: [10.0.0.2/24]
      "
    `);
  });

  it("leaves STP off when a bridge gets its first parameter", () => {
    const files = host("network:\n  bridges:\n    br0: {dhcp4: true}\n");
    expect(showSteps(files, step.options("br0", { "bridge.forward_delay": "400" }))).toContain(
      "parameters: {stp: false, forward-delay: 4}",
    );
  });

  it.each([
    [
      "a VLAN-aware bridge",
      CLOUD,
      [step.bridge("br0"), step.vlans("br0", [], [20])],
      "no setting for VLAN-aware",
    ],
    [
      "a pattern for two NICs",
      "network: {ethernets: {all: {match: {name: e*}}}}",
      TO_VLAN,
      "also matches `eth1`",
    ],
    ["to move an anchor", CLOUD.replace("nameservers:", "nameservers: &dns"), TO_VLAN, "YAML anchor"],
  ])("refuses %s", (_, text, steps, cause) => {
    expect(() => afterSteps(host(text), ...steps)).toThrow(cause);
  });
});
