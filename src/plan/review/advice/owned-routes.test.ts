import { describe, expect, it } from "vitest";
import { planFiles } from "../../../../test/builders/plan-files.js";

const FLEET = `version: 1
name: home
hosts:
  n1: { os: debian, configuration: [{ ifupdown: n1 }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }] }
clusters:
  home: { servers: [n1] }
`;
const PLAIN = "auto eth0\niface eth0 inet static\n  address 10.0.0.5/24\n  gateway 10.0.0.1\n";
const withRoute = (words: string): string =>
  `${PLAIN}  post-up ip route add 10.9.0.0/24 via 10.0.0.1 ${words}\n`;

function planOf(before: string, after: string) {
  return planFiles({ "pointsman.yaml": FLEET, "before/n1": before, "after/n1": after }, "live").outcome;
}

describe("A route in the files of a node", () => {
  it.each([
    ["comes", PLAIN, withRoute("proto bgp")],
    ["goes", withRoute("proto bgp"), PLAIN],
  ])("is refused by name if it %s and looks like a routing daemon's", (_, before, after) => {
    expect(planOf(before, after)).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("10.9.0.0/24 via 10.0.0.1"),
    });
  });

  it("gets a command in the table of a VPN that the node does not run", () => {
    expect(planOf(PLAIN, withRoute("table 52"))).toMatchObject({
      kind: "proved",
      change: { changes: [{ operations: [{ kind: "route-add" }] }] },
    });
  });
});
