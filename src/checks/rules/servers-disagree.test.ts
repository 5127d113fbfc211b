import { describe, expect, it } from "vitest";
import type { Finding } from "#checks/index.js";
import { readK3s } from "#formats/k3s/index.js";
import { type Cluster, formatSource } from "#model/index.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { serversDisagree } from "./servers-disagree.js";

/** The rule's findings for three servers with these `config.yaml` contents; null means that no file is listed. */
function evaluate(texts: readonly (string | null)[], stated: Partial<Cluster> = {}): readonly Finding[] {
  const fleet = buildIncidentFleet();
  const clusters = fleet.clusters.map((cluster) => ({ ...cluster, ...stated }));
  const configurations = new Map(
    (clusters[0]?.servers ?? []).flatMap(({ host }, index) => {
      const [path, text = null] = [`${host}.yaml`, texts[index]];
      const tree = { read: (file: string) => (file === path ? `token: t\n${text}\n` : null), list: () => [] };
      return text === null ? [] : [[host, readK3s(tree, path)] as const];
    }),
  );
  return runRule(serversDisagree, {
    snapshot: buildIncident(),
    fleet: { ...fleet, clusters },
    configurations,
  });
}

const THIRD = buildIncidentFleet().clusters[0]?.servers[2]?.host;
const HOST_GW = "flannel-backend: host-gw";

describe("servers-disagree", () => {
  it("names the server that differs from most, at the line of its value", () => {
    const found = evaluate([HOST_GW, "", ""]);
    expect(lines(found)).toEqual([
      "error nl-k8s-01: The servers in cluster `nl` disagree on `flannel-backend`: `nl-k8s-01` has `host-gw`, `nl-k8s-04` has `vxlan` by default.",
    ]);
    expect(found.map(({ source }) => source && formatSource(source))).toEqual(["nl-k8s-01.yaml:2:18"]);
  });

  it.each([
    "cluster-cidr: 10.52.0.0/16",
    "service-cidr: 10.53.0.0/16",
    "cluster-dns: 10.43.0.53",
    "cluster-domain: example.internal",
    "disable-network-policy: true",
    "disable: [traefik, servicelb]",
  ])("finds the one server that has, or lacks, %s", (line) => {
    expect(evaluate(["", line, ""])).toMatchObject([{ severity: "error", host: "nl-k8s-04" }]);
    expect(evaluate([line, line, ""])).toMatchObject([{ severity: "error", host: THIRD }]);
    expect(evaluate([line, line, line])).toEqual([]);
  });

  it.each([
    "flannel-backend: vxlan",
    "cluster-cidr: 10.42.0.0/16",
    "cluster-dns: 10.43.0.10",
    "disable-network-policy: false",
    "disable: traefik",
  ])("reports nothing if only one server has %s", (line) => {
    expect(evaluate([line, "", ""])).toEqual([]);
  });

  it("does not assume the default for a server whose flags are unknown", () => {
    expect(evaluate([HOST_GW, null, "flannel-backend: { a: b }"])).toEqual([]);
  });

  it("only warns if the fleet file has the value that a server's files leave out", () => {
    expect(evaluate([HOST_GW, HOST_GW, ""], { backend: "host-gw" })).toMatchObject([{ severity: "warning" }]);
  });
});
