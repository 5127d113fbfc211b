import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SOFTWARE } from "#model/software/index.js";
import { ROOT } from "./root.js";

it("The manual gives the overhead that each mode of Calico, Canal and Cilium has in its record", () => {
  const page = readFileSync(join(ROOT, "docs/cluster.md"), "utf8");
  const rows = [...page.matchAll(/^\| (\w+), (\w+)[^|]*\|[^|]*\| (\d+) \|$/gm)];
  const recorded = rows.map(([, software, mode]) => {
    const modes = SOFTWARE.find(({ name }) => name === software)?.podNetwork?.modes;
    return `${software} ${mode} ${modes?.find(({ name }) => name === mode)?.overhead}`;
  });
  expect(recorded).toEqual(rows.map((row) => row.slice(1).join(" ")));
  expect(recorded).toContain("Cilium WireGuard 95");
});
