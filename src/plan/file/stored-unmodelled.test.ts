import { expect, it } from "vitest";
import { reprovePlan } from "#plan/safety/index.js";
import { storedPlan } from "../../../test/builders/control-plane.js";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";

const netplan = (address: string, more = ""): string =>
  `network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [${address}]\n${more}`;

const TUNNEL = `  tunnels:
    wg0:
      mode: wireguard
      key: /etc/wireguard/wg0.key
      addresses: [10.99.0.1/24]
`;

it("A saved plan is proved again if what is unknown on a host concerns only other packets", () => {
  const read = storedPlan(
    planChangeFile({
      "pointsman.yaml": `version: 1
name: shop
hosts:
  web: { configuration: [{ netplan: web }] }
  db: { configuration: [{ netplan: db }] }
segments: { lan: { ports: [{ host: web, link: e0 }, { host: db, link: e0 }] } }
`,
      "web/lan.yaml": netplan("10.0.0.11/24", TUNNEL),
      "db/lan.yaml": netplan("10.0.0.12/24"),
      "change.yaml": "version: 1\nchanges: [{ hosts: db, addresses: { add: [10.0.0.22/24] } }]\n",
    }),
  );
  expect(JSON.stringify(read.plan)).toContain('"concerns"');
  expect(reprovePlan(read).kind).toBe("proved");
});
