import { expect, it } from "vitest";
import type { ConfigurationFile } from "#model/index.js";
import { treeOf } from "../../../test/contract/files.js";
import { readFormat } from "./read-configurations.js";
import { recordingTree } from "./recording-tree.js";

const FILE: ConfigurationFile = {
  dialect: "netplan",
  path: "n",

  source: { file: "fleet", line: 1, column: 1 },
};
const withMtu = (mtu: number): string => `network: { version: 2, ethernets: { e0: { mtu: ${mtu} } } }\n`;

it("The same files are parsed once, and opened each time.", () => {
  const first = readFormat(treeOf({ "n/a.yaml": withMtu(1400) }), FILE);
  const recording = recordingTree(treeOf({ "n/a.yaml": withMtu(1400) }));
  expect(readFormat(recording, FILE)).toBe(first);
  expect([...recording.opened]).toEqual(["n/a.yaml"]);
});

it.each([
  ["another text", { "n/a.yaml": withMtu(1300) }],
  ["one more file", { "n/a.yaml": withMtu(1400), "n/b.yaml": withMtu(1300) }],
])("Files with %s are parsed again.", (_, files) => {
  readFormat(treeOf({ "n/a.yaml": withMtu(1400) }), FILE);
  const operations = readFormat(treeOf(files), FILE).steps.map(({ operation }) => operation);
  expect(operations).toContainEqual({ kind: "link-mtu", link: "e0", mtu: 1300 });
});
