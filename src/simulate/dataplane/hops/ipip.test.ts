import { expect, it } from "vitest";
import { ask, withRules } from "../../../../test/builders/firewall-builder.js";

const node = (own: number, isUp = true) => ({
  links: {
    e0: { on: "s", addresses: [`10.0.0.${own}/24`] },
    tunl0: {
      type: { kind: "other", name: "ipip" } as const,
      mac: null,
      isUp,
      addresses: [`10.244.${own}.0/32`],
    },
    cali1: {},
  },
  routes: [`10.244.${own}.5/32 dev cali1`, `10.244.${3 - own}.0/26 via 10.0.0.${3 - own} dev tunl0 onlink`],
  sysctls: { ip_forward: 1 },
});

// The reference kernel has no IPIP; the links and routes are Calico's.
it.each([
  ["arrives", "10.244.2.5", { isUp: true, b: [] }, "delivered"],
  ["is lost for an address without a pod's route", "10.244.2.6", { isUp: true, b: [] }, "lost"],
  ["is lost where the other end is down", "10.244.2.5", { isUp: false, b: [] }, "lost"],
  [
    "is lost where a rule drops protocol 4",
    "10.244.2.5",
    { isUp: true, b: ["-A INPUT -p ipencap -j DROP"] },
    "lost",
  ],
])("A pod's packet in IP in IP %s", (_, to, { isUp, b }, verdict) => {
  expect(
    ask(withRules({ a: node(1), b: node(2, isUp) }, { b }), `10.244.1.5@a ${to} tcp 80`).verdicts,
  ).toEqual([verdict]);
});
