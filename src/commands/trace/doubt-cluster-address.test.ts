import { describe, expect, it } from "vitest";
import { controlPlane, onServers } from "../../../test/builders/control-plane.js";
import { evaluate } from "../../../test/rule-files/fleets.js";

describe("Without a snapshot", () => {
  it.each([
    ["vxlan", "s1 10.42.1.1", "delivered"],
    ["vxlan", "s1 10.42.200.1", "lost"],
    ["wireguard-native", "s1 10.42.1.1", "unknown"],
    ["none", "s1 10.42.1.1", "unknown"],
    ["vxlan", "s1 10.43.0.10", "unknown"],
    ["none", "gw 10.43.0.10", "lost"],
    ["none", "s1 10.44.0.1", "lost"],
    ["none", "s1 10.0.0.5", "unknown"],
    ["none", "s1 10.0.0.6", "lost"],
  ])("and with the flannel backend %s, `%s` is %s", (backend, flow, verdict) => {
    const files = controlPlane({
      settings: onServers(`flannel-backend: ${backend}\n`),
      ofCluster: "vip: 10.0.0.5",
    });
    expect(evaluate(files, { [flow]: "" })).toEqual({ [flow]: verdict });
  });

  it("a missing neighbour is lost, even if the pod network covers the LAN", () => {
    const files = controlPlane({ settings: onServers("flannel-backend: none\ncluster-cidr: 10.0.0.0/11\n") });
    expect(evaluate(files, { "s1 10.0.0.6": "" })).toEqual({ "s1 10.0.0.6": "lost" });
  });
});
