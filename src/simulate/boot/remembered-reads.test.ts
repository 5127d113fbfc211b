import { expect, it } from "vitest";
import { CONFIG_FORMATS } from "#formats/index.js";
import { MANY_FILES } from "#formats/reading/index.js";
import { type ConfigurationFile, type HostFacts, hostId } from "#model/index.js";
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

it.each([
  ["networkd", "network", "[Match]\nName=e#\n[Link]\nMTUBytes=@\nOdd=1\n"],
  [
    "networkmanager",
    "nmconnection",
    "[connection]\nid=e#\ntype=dummy\ninterface-name=e#\nautoconnect=odd\n[ethernet]\nmtu=@\n",
  ],
] as const)(
  "A large directory of %s with one edited file is read as if for the first time.",
  (dialect, suffix, text) => {
    const read = (mtu: string, host: HostFacts) => {
      const files = Array.from({ length: MANY_FILES + 1 }, (_, n) => [
        `n/e${n}.${suffix}`,
        text.replaceAll("#", String(n)).replace("@", n === 7 ? mtu : "1400"),
      ]);
      return CONFIG_FORMATS[dialect]({ ...treeOf(Object.fromEntries(files)), host }, "n");
    };
    const host: HostFacts = { id: hostId("a"), os: "debian", versions: {}, ports: [] };
    const [first, edited] = [read("1400", host), read("1300", host)];
    expect(first.issues).not.toEqual([]);
    expect(edited).not.toEqual(first);
    expect(edited).toEqual(read("1300", { ...host }));
  },
);
