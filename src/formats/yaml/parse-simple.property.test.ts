import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { parseSimpleYaml } from "./parse-simple.js";
import { parseAnyYaml } from "./parse-yaml.js";

const SAMPLES = [
  `# A node, née "one"
---
network:
  version: 2 # the only one

  ethernets:
    # first
    "e 0":
      addresses: [10.0.0.1/24, '2001:db8::1/64', fe80::1/64 ]
      routes:
      - to: default
        via: 10.0.0.254
      -   { to: 10.1.0.0/16, via: 10.0.0.2, on-link: true }
      nameservers: {}
`,
  `hosts:
  a: { ssh: root@a.lan, configuration: [{ netplan: ./a.yaml }, []], macs: { e0: 52:54:00:00:00:01 } }
add:
  - 10.0.0.0/8 via 10.0.0.1
  # why
  - --flag=a,b
  - k:
      - "#"
    l:
    - m
last: -1`,
];

const PIECES = [
  ..." \n\t\r:-#,[]{}\"'\\&*!|>?%@a.",
  "",
  "  ",
  ": ",
  "- ",
  " #",
  "\n  ",
  "\n---\n",
  "\n...\n",
  "\n#\n",
  "to: ",
];
const damage = fc.tuple(fc.nat(400), fc.nat(3), fc.constantFrom(...PIECES));

it.each(SAMPLES)("Typical YAML is simple: sample %#.", (text) => {
  expect({ tree: parseSimpleYaml(text, "a.yaml"), problems: [] }).toEqual(parseAnyYaml(text, "a.yaml"));
});

it("Any text parsed as simple YAML has the same tree as with the full parser, and no problems.", async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(...SAMPLES),
      fc.array(damage, { minLength: 1, maxLength: 3 }),
      (sample, damages) => {
        const text = damages.reduce((now, [place, gone, added]) => {
          const at = place % (now.length + 1);
          return now.slice(0, at) + added + now.slice(at + gone);
        }, sample);
        const tree = parseSimpleYaml(text, "a.yaml");
        if (tree !== null) expect({ tree, problems: [] }).toEqual(parseAnyYaml(text, "a.yaml"));
      },
    ),
    { numRuns: runs(3000) },
  );
});
