import { describe, expect, it } from "vitest";
import type { Caveat } from "#plan/file/index.js";
import { caveatLines } from "./caveat-text.js";
import { describeStrategy } from "./guarantee-text.js";
import type { PlanView } from "./plan-view.js";

const TRAFFIC = "All traffic that works now keeps working in every intermediate state";
const CLUSTER = { name: "c", servers: ["a"], agents: [] };

function headline(kind: Caveat["kind"] | null, strategy: PlanView["strategy"] = "live"): string {
  const caveats = kind === null ? [] : [{ kind, message: "x" }];
  return describeStrategy({ strategy, clusters: [CLUSTER], caveats });
}

describe("describeStrategy", () => {
  it("gives a guarantee for the cluster only if nothing about it is unknown", () => {
    expect(headline(null)).toBe(`${TRAFFIC}. The cluster keeps running.`);
    expect(headline("by-hand")).toContain("The cluster keeps running");
  });

  it.each([
    ["distribution", "pod network"],
    ["restart", "next restart"],
    ["setting", "changed settings"],
    ["quorum", "quorum"],
  ] as const)("names what a caveat of %s leaves open", (kind, text) => {
    for (const strategy of ["live", "rolling-stop", "full-stop"] as const) {
      expect(headline(kind, strategy)).toMatch(new RegExp(`Not proved for the cluster .*${text}\\.$`));
      expect(headline(kind, strategy).includes("etcd members")).toBe(
        strategy === "live" && kind !== "quorum",
      );
    }
  });

  it("excludes the moment of a restart from the guarantee if pod traffic may stop", () => {
    expect(headline("pod-gap")).toMatch(/^All other traffic/);
  });

  it("claims no more about the cluster than its caveats allow", () => {
    expect(headline("unsupported")).toBe(`${TRAFFIC}. One server is down at a time, and etcd keeps quorum.`);
    expect(headline("api-away")).toMatch(/^All other traffic [^.]*\.$/);
  });

  it("excludes flows that an invariant exempts from the guarantee", () => {
    expect(headline("freed")).toBe(
      `${TRAFFIC}, except for flows that an invariant exempts. The nodes can always reach each other.`,
    );
  });

  it("does not call an accepted loss an invariant", () => {
    const caveats = [{ kind: "freed", message: "", waiver: "a-to-10.0.0.9" } as const];
    expect(describeStrategy({ strategy: "live", clusters: [], caveats })).toBe(
      `${TRAFFIC}, except for the accepted losses.`,
    );
  });

  it("mentions only flows if there is no cluster", () => {
    expect(describeStrategy({ strategy: "live", clusters: [], caveats: [] })).toBe(`${TRAFFIC}.`);
  });
});

describe("caveatLines", () => {
  it("says that no firewall was checked if the plan file predates caveats", () => {
    expect(caveatLines({})).toEqual([expect.stringContaining("Firewalls were not checked")]);
    expect(caveatLines({ caveats: [] })).toEqual([]);
  });
});
