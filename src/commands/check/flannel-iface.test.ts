import { expect, it } from "vitest";
import { checkFiles } from "../../../test/builders/plan-files.js";

const FLEET = `version: 1
name: t
hosts:
  n1: { role: node, os: debian, configuration: [{ networkd: n1.network }, { k3s: n1.yaml }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments: { lan: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }] } }
clusters: { c: { servers: [n1] } }
`;

it.each([
  ["eth1", ["flannel-link-ambiguous"]],
  ["eth0", []],
  ["tailscale0", []],
])(
  "A node that has only `eth0` and a default route, with `flannel-iface: %s`, has the errors %j",
  (link, rules) => {
    const { findings } = checkFiles({
      "pointsman.yaml": FLEET,
      "n1.network": "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.2/24\nGateway=10.0.0.1\n",
      "n1.yaml": `node-ip: 10.0.0.2\nflannel-iface: ${link}\n`,
    });
    expect(findings.filter(({ severity }) => severity === "error").map(({ rule }) => rule)).toEqual(rules);
  },
);
