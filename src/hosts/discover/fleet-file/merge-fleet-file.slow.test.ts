import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { compact, type TreeMap } from "./described.js";
import { openFleetFile } from "./update-fleet-file.js";

const someOf = (...names: string[]): fc.Arbitrary<string[]> => fc.subarray(names, { minLength: 1 });
const maybe = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(value, { nil: undefined, freq: 2 });
const mapOf = (keys: readonly string[]): TreeMap => Object.fromEntries(keys.map((key) => [key, "x"]));

const host = fc
  .record({
    role: fc.constantFrom("node", "other"),
    ssh: maybe(fc.constantFrom("root@a", "ssh://root@[fd00::1]:22")),
    configuration: maybe(someOf("a", "b", "c").map((paths) => paths.map((k3s) => ({ k3s })))),
    drivers: maybe(someOf("eth0", "eth1", "eth2").map(mapOf)),
    versions: maybe(fc.constantFrom("3.0.0", "3.10").map((netplan) => ({ netplan }))),
    device: maybe(someOf("forwards", "answers").map(mapOf)),
  })
  .map((entries) => compact({ ...entries }));

/** Findings for the given number of hosts, each with a port on one of three segments. */
function fleet(count: number, hasCluster: boolean): fc.Arbitrary<TreeMap> {
  const one = fc.tuple(host, fc.constantFrom("lan", "dmz", "wan"), maybe(fc.constantFrom(20, 30)));
  return fc.array(one, { minLength: count, maxLength: count }).map((hosts) => {
    const ports = (name: string): readonly TreeMap[] =>
      hosts.flatMap(([, segment, vlan], index) =>
        segment === name ? [compact({ host: `h${index}`, link: "eth0", vlan })] : [],
      );
    return compact({
      version: 1,
      hosts: Object.fromEntries(hosts.map(([facts], index) => [`h${index}`, facts])),
      segments: Object.fromEntries(hosts.map(([, name]) => [name, { ports: ports(name) }])),
      clusters: hasCluster ? { k3s: { servers: hosts.map((_, index) => `h${index}`) } } : undefined,
    });
  });
}

function update(text: string | null, now: TreeMap, last: TreeMap): string {
  const file = openFleetFile(text);
  if (!file.ok) throw new Error(file.error);
  const comments = [{ path: ["hosts", "h1"], text: "Guessed." }];
  return file.value.update({ tree: now, comments }, { tree: last, comments: [] }).text;
}

/** New items are appended, so list order is irrelevant. */
function unordered(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => JSON.stringify(item)).sort();
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, unordered(one)]));
}

const FORMS: Readonly<Record<string, (tree: TreeMap) => string>> = {
  "as it was written": (tree) => update(null, tree, {}),
  "without its last line break": (tree) => update(null, tree, {}).trimEnd(),
  "with a line for each value": (tree) => stringify(tree, { indentSeq: false }),
  "between braces": (tree) =>
    Object.entries(tree)
      .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
      .join(""),
};

describe("A fleet file containing the previous findings", () => {
  it.each(Object.entries(FORMS))(
    "is updated to the current findings, however many edits coincide: %s",
    async (_, write) => {
      const runs = fc
        .tuple(fc.integer({ min: 1, max: 3 }), fc.nat(2), fc.boolean())
        .chain(([count, more, hasCluster]) => fc.tuple(fleet(count, false), fleet(count + more, hasCluster)));
      await fc.assert(
        fc.property(runs, ([last, now]) => {
          expect(unordered(parse(update(write(last), now, last)))).toEqual(unordered(now));
        }),
        { seed: 17, numRuns: 30 },
      );
    },
  );

  it("keeps an empty list if the last item is removed", () => {
    const last = { hosts: { a: { configuration: [{ k3s: "a" }] } } };
    const now = { hosts: { a: { configuration: [] } } };
    expect(parse(update(update(null, last, {}), now, last))).toEqual(now);
  });
});
