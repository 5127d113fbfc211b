import { expect, it } from "vitest";
import { readSnapshot, renderSnapshot, withoutBondState } from "#formats/iproute2/index.js";
import { applyOperation, type Host, linkName, type Operation, treeOf } from "#model/index.js";
import { buildHost, buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { classifyHosts } from "./classes.js";

function bonded(active: string | null): HostSketch {
  const port = (name: string) => ({
    on: "lan",
    master: "bond0",
    ...(active && { bondState: name === active ? ("active" as const) : ("backup" as const) }),
  });
  return {
    links: { bond0: { type: { kind: "bond", mode: "active-backup" } }, e0: port("e0"), e1: port("e1") },
  };
}

const statesOf = ({ links }: Host): readonly string[] => links.flatMap(({ bondState }) => bondState ?? []);
const filesOf = (active: string | null) => new Map(renderSnapshot(buildSnapshot({ a: bonded(active) })));

it("A stored snapshot keeps the active port, and compares with one that lacks it", () => {
  const read = readSnapshot(treeOf(filesOf("e1")));
  expect(read.ok && [...read.value.snapshot.hosts.values()].flatMap(statesOf)).toEqual(["backup", "active"]);
  const [seen, unseen] = ["e1", null].map((active) =>
    JSON.parse(filesOf(active).get("hosts/a/addr.json") ?? ""),
  );
  expect(seen.map(withoutBondState)).toEqual(unseen);
});

it("Hosts are of one class only if the same port is active", () => {
  const { hosts, segments } = buildSnapshot({ a: bonded("e0"), b: bonded("e0"), c: bonded("e1") });
  const [a, b, c] = classifyHosts(
    [...hosts.values()].map((host) => ({ id: host.id, stages: [host] })),
    segments,
  ).names;
  expect([a === b, a === c]).toEqual([true, false]);
});

it.each<[Operation, number]>([
  [{ kind: "link-mtu", link: linkName("bond0"), mtu: 9000 }, 2],
  [{ kind: "link-set", link: linkName("bond0"), attribute: "bond.primary", value: "e1" }, 0],
  [{ kind: "link-down", link: linkName("e0") }, 0],
  [{ kind: "link-master", link: linkName("e0"), master: null }, 0],
])("After %j the state of %i ports is known", (operation, count) => {
  const after = applyOperation(buildHost("a", bonded("e0")), operation);
  expect(after.ok && statesOf(after.value).length).toBe(count);
});
