import { join } from "node:path";
import { expect, it } from "vitest";
import { checkFiles, withFiles } from "../../../test/builders/plan-files.js";
import { check } from "./check.js";

it.each([
  ["addresses: [10.1.0.2/24]", ["10.0.0.53 in line 6"]],
  ["addresses: [10.0.0.2/24]", []],
  ["dhcp4: true", []],
])(
  "From files alone, `check` reports a DNS server only if it is certainly out of reach: %s",
  (line, expected) => {
    const files = {
      "pointsman.yaml":
        "version: 1\nname: f\nhosts:\n  n1: { configuration: [{ netplan: n1.yaml }] }\nsegments:\n  lan: { ports: [{ host: n1, link: e0 }] }\n",
      "n1.yaml": `network:\n  version: 2\n  ethernets:\n    e0:\n      ${line}\n      nameservers: { addresses: [10.0.0.53] }\n`,
    };
    const result = withFiles(files, (tree) =>
      check({ kind: "fleet", file: join(tree, "pointsman.yaml"), tree }),
    );
    const found = result.ok ? result.value.findings.filter(({ rule }) => rule === "dns-server-dead") : null;
    expect(found?.map(({ subject, source }) => `${subject} in line ${source?.line}`)).toEqual(expected);
  },
);

it("`check` reads the DNS servers of the files that a host reads, and of no others", () => {
  const files = {
    "pointsman.yaml":
      "version: 1\nname: f\nhosts:\n  n1: { configuration: [{ ifupdown: interfaces }] }\nsegments:\n  lan: { ports: [{ host: n1, link: e0 }] }\n",
    interfaces: "source interfaces.d/*.cfg\n",
    "interfaces.d/e0.cfg":
      "auto e0\niface e0 inet static\n  address 10.1.0.2/24\n  dns-nameservers 10.0.0.53\n",
    "interfaces.d/e0.saved": "iface e0 inet manual\n  dns-nameservers 10.0.0.54\n",
  };
  const found = checkFiles(files).findings.filter(({ rule }) => rule === "dns-server-dead");
  expect(found.map(({ subject }) => subject)).toEqual(["10.0.0.53"]);
});
