import { expect, it } from "vitest";
import { type HostFacts, hostId, treeOf } from "#model/index.js";
import { readIfupdown } from "./read.js";

const TOOLS: readonly HostFacts["versions"][] = [{ ifupdown: "0.8.41" }, { ifupdown2: "3.0.0" }, {}];

it.each([
  ["bond-slaves e0", "bond-master b", [true, true, true]],
  ["bond-slaves none", "bond-master b", [true, false, true]],
  ["slaves e0", "", [true, false, true]],
  ["bond-ports e0", "", [false, true, true]],
])(
  "A bond with `%s` and a port with `%s` are joined, or a warning says why not",
  (ofBond, ofPort, expected) => {
    const text = `auto e0 b\niface e0 inet manual\n ${ofPort}\niface b inet manual\n bond-mode 1\n ${ofBond}\n`;
    const read = TOOLS.map((versions) =>
      readIfupdown(
        { ...treeOf(new Map([["f", text]])), host: { id: hostId("h"), os: "debian", versions, ports: [] } },
        "f",
      ),
    );
    expect(read.map(({ steps }) => steps.some(({ operation }) => operation.kind === "link-master"))).toEqual(
      expected,
    );
    expect(read.map(({ issues }) => !issues.some(({ code }) => code.endsWith("/ignored-bond-line")))).toEqual(
      expected,
    );
  },
);
