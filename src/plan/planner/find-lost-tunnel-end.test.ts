import { expect, it } from "vitest";
import { linkName, type Snapshot } from "#model/index.js";
import { buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { findPlan } from "./find-plan.js";

/** A host with these host numbers, and a tunnel from `local` that carries only the other family. */
function site(local: string, four: number, six: number, isRead: boolean): Snapshot {
  const carriesIpv4 = local.includes(":");
  const type = {
    kind: "vxlan",
    id: 5,
    local: ip(local),
    lower: linkName("e0"),
    port: 4789,
    isLearning: false,
  } as const;
  const links = {
    e0: { on: "lan", addresses: [`10.0.0.${four}/24`] },
    vx: {
      type: isRead ? type : ({ kind: "other", name: "vxlan" } as const),
      addresses: carriesIpv4 ? ["10.5.0.1/24"] : [],
    },
  };
  return withIpv6(buildSnapshot({ a: { links } }), {
    a: [`addr fd00::${six}/64 dev e0`, ...(carriesIpv4 ? [] : ["addr fd05::1/64 dev vx"])],
  });
}

it.each([
  ["10.0.0.1", 9, 1, true, true],
  ["10.0.0.1", 9, 1, true, false],
  ["10.0.0.1", 1, 9, false, true],
  ["fd00::1", 1, 9, true, true],
])(
  "A tunnel from %s stops a move to .%d and ::%d: %s (ends read: %s)",
  (...[local, four, six, stops, isRead]) => {
    const [before, after] = [site(local, 1, 1, isRead), site(local, four, six, isRead)];
    expect(findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] })).toMatchObject(
      stops ? { kind: "unknown", why: expect.stringContaining(`removes \`${local}\``) } : { kind: "proved" },
    );
  },
);
