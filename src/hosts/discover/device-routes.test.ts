import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { formatIp, mac } from "#model/ip/index.js";
import { buildHost, type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { crossingsToAsk } from "./crossings.js";
import { describeDevice } from "./describe-device.js";
import { withDeviceRoutes } from "./device-routes.js";
import type { Seen, Stranger } from "./find-neighbours.js";
import { readKnownFleet } from "./fleet-file/known-fleet.js";
import { findGuestTags } from "./guest-tags.js";
import { parseSurvey } from "./survey/parse-survey.js";

function host(addresses: readonly string[], routes: readonly string[], more: HostSketch = {}): Seen {
  const survey = parseSurvey("end\n");
  if (survey === null) throw new Error("no survey");
  const links = Object.fromEntries(
    addresses.map((address, index) => [`eth${index}`, { addresses: [address] }]),
  );
  return { survey, state: buildHost("host", { links, routes, ...more }) };
}

function stranger(address: string, isGateway = false, length = 24): Stranger {
  const own = mac([2, 0, ...address.split(".").map(Number)] as Parameters<typeof mac>[0]);
  return { mac: own, addresses: [{ ip: ip(address), length }], answers: true, isGateway, mayBeAsked: true };
}

/** The `device` of each entry, if all pings between the subnets are answered but for those that `isLost` picks. */
function described(
  hosts: readonly Seen[],
  strangers: readonly Stranger[],
  isLost = (_from: string) => false,
) {
  const crossings = crossingsToAsk(hosts, strangers).map((one) => ({
    ...one,
    isAnswered: !isLost(formatIp(one.from)),
  }));
  const context = { known: readKnownFleet({}), isMember: false, guests: findGuestTags([]) };
  return withDeviceRoutes(strangers, hosts, crossings, context.known).map(
    (one) => describeDevice({ ...one, id: hostId("device"), why: "" }, context)["device"],
  );
}

const FORWARDS = { sysctls: { ip_forward: 1 } };
const WEB = host(["10.0.0.11/24"], ["default via 10.0.0.1"]);
const NAS = stranger("10.0.9.5");
const withRoutes = (routes: object) => expect.objectContaining({ routes });
const WITHOUT_ROUTES = expect.not.objectContaining({ routes: expect.anything() });

describe("A device in another subnet", () => {
  const router = host(["10.0.0.1/24", "10.0.9.1/24", "10.0.5.1/24"], [], FORWARDS);
  const camera = host(["10.0.5.7/24"], ["default via 10.0.5.1"]);

  it.each([
    ["every subnet", () => false, withRoutes({ default: "10.0.9.1" })],
    ["one subnet", (from: string) => from === "10.0.5.7", withRoutes({ "10.0.0.0/24": "10.0.9.1" })],
    ["none", () => true, WITHOUT_ROUTES],
  ])("has a way back to those that it answered: %s", (_, isLost, expected) => {
    expect(described([WEB, camera, router], [NAS], isLost)).toEqual([expected]);
  });

  it("gets no route from answers that the router may have masqueraded", () => {
    const edge = host(["10.0.0.1/24", "10.0.9.1/24"], ["default via 10.0.9.254"], FORWARDS);
    expect(described([WEB, edge], [NAS])).toEqual([WITHOUT_ROUTES]);
  });

  it("is not pinged through a VPN", () => {
    const routes = ["default via 10.0.0.1", "10.0.9.0/24 dev eth0 table 52"];
    expect(crossingsToAsk([host(["10.0.0.11/24"], routes)], [NAS])).toEqual([]);
  });
});

describe("A gateway without a login", () => {
  const GATEWAY = stranger("10.0.0.1", true);

  it("reaches the hosts that have it outside their subnet", () => {
    const node = host(["10.10.0.2/16"], ["default via 10.0.0.1 dev eth0 onlink"]);
    expect(described([node], [stranger("10.0.0.1", true, 32)])).toEqual([
      withRoutes({ default: "wan", "10.10.0.0/16": "lan" }),
    ]);
  });

  it("forwards if it is the next hop of a static route only", () => {
    const node = host(["10.0.0.11/24"], ["10.99.0.0/16 via 10.0.0.4"]);
    expect(described([node], [stranger("10.0.0.4"), stranger("10.0.0.5")])).toMatchObject([
      { forwards: true, routes: { "10.99.0.0/16": "wan" } },
      { forwards: false },
    ]);
  });

  it("routes to the host behind which its packets have arrived", () => {
    const store = host(["10.0.0.3/24", "10.0.9.1/24"], ["default via 10.0.0.1"], FORWARDS);
    expect(described([WEB, store], [GATEWAY])).toEqual([
      withRoutes({ default: "wan", "10.0.9.0/24": "10.0.0.3" }),
    ]);
    expect(described([WEB, store], [GATEWAY], () => true)).toEqual([withRoutes({ default: "wan" })]);
  });

  it("is one router with another gateway only if traffic passes between them", () => {
    const hosts = [WEB, host(["10.0.5.7/24"], ["default via 10.0.5.1"])];
    const gateways = [GATEWAY, stranger("10.0.5.1", true)];
    expect(described(hosts, gateways)).toMatchObject([
      { links: { lan: ["10.0.0.1/24"], lan2: ["10.0.5.1/24"] } },
    ]);
    expect(described(hosts, gateways, () => true)).toHaveLength(2);
  });

  it("stays apart from a gateway that the fleet file has as another device", () => {
    const hosts = [WEB, host(["10.0.5.7/24"], ["default via 10.0.5.1"])];
    const gateways = [GATEWAY, stranger("10.0.5.1", true)];
    const known = readKnownFleet({
      hosts: Object.fromEntries(gateways.map((one, index) => [`gw${index}`, { macs: { lan: one.mac } }])),
    });
    const crossings = [{ from: ip("10.0.0.11"), to: ip("10.0.5.7"), isAnswered: true }];
    expect(withDeviceRoutes(gateways, hosts, crossings, known)).toHaveLength(2);
  });
});
