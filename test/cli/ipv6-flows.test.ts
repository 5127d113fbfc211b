import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { buildSnapshot } from "../builders/fleet-builder.js";
import { withIpv6 } from "../builders/ipv6-builder.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-ipv6-"));
  for (const name of ["dual", "only"]) {
    const host = (n: number) => ({
      links: { e0: { on: "s", addresses: name === "dual" ? [`10.0.0.${n}/24`] : [] } },
    });
    const snapshot = withIpv6(buildSnapshot({ a: host(1), b: host(2) }), {
      a: ["addr fd00::1/64 dev e0"],
      b: ["addr fd00::2/64 dev e0", "addr fd00::3/64 dev e0 tentative"],
    });
    writeFiles(join(folder, name), Object.fromEntries(renderSnapshot(snapshot)));
  }
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function run(line: string): Promise<string> {
  const { stdout, stderr } = await runHere(folder, line.split(" "));
  return stdout + stderr;
}

describe("IPv6 flows on the command line", () => {
  it.each([
    ["trace a b --snapshot dual", "a to 10.0.0.2 (b): delivered"],
    ["trace a b --snapshot dual --ipv6", "a to fd00::2 (b): delivered"],
    ["trace a FD00:0::2 --snapshot dual", "a to fd00::2 (b): delivered"],
    ["trace fd00::1 b --snapshot dual", "a to fd00::2 (b): delivered"],
    ["trace a b --snapshot only", "a to fd00::2 (b): delivered"],
    ["trace a fe80::1 --snapshot only", "a to fe80::1: unknown"],
    ["trace 10.0.0.1 fd00::2 --snapshot dual", "is an IPv4 address, but"],
    ["matrix --snapshot dual", "This is IPv4 only."],
    ["matrix --snapshot dual --ipv6", "no neighbour advertisement for fd00::3"],
    ["matrix --snapshot dual --to fd00::9", "8 flows: 4 delivered, 4 lost."],
    ["matrix --snapshot only", "6 flows: 4 delivered, 2 lost."],
    ["matrix --snapshot only --json --ipv6", '"to":"fd00::2"'],
    ["report --snapshot dual", "2 of 10 flows fail"],
  ])("`%s` says: %s", async (line, expected) => {
    expect(await run(line)).toContain(expected);
  });

  it.each(["dual", "only"])("the JSON of a matrix has none unless asked (%s)", async (name) => {
    expect(await run(`matrix --snapshot ${name} --json`)).toMatch(/^(?!.*fd00).*"flows"/s);
  });
});
