import { describe, expect, it } from "vitest";
import { planFiles } from "../../../test/builders/plan-files.js";

const host = (address: string, rest = ""): string =>
  `[Match]\nName=eth0\n[Network]\nAddress=${address}\nGateway=10.0.0.254\n${rest}`;

/** A host whose prefix becomes /16; a router has `far` on another link of its own. */
function widen(far: { readonly link?: string; readonly wired?: string }, rest = "") {
  const link = far.link ?? "iot";
  const legs =
    link === "lan" ? "lan: [10.0.0.254/24, 10.0.20.1/24]" : `lan: [10.0.0.254/24], ${link}: [10.0.20.1/24]`;
  const { caveats } = planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  n1: { role: node, configuration: [{ networkd: n1.network }] }
  gw: { role: router, device: { links: { ${legs}, wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }${far.wired ?? ""}] }
`,
    "before/n1.network": host("10.0.0.1/24"),
    "after/n1.network": host("10.0.0.1/16", rest),
  });
  return caveats.map(({ message }) => message);
}

describe("a prefix that becomes wider", () => {
  it("hides the network behind a router, and the suggested route keeps it reachable", () => {
    const [message = "", ...others] = widen({});
    expect(others).toEqual([]);
    expect(message).toBe(
      "Traffic from `n1` to `10.0.20.0/24` will be lost: `n1` will treat the addresses as on-link, but reaches them through a router now. To keep them, add a route to them via `10.0.0.254`.",
    );
    expect(widen({}, "[Route]\nDestination=10.0.20.0/24\nGateway=10.0.0.254\n")).toEqual([]);
  });

  it("hides nothing that is on the same wire", () => {
    expect(widen({ link: "lan" })).toEqual([]);
    expect(widen({ wired: ", { host: gw, link: iot }" })).toEqual([]);
  });
});
