import { expect, it } from "vitest";
import { checkFiles, type Files } from "../../../test/builders/plan-files.js";
import { stanza } from "../../../test/rule-files/fleets.js";

const values = (mtu: number): string => `routingMode: tunnel\ntunnelProtocol: vxlan\nMTU: ${mtu}\n`;

const SITE: Files = {
  "pointsman.yaml": `version: 1
name: site
hosts:
  a: { role: node, os: debian, configuration: [{ ifupdown: a }, { k3s: a.yaml }] }
  b: { role: node, os: debian, configuration: [{ ifupdown: b }, { k3s: b.yaml }] }
  gw: { role: router, device: { links: { lan: [10.0.0.9/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: gw, link: lan }] }
clusters:
  c: { servers: [a], agents: [b] }
`,
  a: stanza("eth0", "10.0.0.1", "gateway 10.0.0.9"),
  b: stanza("eth0", "10.0.0.2", "gateway 10.0.0.9"),
  "a.yaml": "node-ip: 10.0.0.1\nflannel-backend: none\n",
  "b.yaml": "node-ip: 10.0.0.2\nserver: https://10.0.0.1:6443\n",
  "cilium/values.yaml": values(9000),
};

it.each<[string, Files, string[]]>([
  ["an MTU that fits", { "cilium/values.yaml": values(1500) }, []],
  ["an MTU that is too large", {}, ["pod-network-mtu"]],
  [
    "a second file that differs",
    { "charts/cilium/values.yaml": 'routingMode: ""\nMTU: 0\n' },
    ["unmodelled"],
  ],
  [
    "a tab in the indentation",
    { "cilium/values.yaml": `${values(9000)}ipam:\n\tmode: kubernetes\n` },
    ["unmodelled"],
  ],
])("Cilium's settings pass `check` only if they are read and fit: %s", (_, files, rules) => {
  const { findings } = checkFiles({ ...SITE, ...files });
  expect([...new Set(findings.map(({ rule }) => rule))]).toEqual(rules);
});
