import { expect, it } from "vitest";
import { A_TO_B, present, vary } from "../../../../test/builders/routed-variants.js";
import { openBounds } from "./bounds.js";
import { narrowWorld } from "./narrow-world.js";

it.each([
  ["r: - | route blackhole 10.9.0.0/16 | route blackhole B | route prohibit B", false, "r 0,2"],
  ["r: - | - | mtu e2 1400", false, "r 0,2"],
  ["x: - | route blackhole B", false, "x 0"],
  ["s: route blackhole B; r: - | - | conf.e2.rp_filter 1", false, "r 0,2"],
  ["a: route B via 10.0.1.3; b: - | -", false, "b 0"],
  ["s: - | - | conf.e2.arp_ignore 8; b: - | -", false, "b 0"],
  ["r: conf.e1.arp_ignore 8; b: - | - | conf.e3.arp_ignore 8; x: - | -", false, ""],
  ["a: route B via 10.0.1.3; s: conf.e2.arp_ignore 8; b: - | -", false, ""],
  ["a: route B via 10.0.1.3; x: - | route blackhole B; b: - | -", true, ""],
])(
  "In `%s` (with a history: %s), only these hosts are narrowed, to these stages: %s",
  (text, remembers, expected) => {
    const view = vary(text, { remembers });
    const { trail } = present(openBounds(view, view.segments)?.of(A_TO_B));
    const kept = narrowWorld(view.world, trail).hosts.flatMap((host, at) => {
      const whole = present(view.world.hosts[at]);
      return host === whole ? [] : `${host.id} ${host.stages.map((stage) => whole.stages.indexOf(stage))}`;
    });
    expect(kept.join("; ")).toBe(expected);
  },
);
