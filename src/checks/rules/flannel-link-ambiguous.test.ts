import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { flannelLinkAmbiguous } from "./flannel-link-ambiguous.js";

const TWO = {
  a: { links: { eth0: { addresses: ["10.10.0.2/16"] }, eth1: { addresses: ["10.20.0.2/16"] } } },
};
const SAME = { a: { links: { eth0: { addresses: ["10.10.0.2/16", "10.20.0.2/16"] }, eth1: {} } } };

function run(snapshot: typeof TWO | typeof SAME, given: Parameters<typeof k3s>[0] = {}) {
  return runRule(flannelLinkAmbiguous, { snapshot, configurations: configure({ a: { k3s: k3s(given) } }) });
}

describe("flannel-link-ambiguous", () => {
  it("warns of several links with addresses if none is specified", () => {
    expect(lines(run(TWO))).toEqual([
      "warning a: `a` has addresses on `eth0` and `eth1`, but `--flannel-iface` is not set.",
    ]);
  });

  it("accepts a single link, a specified link, a specified address, and a node without flannel", () => {
    expect(run(SAME)).toEqual([]);
    expect(run(TWO, { flannelLink: linkName("eth1") })).toEqual([]);
    expect(run(TWO, { nodeIp: ip("10.20.0.2") })).toEqual([]);
    expect(run(TWO, { flannelBackend: "none" })).toEqual([]);
  });

  it("is an error if the named link has two addresses and none is named: k3s does not start", () => {
    expect(lines(run(SAME, { flannelLink: linkName("eth0") }))).toEqual([
      "error a: k3s cannot start on `a`: `--flannel-iface` is `eth0`, which has 2 addresses (`10.10.0.2`, `10.20.0.2`), and `--node-ip` is not set.",
    ]);
    expect(run(SAME, { flannelLink: linkName("eth0"), nodeIp: ip("10.10.0.2") })).toEqual([]);
  });

  it("does not look in files for a link that a VPN creates", () => {
    expect(run(TWO, { flannelLink: linkName("tailscale0") })).toEqual([]);
    expect(run(TWO, { flannelLink: linkName("wg0") })).toEqual([]);
  });

  it("is an error if the named link is not there", () => {
    expect(lines(run(TWO, { flannelLink: linkName("enp1s0") }))).toEqual([
      "error a: `--flannel-iface` on `a` is `enp1s0`, but that interface does not exist.",
    ]);
  });
});
