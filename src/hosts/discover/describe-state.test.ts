import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { describeState } from "./describe-state.js";
import { parseSurvey } from "./survey/parse-survey.js";

it("lists a host's gateway even if ifupdown2 set it, but not kernel routes", () => {
  const survey = parseSurvey("end\n");
  if (survey === null) throw new Error("no survey");
  const built = buildHost(
    "n1",
    { links: { e0: { addresses: ["10.0.0.1/24"] } }, routes: ["default via 10.0.0.254"] },
    0,
  );
  const routes = built.routes.map((route) => ({ ...route, protocol: "kernel" as const }));
  const host = { id: hostId("n1"), ssh: "n1", survey, state: { ...built, routes }, macs: new Map() };
  expect(describeState(host)).toEqual(["10.0.0.1/24 on e0", "default via 10.0.0.254 on e0"]);
});

it("lists an MTU that differs from the Ethernet default", () => {
  const survey = parseSurvey("end\n");
  if (survey === null) throw new Error("no survey");
  const state = buildHost("n1", { links: { e0: { mtu: 9000 }, e1: { mtu: 1500 } } }, 0);
  const host = { id: hostId("n1"), ssh: "n1", survey, state, macs: new Map() };
  expect(describeState(host)).toEqual(["mtu 9000 on e0"]);
});

it("lists the IPv6 addresses of cabled links", () => {
  const survey = parseSurvey("end\n");
  if (survey === null) throw new Error("no survey");
  const state = buildHost(
    "n1",
    { links: { e0: { ipv6: ["fd00::1/64"] }, cni0: { ipv6: ["fd42::1/64"] } } },
    0,
  );
  const host = { id: hostId("n1"), ssh: "n1", survey, state, macs: new Map() };
  expect(describeState(host)).toEqual(["fd00::1/64 on e0"]);
});
