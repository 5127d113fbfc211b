import { describe, expect, it } from "vitest";
import { buildMatrix } from "./build-matrix.js";
import type { ShownFlow } from "./flow-set.js";
import { PacketPaths } from "./packet-paths.js";

describe("buildMatrix", () => {
  it.each([
    [2, ["a", "b", "Service 0", "Service 1"]],
    [11, ["a", "b", "11 other targets"]],
  ])("does not count %i Services as hosts", (length, names) => {
    const flows = Array.from({ length }, (_, at) => `Service ${at}`).map(
      (to): ShownFlow => ({
        from: "a",
        to,
        address: to,
        probe: "test",
        count: 1,
        fates: ["delivered"],
        tone: "good",
      }),
    );
    const hosts = { snapshot: null, names: ["a", "b"], roleOf: () => "host", ownerOf: String };
    const [matrix] = buildMatrix(
      { title: "", label: ["observed"], basis: "", flows },
      hosts,
      new PacketPaths(null),
    );
    expect(matrix).toMatchObject({ names });
  });
});
