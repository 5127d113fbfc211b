import fc from "fast-check";
import { expect, it } from "vitest";
import { isCollection, isPair, isScalar, parseDocument } from "yaml";
import { parseSimpleYaml } from "#formats/yaml/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { endOf, openYaml, startOf } from "./edit-yaml.js";

const SAMPLE = `---
network: # née ]
  "e 0":
    addresses: [10.0.0.1/24, '::1]', [ ], ]
    routes:
    - to: default  # }
      via: ""
    -   { to: [a b], 'via': {} }

  last:
    - -1`;

function outline(node: unknown): unknown {
  if (isPair(node)) return [outline(node.key), outline(node.value)];
  const content = isCollection(node)
    ? [node.flow === true, node.items.map(outline)]
    : isScalar(node) && [node.value, node.type];
  return [startOf(node), endOf(node), content];
}

it("The nodes of simple YAML begin and end where those of the full parser do.", () => {
  const piece = fc.constantFrom(..." \n#,[]{}\"'a", "", "- ", ": ", "\n  ");
  fc.assert(
    fc.property(fc.nat(SAMPLE.length), fc.nat(2), piece, (at, gone, added) => {
      const text = SAMPLE.slice(0, at) + added + SAMPLE.slice(at + gone);
      fc.pre(parseSimpleYaml(text, "a") !== null);
      const { contents } = parseDocument(text, { schema: "failsafe" });
      expect(outline(openYaml("a", text)?.root)).toEqual(outline(contents));
    }),
    { numRuns: runs(200) },
  );
});
