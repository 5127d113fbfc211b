import { expect, it } from "vitest";
import { err, hostId, need, ok } from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { BUILD, changedFile } from "../../../../test/run/run-parts.js";
import { say } from "./messages.js";
import { type PersistRequest, persistItems } from "./persist-items.js";

const A = hostId("a");
const persist = (files: ChangedFile[], more: Partial<PersistRequest> = {}) =>
  persistItems({ host: A, files, tree: need(BUILD.openTree()), system: null, restarts: false, ...more });
const written = (name: string) => ({ kind: "file", path: `/etc/${name}`, before: "old", text: "new" });
const K3S = changedFile("a", "k3s");

it.each([
  [true, { isEarly: true }],
  [false, {}],
])("Only the file of k3s is written early, if the node restarts (%s)", (restarts, early) => {
  expect(need(persist([K3S, changedFile("a", "ifupdown")], { restarts }))).toEqual([
    { ...written("k3s"), ...early },
    written("ifupdown"),
    { kind: "check", platform: "ifupdown2" },
  ]);
});

it("A module of the host's /etc/nixos is written along with the system", () => {
  const module = { ...changedFile("a", "nixos"), at: "/etc/nixos/configuration.nix" };
  expect(need(persist([module], { system: "/s" }))).toMatchObject([
    { kind: "file", path: "/etc/nixos/configuration.nix", text: "new" },
    { kind: "nixos-system" },
  ]);
});

it("NixOS modules are written as a system, and need one", () => {
  const files = [changedFile("a", "nixos"), K3S];
  expect(need(persist(files, { system: "/s" }))).toEqual([
    written("k3s"),
    { kind: "nixos-system", system: "/s" },
  ]);
  expect(persist(files)).toEqual(err(say.systemsMissing([A])));
});

it.each<[Partial<ChangedFile>, unknown]>([
  [{ after: null }, ok([{ kind: "file-delete", path: "/etc/k3s", before: "old" }])],
  [{ after: null, before: null }, err(say.otherText(K3S))],
  [{ after: "0" }, err(say.otherText(K3S))],
  [{ at: null }, err(say.placeUnknown(K3S))],
])("A file with %j is deleted or refused", (more, expected) => {
  expect(persist([{ ...K3S, ...more }])).toEqual(expected);
});

it("A file that has left the directory is refused", () => {
  expect(persist([K3S], { tree: { read: () => null, list: () => [] } })).toEqual(err(say.otherText(K3S)));
});
