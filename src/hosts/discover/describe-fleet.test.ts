import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { buildHost, type HostSketch } from "../../../test/builders/fleet-builder.js";
import { describeFleet } from "./describe-fleet.js";
import { readKnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundHost } from "./found.js";
import { renderSummary, type Summary } from "./render-summary.js";
import { parseSurvey } from "./survey/parse-survey.js";

function host(name: string, sketch: HostSketch, said = ""): FoundHost {
  const survey = parseSurvey(`${said}end\n`);
  if (survey === null) throw new Error("no survey");
  return { id: hostId(name), ssh: name, survey, state: buildHost(name, sketch, 0), macs: new Map() };
}

function summarise(...hosts: readonly FoundHost[]): Summary {
  const found = { hosts, devices: [], operator: null };
  const described = describeFleet(found, readKnownFleet({}), "home");
  const nothing = { changes: [], silent: [], copies: [], states: [], problems: [] };
  return { found, described, ...nothing, isFirst: true, snapshot: "snapshots/1" };
}

const NODE = { links: { eth0: { addresses: ["10.0.0.2/24"] } }, routes: ["default via 10.0.0.1"] };

describe("A host with the files of a cluster", () => {
  it.each([
    ["file /etc/systemd/system/k3s.service\n", "k3s"],
    ["active k3s-agent\nunreadable /etc/rancher/k3s/config.yaml\n", "k3s"],
    ["file /etc/rancher/rke2/config.yaml\n", "RKE2"],
  ])("is mentioned in the summary and the file if it is in no cluster: %j", (said, product) => {
    const summary = summarise(host("a", NODE, said));
    const words = `${product} is installed but listed no nodes. Run \`pointsman init\` again`;
    expect(renderSummary(summary)).toContain(`Not in any cluster\n  a: ${words}`);
    expect(summary.described.comments).toEqual([
      { path: ["hosts", "a"], text: expect.stringContaining(words) },
    ]);
  });

  it("is not mentioned if its server is running", () => {
    const summary = summarise(host("a", NODE, "active k3s\nfile /etc/rancher/k3s/config.yaml\n"));
    expect(renderSummary(summary)).not.toContain("Not in any cluster");
  });
});

it.each([
  ["file /etc/netplan/50-cloud-init.yaml\ndisowned cloud-init\n", true],
  ["file /etc/netplan/50-cloud-init.yaml\n", false],
  ["file /etc/netplan/60-site.yaml\ndisowned cloud-init\n", false],
])("A host that says %j is noted as free of cloud-init: %s", (said, isNoted) => {
  const { tree } = summarise(host("a", NODE, said)).described;
  expect(JSON.stringify(tree).includes('"fileOwners":{"cloud-init":false}')).toBe(isNoted);
});

describe("A host without a default route", () => {
  it.each([
    ["10.0.0.1/24", 1, "router"],
    ["10.0.0.1/24", 0, "other"],
    ["10.0.0.3/24", 1, "other"],
  ])("is a router if it is a gateway and forwards: %s, %d", (address, forwards, role) => {
    const gw = host("gw", { links: { eth0: { addresses: [address] } }, sysctls: { ip_forward: forwards } });
    expect(summarise(host("a", NODE), gw).described.tree).toMatchObject({ hosts: { gw: { role } } });
  });
});

it.each([
  ["eth1", "router"],
  ["docker0", "other"],
  ["tailscale0", "other"],
])("A host that forwards between its uplink and `%s` has the role %s", (link, role) => {
  const links = { ...NODE.links, [link]: { addresses: ["172.17.0.1/16"] } };
  const found = host("a", { ...NODE, links, sysctls: { ip_forward: 1 } });
  expect(summarise(found).described.tree).toMatchObject({ hosts: { a: { role } } });
});

it("The summary ends with `init` if another run would query more hosts, otherwise with `check`", () => {
  const summary = summarise(host("a", NODE));
  expect(renderSummary(summary)).toMatch(/\nNext: +pointsman check\nThen: pointsman apply --change .*\n$/);
  expect(renderSummary({ ...summary, hasUnasked: true })).toMatch(/\nNext: +pointsman init .*check\n/);
});

it.each([
  [true, "No carrier: eth0."],
  [false, "Down, so the cabling is unknown: eth0."],
])("Only a NIC that is up can be said to lack a carrier: %s", (isUp, text) => {
  const found = host("a", { links: { eth0: {} } });
  const links = found.state.links.map((link) => ({ ...link, isUp, hasCarrier: false }));
  const { comments } = summarise({ ...found, state: { ...found.state, links } }).described;
  expect(comments[0]?.text).toContain(text);
});
