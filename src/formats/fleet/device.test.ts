import { describe, expect, it } from "vitest";
import { type FleetHost, formatSource } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { parseFleet } from "./index.js";

const HOME = `version: 1
name: home
hosts:
  n1: {}
  gw:
    role: router
    macs: { lan: "52:54:00:00:00:01" }
    device:
      links: { lan: [10.0.0.1/24], wan: [198.51.100.2/30], 7: [] }
      routes: { default: 198.51.100.1, 10.9.0.0/16: 10.0.0.9, 192.0.2.0/24: wan }
      forwards: true
      answers: true
`;

function read(text: string): FleetHost | undefined {
  const result = parseFleet(text, "f");
  if (!result.ok) throw new Error(JSON.stringify(result.error, null, 2));
  return result.value.fleet.hosts.at(-1);
}

function mistakes(text: string): readonly string[] {
  const result = parseFleet(text, "f");
  const issues = result.ok ? result.value.issues : result.error;
  return issues.map(({ source, code, message, hint }) => {
    return `${source === null ? "nowhere" : formatSource(source)}: ${code}: ${message} ${hint}`;
  });
}

/** A file with one device, whose text begins in line 4, column 7. */
const withDevice = (text: string, rest = ""): string =>
  `version: 1\nname: home\nhosts:\n  gw: ${text}\n${rest}`;

describe("A device in the fleet file", () => {
  it("has its links and routes in the order of the file, each route with the link that reaches its next hop", () => {
    const device = read(HOME)?.device;
    expect(
      device?.links.map(({ name, addresses }) => [
        name,
        ...addresses.map(({ ip, length }) => `${formatIp(ip)}/${length}`),
      ]),
    ).toEqual([["lan", "10.0.0.1/24"], ["wan", "198.51.100.2/30"], ["7"]]);
    expect(
      device?.routes.map(({ destination, gateway, link }) => [
        formatPrefix(destination),
        gateway === null ? null : formatIp(gateway),
        link,
      ]),
    ).toEqual([
      ["0.0.0.0/0", "198.51.100.1", "wan"],
      ["10.9.0.0/16", "10.0.0.9", "lan"],
      ["192.0.2.0/24", null, "wan"],
    ]);
  });

  it.each([
    ["a router forwards and answers", "role: router, ", { forwards: true, answers: true }],
    ["any other answers and forwards nothing", "", { forwards: false, answers: true }],
  ])("with no further details: %s", (_, role, expected) => {
    expect(read(withDevice(`{ ${role}device: { links: { lan: [10.0.0.1/24] } } }`))?.device).toMatchObject(
      expected,
    );
  });

  it.each([
    {
      name: "something to log in with",
      text: withDevice(
        "{ ssh: root@gw, configuration: [{ uci: gw }], device: { links: { lan: [10.0.0.1/24] } } }",
      ),
      expected: [
        "f:4:23: fleet/device-with-configuration: `gw` cannot have both `device` and `configuration`. Remove `device` if Pointsman can log in to the host. Otherwise remove `configuration`.",
        "f:4:9: fleet/device-with-configuration: `gw` cannot have both `device` and `ssh`. Remove `device` if Pointsman can log in to the host. Otherwise remove `ssh`.",
      ],
    },
    {
      name: "an address without its network",
      text: withDevice("{ device: { links: { lan: [10.0.0.1] } } }"),
      expected: [
        "f:4:34: fleet/wrong-value: Expected a host address with a prefix length, such as `10.0.0.1/24`, found `10.0.0.1`. Write it like `links: { lan: [10.0.0.1/24] }`.",
      ],
    },
    {
      name: "a network in the place of an address",
      text: withDevice("{ device: { links: { lan: [10.0.0.0/24] } } }"),
      expected: [
        "f:4:34: fleet/wrong-value: Expected a host address with a prefix length, such as `10.0.0.1/24`, found `10.0.0.0/24`. Write it like `links: { lan: [10.0.0.1/24] }`.",
      ],
    },
    {
      name: "a destination with host bits",
      text: withDevice("{ device: { links: { lan: [10.0.0.1/24] }, routes: { 10.9.0.1/16: 10.0.0.9 } } }"),
      expected: [
        "f:4:60: fleet/wrong-value: Invalid key `10.9.0.1/16`: expected `default` or a network such as `10.0.0.0/16` with no host bits set. Write it like `routes: { default: 10.0.0.254 }`.",
      ],
    },
    {
      name: "next hops that no link reaches, and its own address as one",
      text: withDevice(
        "{ device: { links: { lan: [10.0.0.1/24] }, routes: { default: 10.1.0.1, 10.9.0.0/16: 10.0.0.1 } } }",
      ),
      expected: [
        "f:4:69: fleet/device-next-hop: The next hop `10.1.0.1` is neither a neighbour of `gw` nor one of its interfaces. Use a next hop in one of the subnets under `device.links`, or fix the address and prefix length there.",
        "f:4:92: fleet/device-next-hop: The next hop `10.0.0.1` is neither a neighbour of `gw` nor one of its interfaces. Use a next hop in one of the subnets under `device.links`, or fix the address and prefix length there.",
      ],
    },
    {
      name: "links that it does not have, in `macs` and in the wiring",
      text: withDevice(
        '{ macs: { lam: "52:54:00:00:00:01" }, device: { links: { lan: [10.0.0.1/24] } } }',
        "segments: { main: { ports: [{ host: gw, link: eth0 }] } }\n",
      ),
      expected: [
        "f:4:17: fleet/unknown-device-link: `gw` has no interface `lam`. It has `lan`. Did you mean `lan`?",
        "f:5:47: fleet/unknown-device-link: `gw` has no interface `eth0`. It has `lan`. Fix the name, or add the interface to `device.links` (with `[]` if it has no address).",
      ],
    },
    {
      name: "an address and a destination twice",
      text: withDevice(
        "{ device: { links: { lan: [10.0.0.1/24], wan: [10.0.0.1/30] }, routes: { default: 10.0.0.9, 0.0.0.0/0: lan } } }",
      ),
      expected: [
        "f:4:54: fleet/device-says-twice: `10.0.0.1/30` is listed twice for this device. Remove one of the two.",
        "f:4:99: fleet/device-says-twice: `0.0.0.0/0` is listed twice for this device. Remove one of the two.",
      ],
    },
  ])("is rejected with a location if it has $name", ({ text, expected }) => {
    expect(mistakes(text)).toEqual(expected);
  });
});
