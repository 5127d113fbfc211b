import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { parseFleet } from "#formats/fleet/index.js";
import { followHint, type Keys } from "./follow-hint.js";

/** A fleet with every kind of key, and with the names that the examples in hints use. */
const FLEET: Keys = {
  version: 1,
  name: "home",
  operator: "laptop",
  hosts: {
    n1: {
      role: "node",
      os: "debian",
      ssh: "root@n1",
      console: "rack 1",
      configuration: [{ netplan: "n1/netplan", at: "/etc/netplan" }],
      fileOwners: { "cloud-init": false },
      macs: { eth0: "52:54:00:12:34:56" },
      drivers: { eth0: "e1000" },
      versions: { systemd: 252 },
      sysctls: { "net.ipv4.ip_forward": 1 },
    },
    n2: {},
    n3: {},
    n4: {},
    laptop: {},
    gw: {
      device: { links: { lan: ["10.0.0.1/24"] }, routes: { default: "lan" }, forwards: true, answers: true },
    },
  },
  segments: {
    lan: { mtu: 1500, nativeVlan: 1, ports: [{ host: "n1", link: "eth0", vlan: 1, switchPort: "ge1" }] },
  },
  clusters: {
    home: {
      distribution: "k3s",
      servers: ["n1"],
      agents: ["n3"],
      backend: "vxlan",
      podCidr: "10.42.0.0/16",
      serviceCidr: "10.43.0.0/16",
      vip: "10.0.0.100",
    },
  },
  zones: { nodes: { prefix: "10.0.0.0/24", roles: ["node"] } },
  invariants: [{ flow: { from: "n1", to: "any" }, expect: "delivered", why: "backups" }],
  assumptions: ["The switch has no port security."],
  accept: ["Calico"],
  noNetworkSettings: ["dashboard"],
};

type Path = readonly string[];

function isMapping(value: unknown): value is Keys {
  return typeof value === "object" && value !== null;
}

function listPaths(value: unknown, path: Path = []): readonly Path[] {
  const below = isMapping(value) ? Object.entries(value) : [];
  return below.flatMap(([key, inner]) => [
    ...(Array.isArray(value) ? [] : [[...path, key]]),
    ...listPaths(inner, [...path, key]),
  ]);
}

function valueAt(value: unknown, path: Path): unknown {
  return path.reduce((found, key) => (isMapping(found) ? found[key] : undefined), value);
}

function withValue(whole: unknown, [key, ...rest]: Path, value: unknown): unknown {
  if (key === undefined || !isMapping(whole)) return value;
  return Object.assign(Array.isArray(whole) ? [...whole] : { ...whole }, {
    [key]: withValue(whole[key], rest, value),
  });
}

function findError(fleet: unknown) {
  const read = parseFleet(stringify(fleet), "pointsman.yaml");
  return read.ok ? undefined : read.error[0];
}

/** An example may be of a key further out, whose whole value it then replaces. */
function findDeadEnds(path: Path, value: unknown): readonly string[] {
  const wrong = withValue(FLEET, path, value);
  const error = findError(wrong);
  if (error === undefined) return [];
  const depth = path.findLastIndex((key) => error.hint.includes(`\`${key}: `));
  // A long value is shown cut short.
  if (depth < 0 || /\.\.\.|…/.test(error.hint)) return [];
  const place = path.slice(0, depth);
  const ways = followHint(error.hint, valueAt(wrong, place) as Keys, path[depth]);
  return ways.flatMap(({ keys }) => {
    const next = findError(withValue(wrong, place, keys));
    // An example cannot know which names the rest of the file uses.
    return next === undefined || /unknown-host|wrong-flow|device-next-hop/.test(next.code)
      ? []
      : `${path.join(".")}: ${JSON.stringify(value)}: ${error.hint} -> ${next.message}`;
  });
}

describe("A fleet file", () => {
  it("is accepted as this test begins with it", () => expect(findError(FLEET)).toBeUndefined());

  it("is accepted once a wrong value is replaced by what its hint offers", () => {
    const ends = listPaths(FLEET).flatMap((path) => {
      const right = valueAt(FLEET, path);
      const wrong = [null, "a b", -1, [right], Array.isArray(right) ? right[0] : `${right}/24`];
      return wrong.flatMap((value) => findDeadEnds(path, value));
    });
    expect(ends).toEqual([]);
  });
});
