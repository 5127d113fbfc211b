import { join } from "node:path";
import { expect, it } from "vitest";
import { plan } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { buildSnapshot, flannelType } from "../../../../test/builders/fleet-builder.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { node } from "../../../../test/builders/pod-cluster.js";

function whyRefused(tunnel: string): string | undefined {
  const links = { [tunnel]: { type: flannelType("10.0.0.11", "eth0"), mtu: 1450 } };
  const files = Object.entries({ before: 1500, after: 1400 }).flatMap(([end, mtu]) =>
    [...renderSnapshot(buildSnapshot({ n1: node(1, { links }, mtu) }))].map(([path, text]) => [
      join(end, path),
      text,
    ]),
  );
  return withFiles(Object.fromEntries(files), (folder) => {
    const end = (name: string) => ({ kind: "snapshot", directory: join(folder, name) }) as const;
    const made = plan({ from: end("before"), to: end("after") });
    return made.ok && made.value.outcome.kind === "refused" ? made.value.outcome.why : undefined;
  });
}

it("A check that refuses an interface below a tunnel names the pods only if the tunnel is theirs", () => {
  expect(whyRefused("vxlan.calico")).toContain("Running pods and their tunnel keep their MTU.");
  expect(whyRefused("vx0")).toBe("The change would introduce errors.");
});
