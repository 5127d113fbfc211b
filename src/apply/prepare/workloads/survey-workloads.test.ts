import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { planWith } from "../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { surveyWorkloads } from "./survey-workloads.js";

const service = (name: string, fields: string) => `service|${name}|${fields}\nslice|${name}|true\n`;
const OWN =
  service("kube-system/local", "53:53: |10.43.0.52||Local||kube-dns") +
  service("shop/web", "80:80: |10.43.0.9");
const SYSTEM =
  service("default/kubernetes", "443:6443: |10.43.0.2") +
  service("kube-system/dns", "53:53: |10.43.0.53||||kube-dns");

async function survey({
  services = 1 as string | number,
  user = "0",
  serviceCidr = "10.43.0.0/16",
  run = {},
}) {
  const sessionOf = sessionsAnswering((host, script) => {
    if (host === "silent") return null;
    if (script.includes("get services")) return services;
    return script.includes("networkpolicies") ? "policy|shop\n" : `${user}\n`;
  });
  const plan = planWith({ clusters: [{ ...clusterOf(["silent", "s", "far"], ["a"]), serviceCidr }] });
  return (await surveyWorkloads(sessionOf, plan, { hosts: ["silent", "s", "a"].map(hostId), ...run }))[0];
}

it("A cluster's workloads are read from the members that the run reaches", async () => {
  const idle = { pods: [], addresses: [], isRoot: true };
  expect(await survey({ services: OWN + SYSTEM })).toMatchObject({
    servers: ["silent", "s"],
    nodes: new Map([
      ["silent", null],
      ["s", idle],
      ["a", idle],
    ]),
    api: "10.43.0.2",
    dns: "10.43.0.53",
    services: [{ name: "shop/web" }, { name: "kube-system/local" }],
    policed: new Set(["shop"]),
  });
});

it.each([
  ["where kubectl says", { services: SYSTEM, user: "1000" }, "10.43.0.2", "10.43.0.53"],
  ["at their usual addresses if the login may not ask", { user: "1000" }, "10.43.0.1", "10.43.0.10"],
  ["nowhere without a Service network", { user: "1000", serviceCidr: "" }, null, null],
  ["nowhere if root gets no answer", {}, null, null],
  ["nowhere in a fix", { services: SYSTEM, run: { fix: { keepsQuorum: true } } }, null, null],
])("The API and DNS are probed %s", async (_, given, api, dns) => {
  const found = await survey(given);
  expect([found?.api, found?.dns, found?.policed.size]).toEqual([api, dns, 0]);
});
