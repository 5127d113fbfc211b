import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readReadyPlan } from "#apply/prepare/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { ROOT } from "../../../test/repository/root.js";
import { parsePlanFile } from "./read.js";

/** Byte for byte as written by version 0.1.0, which treated flannel's links and entries as the host's own. */
const STORED = join(ROOT, "src/plan/file/fixtures/version-0.1.0-vxlan-to-host-gw.json");

describe("A plan file that version 0.1.0 has stored", () => {
  it("opens intact and is proved as it was then", () => {
    const read = parsePlanFile(readFileSync(STORED, "utf8"), STORED);
    if (!read.ok) throw new Error(read.error.message);
    expect(read.value.isIntact).toBe(true);
    expect(reprovePlan(read.value)).toMatchObject({
      kind: "proved",
      phases: [
        { states: "343", flows: 39 },
        { states: "8", flows: 30 },
      ],
    });
  });

  it("is not applied if its commands touch what flannel owns", () => {
    const ready = readReadyPlan(STORED);
    expect(ready).toMatchObject({ ok: false, error: { kind: "refused" } });
    const message = ready.ok ? "" : ready.error.message;
    expect(message).toContain("settings that other software manages");
    expect(message).toContain("`s1`: `ip route replace 10.42.1.0/24 via 192.168.88.12 dev eth0`");
  });
});
