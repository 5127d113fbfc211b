import { expect, it } from "vitest";
import { checkFiles } from "../../../test/builders/plan-files.js";
import { lanStanzas } from "../../../test/builders/small-site.js";

const DUAL = "cluster-cidr: 10.42.0.0/16,fd42::/56\nservice-cidr: 10.43.0.0/16,fd43::/112";

it.each([
  ["10.43.0.10", "service-cidr: 10.10.0.0/16", true],
  ["10.10.0.10", "service-cidr: 10.10.0.0/16", false],
  ["10.96.0.10", "", true],
  ["10.43.0.1", "", true],
  ["10.43.0.53", "", false],
  ["169.254.20.10", "disable: [coredns]", false],
  ["10.43.0.10,fd44::a", DUAL, true],
  ["10.43.0.10,fd43::a", DUAL, false],
])("The DNS address %s with %j is an error at its line: %s", (dns, more, isError) => {
  const { findings } = checkFiles({
    "pointsman.yaml": `version: 1
name: site
hosts: { s: { os: debian, configuration: [{ ifupdown: interfaces }, { k3s: config.yaml }] } }
segments: { lan: { ports: [{ host: s, link: e0 }] } }
clusters: { c: { servers: [s] } }
`,
    interfaces: lanStanzas(5),
    "config.yaml": `cluster-init: true\ncluster-dns: ${dns}\n${more}\n`,
  });
  expect(findings.filter(({ rule }) => rule === "cluster-dns-unusable")).toMatchObject(
    isError ? [{ severity: "error", host: "s", source: { line: 2 } }] : [],
  );
});
