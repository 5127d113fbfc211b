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

it.each([
  ["hwaddress 02:00:00:00:00:01", [false, true, false]],
  ["hwaddress 02:00:00:00:00:01\n post-up ip link set dev e0 up", [false, true, false]],
  ["hwaddress 02:00:00:00:00:01\n post-up ip link set dev e0 up\n up ip l set e1 up", [false, false, false]],
  ["mtu 9000", [false, false, false]],
])("Under ifupdown2, a bond with `%s` has a warning if a boot may leave a port down", (lines, expected) => {
  const tree = treeOf(new Map([["f", `auto b\niface b inet manual\n bond-slaves e0 e1\n ${lines}\n`]]));
  const isWarned = TOOLS.map((versions) =>
    readIfupdown({ ...tree, host: { id: hostId("h"), os: "debian", versions, ports: [] } }, "f").issues.some(
      ({ code }) => code === "ifupdown/ports-left-down",
    ),
  );
  expect(isWarned).toEqual(expected);
});
