import { describe, expect, it } from "vitest";
import { type Host, hostId } from "#model/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { memberNotRunning } from "./member-not-running.js";

const RUNS = { listening: [2380, 6443] };

function buildCluster(s1: Partial<Host>, s2: Partial<Host>, role: "server" | "agent" = "server") {
  const sketch = (address: string) => ({ links: { e0: { addresses: [address] } } });
  const built = buildSnapshot({ s1: sketch("10.0.0.1/24"), s2: sketch("10.0.0.2/24") });
  const hosts = [...built.hosts].map(
    ([id, host]) => [id, { ...host, ...(id === hostId("s1") ? s1 : s2) }] as const,
  );
  const configurations = configure({ s1: { k3s: k3s({ role }) }, s2: { k3s: k3s({ role }) } });
  return { snapshot: { ...built, hosts: new Map(hosts) }, configurations };
}

describe("member-not-running", () => {
  it("names a server that does not listen while another one does", () => {
    expect(lines(runRule(memberNotRunning, buildCluster(RUNS, {})))).toEqual([
      "error s2: Server `s2` in cluster `k3s` is not running: it is not listening on any cluster port.",
    ]);
  });

  it("says nothing of a server that was not reached", () => {
    const unmodelled = [
      { code: "live/no-state", severity: "unmodelled", message: "", source: null, hint: "" },
    ] as const;
    expect(runRule(memberNotRunning, buildCluster(RUNS, { unmodelled }))).toEqual([]);
  });

  it("only warns of an agent", () => {
    const given = buildCluster({ listening: [10250] }, {}, "agent");
    expect(runRule(memberNotRunning, given)).toMatchObject([{ severity: "warning", host: "s2" }]);
  });

  it.each([
    ["all listen", RUNS, RUNS],
    ["nobody looked", {}, {}],
    ["nothing is known of the host", RUNS, { addresses: [] }],
  ])("reports nothing if %s", (_, s1, s2) => {
    expect(runRule(memberNotRunning, buildCluster(s1, s2))).toEqual([]);
  });

  it("says nothing of the target of a change, whose hosts may come from files", () => {
    const given = buildCluster(RUNS, {});
    expect(runRule(memberNotRunning, { ...given, today: given.snapshot })).toEqual([]);
  });
});
