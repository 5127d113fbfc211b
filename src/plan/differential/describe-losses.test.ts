import { expect, it } from "vitest";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";

const FILES = {
  "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: ubuntu, configuration: [{ netplan: a.yaml }], sysctls: { net.ipv4.ip_forward: 1 } }
  gw:
    role: router
    device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan }, forwards: true }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: gw, link: lan }] }
`,
  "a.yaml": `network:
  version: 2
  ethernets:
    eth0:
      addresses: [10.0.0.5/24]
      routes: [{ to: default, via: 10.0.0.1 }]
  bridges:
    br9:
      addresses: [10.9.9.1/24]
`,
  "change.yaml": "version: 1\nchanges: [{ hosts: a, remove: br9 }]\n",
};

it("A loss of other machines' traffic names their network, and a loss of the host's own does not", () => {
  const result = planChangeFile(FILES);
  if (typeof result === "string") throw new Error(result);
  expect(result.caveats.flatMap(({ notCovered }) => notCovered ?? [])).toEqual([
    "traffic to `10.9.9.0/24`",
    "traffic from `10.9.9.0/24` to the internet",
  ]);
});
