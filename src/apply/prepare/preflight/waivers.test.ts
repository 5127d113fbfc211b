import { describe, expect, it } from "vitest";
import type { PreflightCheck } from "#apply/engine/index.js";
import { say } from "../messages.js";
import { failed } from "./checks/finding.js";
import { listUnusedWaivers, waive } from "./waivers.js";

const FINDING = failed("k3s changes.", "Deploy it first.", "k3s-1.32.1");
const CHECK: PreflightCheck = {
  ...FINDING,
  name: "c",
  waivers: ["k3s-1.32.1", "linux-6.12"],
};

describe("--accept", () => {
  it("turns the failure of that name into a warning", () => {
    expect(waive(FINDING, ["k3s-1.32.1"]).outcome).toBe("warning");
  });

  it.each(["k3s", "k3s-1.33.0", "c", ""])("does not waive it by the name `%s`", (name) => {
    expect(waive(FINDING, [name])).toBe(FINDING);
  });

  it("warns of a name that nothing has", () => {
    const unused = listUnusedWaivers([CHECK], ["linux-6.12", "linux"]);
    expect(unused.map(({ detail }) => detail)).toEqual([expect.stringContaining("`--accept linux`")]);
  });

  it("is printed with the stop, for each difference", () => {
    const { kind, hint } = say.checksFailed([CHECK]);
    expect(kind).toBe("refused");
    expect(hint).toContain("`--accept k3s-1.32.1 --accept linux-6.12`");
  });
});
