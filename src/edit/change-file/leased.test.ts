import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { edit } from "#workspace/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-leased-"));
  const network = (text: string): string => `[Match]\nName=e0\n\n[Network]\n${text}\n`;
  writeFiles(folder, {
    "pointsman.yaml": `version: 1
name: home
hosts:
  a: { role: node, os: debian, configuration: [{ networkd: a.network }] }
  b: { role: node, os: debian, configuration: [{ networkd: b.network }] }
  c: { role: node, os: debian, configuration: [{ networkd: c.network }] }
`,
    "a.network": network("Address=10.0.0.2/24\nGateway=10.0.0.1"),
    "b.network": network("DHCP=yes"),
    "c.network": network("Address=10.0.0.4/24\nGateway=10.0.0.1"),
  });
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const live = buildSnapshot({
  b: {
    links: { e0: { on: "lan", addresses: ["10.0.0.3/24"] } },
    routes: ["default via 10.0.0.1 dev e0 proto dhcp"],
  },
});

function run(change: string, isLive = true) {
  writeFiles(folder, { "change.yaml": `version: 1\nchanges:\n  - ${change}\n` });
  const result = edit({
    from: { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null },
    change: join(folder, "change.yaml"),
    ...(isLive ? { live } : {}),
  });
  if (!result.ok) throw new Error(result.error.message);
  const { files, refusals, details } = result.value;
  return {
    files: files.map(({ path }) => path),
    ...(details.remarks.length > 0 ? { caveats: details.remarks } : {}),
    refusals: refusals.map(({ host, message, hint }) => [host, message, hint]),
  };
}

const found = (what: string): string =>
  `Cannot change the ${what} of \`e0\`: it comes from a lease (currently \`10.0.0.3/24\`).`;

it.each([
  ["{ hosts: role=node, gateway: 10.0.0.9 }", "gateway"],
  ["{ hosts: role=node, prefix: 16 }", "prefix length"],
  ["{ hosts: role=node, within: 10.0.0.0/24, prefix: 16 }", "prefix length"],
  ["{ hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }", "address"],
  ["{ hosts: role=node, gateway: 10.0.0.9, routes: { add: [10.5.0.0/16 via 10.0.0.9] } }", "gateway"],
])("applies `%s` to the other hosts, and names the one with a lease", (change, what) => {
  expect(run(change)).toEqual({
    files: ["a.network", ...(change.includes("routes") ? ["b.network"] : []), "c.network"],
    refusals: [],
    caveats: [expect.stringContaining(`\`b\`. ${found(what)}`)],
  });
});

it("refuses a host with a lease that the entry lists by name", () => {
  const { refusals } = run("{ hosts: [a, b], gateway: 10.0.0.9 }");
  expect(refusals).toEqual([["b", found("gateway"), expect.any(String)]]);
});

it("skips a host whose lease already provides the requested value", () => {
  expect(run("{ hosts: role=node, gateway: 10.0.0.1 }")).toEqual({ files: [], refusals: [] });
  expect(run("{ hosts: role=node, prefix: 24 }")).toEqual({ files: [], refusals: [] });
});

it("refuses a request that no selected host can take", () => {
  expect(run("{ hosts: b, prefix: 16 }", false).refusals).toEqual([
    [
      "b",
      "Cannot change the prefix length of `e0`: it comes from a lease.",
      "Change it on the server that issues the lease, or first apply `dhcp: false` as a change of its own.",
    ],
  ]);
});

it("adds a static route alongside a lease", () => {
  expect(run("{ hosts: b, routes: { add: [10.5.0.0/16 via 10.0.0.1] } }")).toEqual({
    files: ["b.network"],
    refusals: [],
  });
});

it.each(["mtu: 1400", "routes: [10.5.0.0/16 via 10.0.0.1]"])(
  "finds the leased interface for `%s` without live state",
  (keys) => {
    expect(run(`{ hosts: all, ${keys} }`, false).files).toEqual(["a.network", "b.network", "c.network"]);
  },
);

it("updates a client's route through a renumbered host", () => {
  writeFiles(folder, {
    "b.network":
      "[Match]\nName=e0\n[Network]\nDHCP=yes\n[Route]\nDestination=10.5.0.0/16\nGateway=10.0.0.2\n",
  });
  expect(run("{ hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }").files).toContain(
    "b.network",
  );
});

it("adds one in netplan too", () => {
  writeFiles(folder, {
    "pointsman.yaml": "version: 1\nname: home\nhosts:\n  b: { configuration: [{ netplan: b.yaml }] }\n",
    "b.yaml": "network:\n  version: 2\n  ethernets:\n    e0:\n      dhcp4: true\n",
  });
  expect(run("{ hosts: b, routes: { add: [10.5.0.0/16 via 10.0.0.1] } }")).toEqual({
    files: ["b.yaml"],
    refusals: [],
  });
});

it.each(["hosts: all", "hosts: all, within: 10.0.0.0/24"])(
  "sets the MTU of a leased interface for `%s`",
  (scope) => {
    expect(run(`{ ${scope}, mtu: 9000 }`).files).toEqual(["a.network", "b.network", "c.network"]);
  },
);
