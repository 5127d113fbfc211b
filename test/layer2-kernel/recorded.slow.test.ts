import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { bootFiles } from "../real-tools/evaluate.js";
import { ROOT } from "../repository/root.js";
import { compareRecording } from "./recording.js";
import { DAEMONS, STACKS, tabulate } from "./stacks.js";

const RECORDED = join(ROOT, "test/layer2-kernel/recorded");

it("No verdict is wrong on the recorded sites with bonds and VLANs", () => {
  const { collected, unobserved } = compareRecording(join(RECORDED, "sites.json.gz"));
  expect([collected.wrong, unobserved.wrong]).toEqual([[], []]);
  const { unknown, unsteady } = collected;
  expect([unknown.length, unsteady.length, Object.values(collected).flat().length]).toEqual([0, 8, 1204]);
});

it.each(Object.entries(DAEMONS))("A boot gives stacked links the MTUs that %s gave them", (name, daemon) => {
  const layers = STACKS.flat();
  const ports = layers.flatMap((layer) => (layer.kind === "eth" ? layer.name : []));
  const { host } = bootFiles(
    { ...daemon, host: { os: "debian", versions: {} } },
    { name, ports, files: daemon.files(layers) },
  );
  const table = tabulate((link) => host.links.find((each) => each.name === link)?.mtu);
  expect(table).toBe(readFileSync(join(RECORDED, `${name}.txt`), "utf8"));
});
