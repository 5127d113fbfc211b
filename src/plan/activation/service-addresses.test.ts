import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { ipv4, ipv6 } from "#model/ip/index.js";
import type { ServiceMoves } from "#model/pools/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { type KubectlLines, steerServices } from "./service-addresses.js";

const at = (number: number) => ipv4(0xc0a80000 + number);
const POOL = { first: at(100), last: at(109) };

/** kubectl lists the Services of the file `$LIST`, and prints each request. */
const KUBECTL = `retry() { "$@"; }; sleep() { :; }
k() { if [ $1 = get ]; then cat $LIST; else echo $2 $6 | sed 's/{.*IP":"//; s/"}}//'; fi; }`;
const OWN = { save: ":", activate: "LIST=after", undo: "LIST=before" };

/** Each Service is `NAME ADDRESSES REQUEST`, before and after the pools change. Returns the exit code and the output. */
function run(line: keyof KubectlLines, moves: Partial<ServiceMoves>, ...lists: readonly string[]) {
  const lines = steerServices(OWN, { lost: [], carried: [], edited: [], ...moves });
  const [before = "", after = ""] = lists.map(
    (list) => `${list.replace(/^/gm, "web ").replaceAll("-", "<none>")}\n`,
  );
  const script = `${KUBECTL}; SAVED=. LIST=before; (${lines.save}) || exit; ${line === "undo" ? "LIST=after;" : ""} ${lines[line]}`;
  return withFiles({ before, after }, (cwd) => {
    const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { cwd, encoding: "utf8" });
    return [status, ...(stdout + stderr).split("\n").flatMap((text) => text.trim() || [])];
  });
}

describe("While pools change, a Service", () => {
  const [OLD, lost] = ["a 192.168.0.105 -", [POOL]];

  it("requests its host number in the new subnet, and must get it", () => {
    const moves = { lost, carried: [{ range: POOL, offset: -256n }] };
    const before = `${OLD}\nother 192.168.0.110 -\ninner - -`;
    expect(run("activate", moves, before, "a 192.167.255.105 192.167.255.105")).toEqual([
      0,
      "service/a 192.167.255.105",
      "service/a",
    ]);
    expect(run("activate", moves, before, "a 192.167.255.100 -")[0]).toBe(1);
  });

  it("does the same in IPv6, and is parked if it has both families", () => {
    const range = { first: ipv6(0xfd01n << 112n), last: ipv6((0xfd01n << 112n) + 0xfffffn) };
    const moves = { lost: [range], carried: [{ range, offset: -1n << 96n }] };
    const before = "a fd01::a:5 -\nb 192.168.0.9,fd01::6 -\nother fd01::10:0 -";
    const after = "a fd00:ffff::a:5 -\nb 192.168.0.9,fd00:ffff::1 -";
    expect(run("activate", moves, before, after)).toEqual([
      0,
      "service/a fd00:ffff::a:5",
      "service/b 192.0.2.255",
    ]);
    expect(run("activate", moves, before, after.replace(":5", ":6"))[0]).toBe(1);
  });

  it("otherwise gives up its address first, and must get another", () => {
    expect(run("activate", { lost }, OLD, "a 192.168.0.200 -")).toEqual([0, "service/a 192.0.2.255"]);
    expect([OLD, "a - -"].map((after) => run("activate", { lost }, OLD, after)[0])).toEqual([1, 1]);
  });

  it("must get the address that its manifest now requests, and keeps that request", () => {
    const edited = [{ name: "web/a", from: null, to: at(107) }];
    expect(run("activate", { edited }, OLD, "a 192.168.0.107 192.168.0.107")).toEqual([0]);
    expect(run("activate", { edited }, OLD, "a 192.168.0.105 192.168.0.107")[0]).toBe(1);
  });

  it("is left alone in a rebuilt block if it has a request of its own, or two addresses", () => {
    const same = "a 192.168.0.105 192.168.0.105\nb fd00::1,192.168.0.106 -";
    expect(run("activate", { carried: [{ range: POOL, offset: 0n }] }, same, same)).toEqual([0]);
  });

  it("must leave a lost range even if its edit names no address", () => {
    expect(run("activate", { lost, edited: [{ name: "web/a", from: null, to: null }] }, OLD, OLD)[0]).toBe(1);
  });

  it.each(["a - - ClusterIP", "a 192.168.1.9 192.168.1.9"])(
    "is left alone once the operator has changed it: %s",
    (now) => {
      expect(run("activate", { lost }, OLD, now)).toEqual([0, "service/a 192.0.2.255"]);
    },
  );

  it("requests its old address in a rollback", () => {
    expect(run("undo", { lost }, OLD, "a 192.168.0.200 -").slice(0, 2)).toEqual([
      0,
      "service/a 192.168.0.105",
    ]);
  });
});
