import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { type ChangeDetails, changeBetween, NO_DETAILS } from "./change.js";
import { fromLibraryEnds, toLibraryEnds } from "./library-networks.js";
import type { Network } from "./network.js";

function networkNamed(name: string): Network {
  return {
    snapshot: { hosts: new Map(), segments: [] },
    ...{ fleet: null, tree: null, configurations: new Map(), issues: [], damage: [] },
    assumptions: [name],
    placeOf: (source) => source,
  };
}

const HOST = hostId("a");
const PLAIN = changeBetween(networkNamed("start"), networkNamed("target"));

/** Details are only passed on, so any value stands for one. */
function some(name: string): never {
  return name as never;
}

const DETAILS: ChangeDetails = {
  liveStart: "state",
  down: { hosts: [HOST], leftOut: [], whole: { ...PLAIN, editsRules: true } },
  quorums: [some("quorum")],
  unreadQuorums: [{ path: "ceph.conf", why: "It is damaged." }],
  opening: new Map([[HOST, some("opening")]]),
  rulesFirst: new Map([[HOST, some("rules")]]),
  editsRules: true,
  requested: new Map([[HOST, some("work")]]),
  isWorkRequested: true,
  renumbered: [some("move")],
  editedPodNetworks: [some("setup")],
  unloaded: { before: [some("now")], after: [some("later")] },
  loaded: [some("loaded")],
  isLoad: true,
  remarks: ["remark"],
  caveats: ["caveat"],
};

it.each([
  ["all details", DETAILS],
  ["no details", NO_DETAILS],
  ["requested work of which nothing is left", { ...NO_DETAILS, isWorkRequested: true }],
  ["nothing to load", { ...NO_DETAILS, isLoad: true }],
])("A change with %s passes through the library unchanged", (_, details) => {
  const change = { ...PLAIN, ...details };
  expect(fromLibraryEnds(toLibraryEnds(change))).toEqual(change);
});

it("The library has each detail on the end where 0.3.0 had it", () => {
  const { before, after } = toLibraryEnds({ ...PLAIN, ...DETAILS });
  const added = (end: Network): string[] => Object.keys(end).filter((key) => !(key in PLAIN.before));
  expect(added(before).sort().join(" ")).toBe("down liveStart opening quorums unloaded");
  expect(added(after).sort().join(" ")).toBe(
    "caveats editedPodNetworks editsRules loaded remarks renumbered requested rulesFirst unloaded",
  );
  expect(before.down?.whole.after.editsRules).toBe(true);
});

it("The way back does not inherit the details of a change", () => {
  const { before, after } = toLibraryEnds({ ...PLAIN, ...DETAILS });
  expect(fromLibraryEnds({ before: after, after: before })).toMatchObject({
    ...{ liveStart: null, down: null, quorums: [] },
    ...{ editsRules: false, isWorkRequested: false, renumbered: [], loaded: [] },
  });
});
