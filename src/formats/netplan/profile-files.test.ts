import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { PROFILE_FILE, WIRED_PROFILE, withNicAsId } from "../../../test/builders/netplan-profiles.js";
import { afterSteps, type HostFiles, step, treeOfHost } from "../../../test/contract/link-steps.js";
import { readNetplan } from "./index.js";

const PROFILE = `netplan/${PROFILE_FILE}`;

function host(text = WIRED_PROFILE, others: HostFiles["files"] = {}): HostFiles {
  return { format: "netplan", path: "netplan", files: { [PROFILE]: text, ...others } };
}

/** The UUID and the content of the one file that a host has besides the profile's. */
function newProfileOf({ files }: HostFiles) {
  const [path = "", ...more] = Object.keys(files).filter((each) => each !== PROFILE);
  expect(more).toEqual([]);
  return { uuid: /90-NM-(.*)\.yaml/.exec(path)?.[1], network: parse(files[path] ?? "").network };
}

const TO_BRIDGE = [step.bridge("br0"), step.move("eth0", "br0"), step.join("eth0", "br0")];

describe("Beside NetworkManager's profiles", () => {
  it("another NIC gets the file that a save would replace, and keeps its name in `match`", () => {
    const after = afterSteps(host(), step.nic("eth1"));
    const { uuid, network } = newProfileOf(after);
    expect(after.files[PROFILE]).toBe(WIRED_PROFILE);
    expect(network.ethernets).toMatchObject({
      [`NM-${uuid}`]: { renderer: "NetworkManager", match: { name: "eth1" }, networkmanager: { uuid } },
    });
  });

  it("another NIC's profile outranks only one that a save would let fit any NIC", () => {
    const ranked = (text: string): boolean =>
      JSON.stringify(newProfileOf(afterSteps(host(text), step.nic("eth1")))).includes("priority");
    expect([WIRED_PROFILE.replace(/NM-.*:/, "eth0:"), WIRED_PROFILE].map(ranked)).toEqual([true, false]);
  });

  it("a NIC of networkd goes into the file of the others", () => {
    const { files } = afterSteps(
      host(WIRED_PROFILE, { "netplan/50.yaml": "network:\n  ethernets:\n    eth9: {}\n" }),
      step.nic("eth1"),
    );
    expect(Object.keys(files)).toHaveLength(2);
    expect(files["netplan/50.yaml"]).toContain("eth1:");
  });

  it.each([
    ["its name", WIRED_PROFILE, "eth0"],
    ["its UUID if the name is an ID", WIRED_PROFILE.replace(/NM-.*:/, "eth0:"), PROFILE_FILE.slice(6, -5)],
  ])("a VLAN refers to its parent by %s", (_, text, link) => {
    const { network } = newProfileOf(afterSteps(host(text), step.vlan("v", "eth0", 5)));
    expect(network["nm-devices"].v.networkmanager.passthrough).toMatchObject({ "vlan.parent": link });
  });

  it("a VLAN moves to another parent, and goes with its file", () => {
    const before = afterSteps(host(), step.nic("eth1"), step.vlan("v", "eth0", 5));
    const moved = afterSteps(before, step.parent("v", "eth0", "eth1"));
    expect(Object.values(moved.files).join()).toContain("vlan.parent: eth1");
    expect(Object.keys(afterSteps(moved, step.remove("v")).files)).toHaveLength(2);
  });

  it("a port names its bridge, which lists none", () => {
    const after = afterSteps(host(), ...TO_BRIDGE);
    expect(after.files[PROFILE]).toContain("connection.master: br0");
    expect(newProfileOf(after).network.bridges.br0).toMatchObject({
      interfaces: [],
      addresses: ["10.0.0.5/24"],
    });
  });

  it("a bridge goes with its file, and its port is free again", () => {
    const back = [step.leave("eth0", "br0"), step.move("br0", "eth0"), step.remove("br0")];
    const { files } = afterSteps(afterSteps(host(), ...TO_BRIDGE), ...back);
    expect(Object.keys(files)).toEqual([PROFILE]);
    expect(files[PROFILE]).not.toContain("br0");
  });

  it("a bond gets no primary port", () => {
    const bond = step.bond("bond0", { "bond.primary": "eth1" });
    expect(() => afterSteps(host(), bond)).toThrow("primary port");
  });

  it.each([
    [PROFILE, ["netplan/in-profile-file"]],
    ["netplan/50.yaml", []],
  ])("a second definition in %s gives %j", (path, codes) => {
    const files = { [path]: `${WIRED_PROFILE}    eth1: {renderer: networkd, dhcp4: true}\n` };
    const { issues } = readNetplan(treeOfHost({ ...host(), files }), "netplan");
    expect(issues.map(({ code }) => code)).toEqual(codes);
  });

  it("a profile that fits two NICs is not given a guess", () => {
    expect(() => afterSteps(host(withNicAsId(WIRED_PROFILE, "eth0")), step.nic("eth1"))).toThrow(
      "unknown-link-name",
    );
  });
});
