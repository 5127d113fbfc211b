import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive } from "#workspace/index.js";
import { acceptingAll } from "../../test/builders/accept-all.js";
import { buildSnapshot } from "../../test/builders/fleet-builder.js";
import { withFiles } from "../../test/builders/plan-files.js";
import { planOpened } from "../commands/plan/plan.js";
import { openNetwork } from "./open-network.js";

const FLEET = `version: 1
name: home
hosts: { n: { role: other, os: ubuntu, configuration: [{ netplan: n.yaml }] } }
segments: { lan: { ports: [{ host: n, link: e0 }] } }
`;
const LEASED = "default via 10.0.0.1 dev e0 proto dhcp src 10.0.0.12 metric 100";
const GATEWAY = "routes: [{to: default, via: 10.0.0.1}]";

/** The commands that take `n` from one configuration of its link to another, or why there are none. */
function change(was: string, is: string, addresses: readonly string[], routes: readonly string[]): string {
  const netplan = (rest: string): string => `network: {version: 2, ethernets: {e0: {${rest}}}}\n`;
  const live = buildSnapshot({ n: { links: { e0: { on: "lan", addresses } }, routes } });
  const state = [...renderSnapshot(live)].map(([path, text]) => [`state/${path}`, text]);
  const files = { "pointsman.yaml": FLEET, "was/n.yaml": netplan(was), "is/n.yaml": netplan(is) };
  return withFiles({ ...files, ...Object.fromEntries(state) }, (folder) => {
    const [before, after] = ["was", "is"].map((tree) =>
      openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }),
    );
    if (!before?.ok || !after?.ok) throw new Error("the files do not open");
    const ends = changeLive(join(folder, "state"), changeBetween(before.value, after.value));
    if (!ends.ok) return ends.error.message;
    const planned = acceptingAll((accepted) =>
      planOpened(ends.value, {
        names: { from: "was", to: "is" },
        strategy: "auto",
        version: "0",
        accepted,
      }),
    );
    if (!planned.ok) return planned.error.message;
    const { file, outcome } = planned.value;
    const steps = file?.phases.flatMap((phase) => phase.steps) ?? [];
    const commands = steps.flatMap(({ operations }) => operations.map(({ command }) => command));
    return commands.join("\n") || JSON.stringify(outcome);
  });
}

describe("A change of a leased link, from a snapshot", () => {
  it.each(["10.0.0.12/24", "10.0.0.12/23", "10.0.0.13/24"])(
    "does not prove the end of the lease for %s",
    (address) => {
      const said = change("dhcp4: true", `addresses: [${address}], ${GATEWAY}`, ["10.0.0.12/24"], [LEASED]);
      expect(JSON.parse(said)).toMatchObject({ kind: "guarded" });
    },
  );

  it("keeps the routes of the lease that the new files state with the same metric", () => {
    const routes = [LEASED, "10.9.0.0/16 via 10.0.0.2 dev e0 proto dhcp src 10.0.0.12 metric 100"];
    const stated = "{to: default, via: 10.0.0.1, metric: 100}, {to: 10.9.0.0/16, via: 10.0.0.2, metric: 100}";
    const is = `addresses: [10.0.0.12/24], routes: [${stated}]`;
    const said = change("dhcp4: true", is, ["10.0.0.12/24"], routes);
    expect(JSON.parse(said)).toMatchObject({ kind: "guarded" });
  });

  it("removes an address that is only in the old files", () => {
    expect(
      change(
        "dhcp4: true, addresses: [10.5.0.1/24]",
        "dhcp4: true",
        ["10.0.0.12/24", "10.5.0.1/24"],
        [LEASED],
      ),
    ).toBe("ip addr del 10.5.0.1/24 dev e0");
  });

  it("removes a route that is only in the old files, when the lease uses the same route protocol", () => {
    const routes = [
      "default via 10.0.0.1 dev e0 proto static",
      "10.9.0.0/16 via 10.0.0.2 dev e0 proto static",
    ];
    const was = "dhcp4: true, routes: [{to: 10.9.0.0/16, via: 10.0.0.2}]";
    expect(change(was, "dhcp4: true", ["10.0.0.12/24"], routes)).toMatch(
      /^ip route del unicast 10.9.0.0\/16 [^\n]*$/,
    );
  });
});
