import { afterAll, describe, expect, it } from "vitest";
import { linkName, type Operation, operation } from "#model/index.js";
import { FAMILIES, parseIPv4 } from "#model/ip/index.js";
import { play, runSequence } from "./campaign.js";
import { sweepNamespaces } from "./kernel-host.js";

/** Seeds of the run: 25 by default; `POINTSMAN_SEQUENCES=600 POINTSMAN_FIRST_SEED=1000` is a long one. */
const sequences = Number(process.env["POINTSMAN_SEQUENCES"] ?? 25);
const firstSeed = Number(process.env["POINTSMAN_FIRST_SEED"] ?? 1);

function requireRoot(): void {
  if (process.getuid?.() !== 0) {
    throw new Error(
      "Expected to run as root, because network namespaces are made; run `sudo npx vitest run test/lab-operations`.",
    );
  }
}

afterAll(sweepNamespaces);

describe("applyOperation and the kernel", () => {
  it.for(FAMILIES)(
    `agree on every answer and every state of ${sequences} random $name sequences`,
    {
      timeout: 600_000 + sequences * 2_000,
    },
    (family) => {
      requireRoot();
      let operations = 0;
      for (let seed = firstSeed; seed < firstSeed + sequences; seed += 1) {
        const { operations: done, found } = runSequence(seed, family);
        operations += done;
        expect.soft(found, `seed ${seed}`).toBeNull();
      }
      console.log(`Compared ${operations} ${family.name} commands.`);
      expect(operations).toBeGreaterThanOrEqual(sequences);
    },
  );

  it("agree on a default that reaches only links without address", () => {
    requireRoot();
    const ip = parseIPv4("10.0.0.1");
    if (ip === null) throw new Error("a constant of the test is wrong");
    const sequence: readonly Operation[] = [
      { kind: "address-add", address: operation.address({ link: linkName("e0"), ip, length: 8 }) },
      { kind: "sysctl", key: "conf.default.rp_filter", value: 1 },
    ];
    expect(play((_, index) => sequence[index] ?? null, [])).toBeNull();
  });
});
