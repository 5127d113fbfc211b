import { expect, it } from "vitest";
import { planFiles } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";
import { listPlanChanges } from "./plan-changes.js";

const FLEET = `version: 1
name: site
hosts:
  n1: { configuration: [{ ifupdown: interfaces }] }
segments: { lan: { ports: [{ host: n1, link: eth0 }] } }
`;
const STANZA = "auto eth0\niface eth0 inet static\n  address 10.0.0.5/24\n";
const ROUTE = "  up ip route add 10.50.0.0/16 via 10.0.0.1\n";
const rule = (port: number): string => `  up iptables -A INPUT -p tcp --dport ${port} -j ACCEPT\n`;

it.each([
  ["only move to another line", 8080, false],
  ["open another port", 9090, true],
])("Rules that %s are listed as a change of the firewall only if they differ", (_, port, isListed) => {
  const files = {
    "pointsman.yaml": FLEET,
    "before/interfaces": STANZA + rule(8080),
    "after/interfaces": STANZA + ROUTE + rule(port),
  };
  const { file } = planFiles(files, "auto", true);
  if (file === null) throw new Error("There is no plan.");
  const changes = JSON.stringify(listPlanChanges(viewOf(file)));
  expect(changes).toContain("10.50.0.0/16");
  expect(changes.includes("rules of the new config")).toBe(isListed);
});
