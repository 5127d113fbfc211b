import { describe, expect, it } from "vitest";
import { type HostConfiguration, linkName } from "#model/index.js";
import { at } from "../../../test/builders/fleet-builder.js";
import { ipv6Steps } from "../../../test/builders/ipv6-builder.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { statedAddressMissing } from "./stated-address-missing.js";

const [link, source] = [linkName("eth0"), at("s1.yaml", 1)];

/** The findings for a server with 10.0.0.11, 2001:db8:b::11 and one setting. */
function stating(key: string, value: string, more: Partial<HostConfiguration> = {}): readonly string[] {
  const settings = { [key === "node-ip" ? "dualStack" : "otherSettings"]: [{ key, value, source }] };
  const steps = ipv6Steps("addr add 2001:db8:b::11/64 dev eth0");
  return lines(
    runRule(statedAddressMissing, {
      snapshot: { s1: { links: { eth0: { on: "lan", addresses: ["10.0.0.11/24"] } } } },
      configurations: configure({ s1: { k3s: k3s(settings), steps, ...more } }),
    }),
  );
}

describe("stated-address-missing", () => {
  it("finds an address that k3s needs on the host", () => {
    expect(stating("node-ip", "10.0.0.11,2001:db8:a::11")).toEqual([
      "error s1: `--node-ip` on `s1` uses `2001:db8:a::11`, but the host does not have that address.",
    ]);
    expect(stating("bind-address", "10.0.0.12")).toEqual([expect.stringMatching(/^error /)]);
  });

  it("only warns of one that a router may have", () => {
    expect(stating("node-external-ip", "2001:db8:a::11")).toEqual([expect.stringMatching(/^warning /)]);
  });

  it.each<[string, string, Partial<HostConfiguration>]>([
    ["node-ip", "10.0.0.11,2001:DB8:b:0::11", {}],
    ["node-ip", "2001:db8:a::11", { dynamicLinks: [{ link, protocol: "slaac", source }] }],
    ["node-ip", "2001:db8:a::11", { steps: [] }],
    ["bind-address", "0.0.0.0", {}],
    ["node-external-ip", "192.0.2.1", {}],
  ])("says nothing of `%s: %s` with %j", (key, value, more) => {
    expect(stating(key, value, more)).toEqual([]);
  });
});
