import { describe, expect, it } from "vitest";
import { ask, twoNodes, withRules } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, type LinkSketch } from "../../../../test/builders/fleet-builder.js";

function behind(bridge: string, port: LinkSketch | null, address = "172.17.0.5"): string {
  const links = {
    [bridge]: { type: { kind: "bridge", isVlanAware: false } as const, addresses: ["172.17.0.1/24"] },
    ...(port === null ? {} : { veth0: { master: bridge, ...port } }),
  };
  return ask(buildSnapshot({ a: { links } }), `a ${address}`).verdict;
}

describe("An address that no host has", () => {
  it.each(["cni0", "cbr0", "kube-bridge", "docker0", "br-0123456789ab", "podman1", "virbr0", "lxdbr0"])(
    "counts as a running pod or container behind `%s`",
    (bridge) => {
      expect(behind(bridge, {})).toBe("delivered");
    },
  );

  it.each(["br0", "vmbr0", "br-lan"])("is unowned behind `%s`", (bridge) => {
    expect(behind(bridge, {})).toBe("lost");
  });

  it("is unowned if the only port is down or leads to the fleet", () => {
    expect([behind("cni0", { isUp: false }), behind("cni0", { on: "lan" })]).toEqual(["lost", "lost"]);
  });

  it("is a pod's, but not a container's, behind a portless bridge derived from files", () => {
    expect([behind("cni0", null), behind("docker0", null)]).toEqual(["delivered", "lost"]);
  });
});

describe("Two pods on one bridge", () => {
  it.each([
    ["-d 10.42.1.6", "lost"],
    ["-s 10.42.1.6", "lost-reply"],
    ["-d 10.42.1.7", "delivered"],
  ])("whose node drops what it forwards with %s: %s", (match, verdict) => {
    const snapshot = withRules(twoNodes(), { n1: [`-A FORWARD ${match} -j DROP`] });
    expect(ask(snapshot, "10.42.1.5@n1 10.42.1.6").verdicts).toEqual([verdict]);
  });
});
