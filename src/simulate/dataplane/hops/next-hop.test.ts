import { expect, it } from "vitest";
import { linkName, type Route } from "#model/index.js";
import { ask, twoRouters, withRules } from "../../../../test/builders/firewall-builder.js";
import { ip } from "../../../../test/builders/fleet-builder.js";

it.each([
  [[], ["delivered"]],
  [["-P FORWARD DROP"], ["delivered", "lost"]],
])("A route of several next hops gives the outcome of each: %j", (s, verdicts) => {
  const { hosts, segments } = withRules(twoRouters(), { s });
  const nextHops = ["10.0.1.1", "10.0.1.3"].map((gateway) => ({
    gateway: ip(gateway),
    link: linkName("e0"),
    isOnlink: false,
  }));
  const spread = (route: Route): Route =>
    route.gateway === nextHops[0]?.gateway ? { ...route, nextHops } : route;
  const snapshot = {
    segments,
    hosts: new Map([...hosts].map(([id, host]) => [id, { ...host, routes: host.routes.map(spread) }])),
  };
  const flow = ask(snapshot, "a 10.0.2.2 tcp 22");
  expect([flow.verdicts, flow.paths.map(([first]) => first)]).toEqual([verdicts, ["r", "s"]]);
});
