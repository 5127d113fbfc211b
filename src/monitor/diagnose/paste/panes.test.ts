import { expect, it } from "vitest";
import { parsePieces } from "./pieces.js";

const outline = (...lines: readonly string[]): readonly string[] =>
  parsePieces({ file: "-", text: lines.join("\n"), host: null }).map(
    (piece) => `${piece.host}|${piece.command}|${piece.lines.map(({ text }) => text).join("/")}`,
  );

it.each(["│", "|"])("Panes on both sides of %s are read one after the other", (bar) => {
  expect(
    outline(
      `n1$ ip route                    ${bar}n2$ ip route`,
      `default via 10.1.0.254 dev eth0 ${bar}default dev wg0`,
    ),
  ).toEqual(["n1|ip route|default via 10.1.0.254 dev eth0", "n2|ip route|default dev wg0"]);
});

it("A pane does not continue the command of the pane above it", () => {
  expect(outline("n1$ ip route", "a", "─".repeat(40), "b")).toEqual(["n1|ip route|a", "this host||b"]);
});

it("A line that a pane has broken is joined, and one that just fits is not", () => {
  expect(
    outline(
      "eth0          UP     10.1.0.1/2│",
      "4                              │",
      "default via 10.1.0.254 dev eth0│",
      "10.1.0.0/24 dev eth0           │",
    ),
  ).toEqual(["this host||eth0 UP 10.1.0.1/24/default via 10.1.0.254 dev eth0/10.1.0.0/24 dev eth0"]);
});

it("The cells of a table stay in their row", () => {
  expect(
    outline("┌──────┬────┐", "│ eth0 │ UP │", "├──────┼────┤", "│ eth1 │ UP │", "└──────┴────┘"),
  ).toEqual(["this host||eth0 UP/eth1 UP"]);
});

it("The lines of several pods are kept apart", () => {
  expect(outline("n1$ kubectl logs --prefix", "[pod/a/c] one", "[pod/b/c] two").slice(1)).toEqual([
    "pod/a|kubectl logs --prefix|one",
    "pod/b|kubectl logs --prefix|two",
  ]);
});

it("Rules read a daemon's name, but not the time, the host or the process", () => {
  const line = "Jan 04 10:00:00 flannel-1 NetworkManager[1450]: mtu";
  expect(parsePieces({ file: "-", text: line, host: null })).toMatchObject([
    { host: "flannel-1", lines: [{ text: "NetworkManager: mtu", printed: line }] },
  ]);
});

it.each([
  [["k3s server --token S3cr3tS3cr3t│", "S3cr3t                         │"]],
  [["10:00:00 token: S3cr3t"]],
  [["│ token: S3cr3t │"]],
])("The secret in %j is masked", (lines) => {
  expect(outline(...lines).join()).not.toContain("S3cr3t");
});
