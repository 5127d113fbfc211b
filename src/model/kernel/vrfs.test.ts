import { describe, expect, it } from "vitest";
import { emptyConfiguration } from "../configuration.js";
import { hostId, linkName } from "../identifiers.js";
import { leasesOf } from "../lease.js";
import { type Operation, operation } from "../operation.js";
import { bootHost } from "./boot.js";

describe("A lease on the port of a VRF", () => {
  it("leaves no doubt in the main table", () => {
    const [red, link] = [linkName("red"), linkName("e0")];
    const source = { file: "interfaces", line: 1, column: 1 };
    const operations: readonly Operation[] = [
      { kind: "link-add", link: operation.link({ name: red, type: { kind: "vrf", table: 7 } }) },
      { kind: "link-master", link, master: red },
    ];
    const configuration = {
      ...emptyConfiguration(),
      steps: operations.map(
        (each) => ({ operation: each, source, unit: "e0", onRefusal: "continue" }) as const,
      ),
      dynamicLinks: [{ link, protocol: "dhcp", source }],
    };
    const { host } = bootHost({ id: hostId("a"), configuration, hardware: [], sysctls: new Map() });
    expect(leasesOf(host)[0]?.routes.map(({ table }) => table)).toEqual([7, 7]);
  });
});
