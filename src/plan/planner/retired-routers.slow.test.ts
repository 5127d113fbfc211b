import { expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { listUnreachable, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { need } from "../../../test/builders/saved-fleet.js";

const device = (address: string): string =>
  `{ role: router, device: { links: { lan: [${address}], wan: [] }, routes: { default: wan } } }`;

const OLD_WITH_LOGIN = "{ role: router, configuration: [{ netplan: old }] }";

interface Site {
  /** The hosts that move from 10.0.0.0/24 to 10.5.0.0/24. */
  readonly movers?: readonly string[];
  readonly gateway?: string;
  /** The DNS server before and after. */
  readonly dns?: readonly [string, string];
  /** Where the dnsmasq of `a` forwards to. */
  readonly upstream?: string;
  readonly old?: string;
  /** Another device in the old subnet. */
  readonly hasPrinter?: boolean;
  readonly more?: string;
}

function netplan(address: string, gateway?: string, dns?: string): string {
  const routes = gateway && { routes: [{ to: "default", via: gateway }] };
  const e0 = { addresses: [address], ...routes, ...(dns && { nameservers: { addresses: [dns] } }) };
  return JSON.stringify({ network: { version: 2, ethernets: { e0 } } });
}

function plan(site: Site = {}): PlanResult {
  const { movers = ["a", "b"], gateway = "10.5.0.1", dns, old = device("10.0.0.1/24"), more = "" } = site;
  const files = ["a", "b"].flatMap((host, at) => {
    const now = netplan(`10.0.0.${at + 11}/24`, "10.0.0.1", dns?.[0]);
    const next = movers.includes(host) ? netplan(`10.5.0.${at + 11}/24`, gateway, dns?.[1]) : now;
    return [
      [`before/${host}/lan.yaml`, now],
      [`after/${host}/lan.yaml`, next],
    ];
  });
  const ports = ["a:e0", "b:e0", old === OLD_WITH_LOGIN ? "old:e0" : "old:lan", "new:lan"]
    .concat(site.hasPrinter ? "printer:lan" : [])
    .map((port) => ({ host: port.split(":")[0], link: port.split(":")[1] }));
  const fleet = `version: 1
name: site
hosts:
  a: { configuration: [{ netplan: a }${site.upstream ? ", { dnsmasq: dnsmasq.conf }" : ""}] }
  b: { configuration: [{ netplan: b }] }
  old: ${old}
  new: ${device("10.5.0.1/24")}
  ${site.hasPrinter ? "printer: { device: { links: { lan: [10.0.0.7/24] } } }" : ""}
segments: { lan: { ports: ${JSON.stringify(ports)} } }
${more}
`;
  const router = netplan("10.0.0.1/24");
  const all = { ...Object.fromEntries(files), "before/old/lan.yaml": router, "after/old/lan.yaml": router };
  const text = `no-resolv\nserver=${site.upstream}\n`;
  const ofDns = site.upstream && { "before/dnsmasq.conf": text, "after/dnsmasq.conf": text };
  return planFiles({ ...all, ...ofDns, "pointsman.yaml": fleet }, "auto", dns !== undefined);
}

it.each<readonly [string, Site]>([
  ["it is a device", {}],
  ["it has a login", { old: OLD_WITH_LOGIN }],
  ["the operator moves too", { more: "operator: a" }],
  ["dnsmasq forwards to a server outside", { upstream: "198.51.100.53" }],
  ["the new router takes over DNS", { dns: ["10.0.0.1", "10.5.0.1"] }],
])("The hosts move behind a new router, and the old one is named as unreachable, if %s.", (_, site) => {
  const file = plan(site).file ?? expect.unreachable();
  expect(listUnreachable(file)).toEqual(["the old router `old` at `10.0.0.1` from `a`, `b`"]);
  expect(reprovePlan(need(parsePlanFile(renderPlanFile(file), "plan.json"))).kind).toBe("proved");
});

it("An old router that stays the DNS server is one objection for all hosts.", () => {
  const { outcome, objections } = plan({ dns: ["10.0.0.1", "10.0.0.1"] });
  expect(outcome.kind).toBe("refused");
  expect(objections.map(({ name, isWaivable }) => [name, isWaivable])).toEqual([["any-to-10.0.0.1", true]]);
});

it("An old router to which dnsmasq still forwards is an objection.", () => {
  const { outcome, objections } = plan({ upstream: "10.0.0.1" });
  expect([outcome.kind, ...objections.map(({ name }) => name)]).toEqual(["refused", "a-to-10.0.0.1"]);
});

it.each<readonly [string, Site, string]>([
  ["it is still the gateway of another host", { movers: ["a"] }, "10.0.0.1"],
  ["no host has the new gateway's address", { gateway: "10.5.0.2" }, "10.0.0.1"],
  ["the operator could not log in to it", { old: OLD_WITH_LOGIN, more: "operator: a" }, "10.0.0.1"],
  [
    "an invariant requires it",
    { more: "invariants: [{ flow: { from: a, to: old }, expect: delivered, why: monitoring }]" },
    "10.0.0.1",
  ],
  ["another device stays behind with it", { hasPrinter: true }, "10.0.0.7"],
])("Leaving the old router is refused if %s.", (_, site, to) => {
  expect(plan(site).outcome).toMatchObject({
    kind: "refused",
    broken: expect.arrayContaining([expect.objectContaining({ from: "a", to })]),
  });
});
