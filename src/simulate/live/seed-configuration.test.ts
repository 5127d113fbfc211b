import { expect, it } from "vitest";
import { bootHost, emptyConfiguration, hostId, linkName, networkOf, operation } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { seedConfigurations } from "./seed-configuration.js";

it.each([
  ["networkd", "dhcp", "dhcp"],
  ["netifd", "static", "static"],
  ["dhclient", "boot", "boot"],
])("boots a host with the lease that %s holds, even if its file asks for IPv4 and IPv6", (_, near, far) => {
  const live = buildHost("n", {
    links: { e0: { on: "lan", addresses: ["10.0.0.5/32"] } },
    routes: [`10.0.0.1/32 dev e0 proto ${near}`, `default via 10.0.0.1 dev e0 proto ${far} src 10.0.0.5`],
  });
  const [id, link, source] = [hostId("n"), linkName("e0"), { file: "a.network", line: 5, column: 1 }];
  const up = {
    operation: { kind: "link-up", link },
    source,
    unit: "networkd",
    onRefusal: "continue",
  } as const;
  const asked = {
    ...emptyConfiguration(),
    steps: [up],
    dynamicLinks: ["dhcp", "dhcpv6"].map((protocol) => ({ link, protocol, source })),
  };
  const state = { hosts: new Map([[id, { ...live, routes: [...live.routes].reverse() }]]), segments: [] };
  const configuration = seedConfigurations(new Map([[id, asked]]), state).get(id) ?? asked;
  const hardware = live.links.map((one) => ({ ...one, isUp: false }));
  const { host, issues } = bootHost({ id, configuration, hardware, sysctls: new Map() });
  expect(issues.map(({ code }) => code)).toEqual(["boot/dynamic-address"]);
  expect(host.addresses.map(({ ip }) => ip)).toEqual(live.addresses.map(({ ip }) => ip));
  expect(host.routes).toHaveLength(live.routes.length);
});

it("drops NetworkManager's route to a gateway that the lease covers, and keeps that to another", () => {
  const links = { e0: { on: "lan", addresses: ["10.0.0.5/32"] } };
  const live = buildHost("n", { links, routes: ["10.0.0.0/24 dev e0 proto dhcp"] });
  const routes = ["10.0.0.2/32 dev e0 proto static", "10.9.0.2/32 dev e0 proto static"];
  const source = { file: "e0.nmconnection", line: 5, column: 1 };
  const step = { source, unit: "NetworkManager", onRefusal: "continue", habitOf: "NetworkManager" } as const;
  const asked = {
    ...emptyConfiguration(),
    steps: buildHost("n", { links, routes })
      .routes.filter(({ protocol }) => protocol === "static")
      .map((route) => ({ ...step, operation: { kind: "route-append", route } as const })),
    dynamicLinks: [{ link: linkName("e0"), protocol: "dhcp", source }],
  };
  const state = { hosts: new Map([[live.id, live]]), segments: [] };
  const { steps } = seedConfigurations(new Map([[live.id, asked]]), state).get(live.id) ?? asked;
  const added = steps.flatMap(({ operation }) => (operation.kind === "route-append" ? operation.route : []));
  expect(added.map(({ destination }) => formatPrefix(destination))).toEqual(["10.0.0.0/24", "10.9.0.2/32"]);
});

it("does not take NetworkManager's route for a fixed address as part of the lease beside it", () => {
  const host = buildHost("n", { links: { e0: { on: "lan", addresses: ["10.0.0.5/24", "10.0.0.8/24"] } } });
  const addresses = host.addresses.map((address) => ({ ...address, hasNoPrefixRoute: true }));
  const [link, source] = [linkName("e0"), { file: "e0.nmconnection", line: 5, column: 1 }];
  const onLink = addresses.filter((address) => address.link === link);
  const routes = onLink.map((address) =>
    operation.route({
      destination: networkOf(address),
      link,
      preferredSource: address.ip,
      protocol: "kernel",
    }),
  );
  const step = { source, unit: "NetworkManager", onRefusal: "continue" } as const;
  const asked = {
    ...emptyConfiguration(),
    steps: onLink
      .slice(1)
      .map((address) => ({ ...step, operation: { kind: "address-add", address } as const })),
    dynamicLinks: [{ link, protocol: "dhcp", source }],
  };
  const state = { hosts: new Map([[host.id, { ...host, addresses, routes }]]), segments: [] };
  const { steps } = seedConfigurations(new Map([[host.id, asked]]), state).get(host.id) ?? asked;
  const added = steps.flatMap((each) => (each.operation.kind === "route-append" ? each.operation.route : []));
  expect(added).toEqual(routes.slice(0, 1));
});
