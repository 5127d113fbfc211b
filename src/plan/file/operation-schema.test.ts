import { describe, expect, it } from "vitest";
import { linkName, type Operation } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { operationSchema } from "./operation-schema.js";

const br0 = buildHost("h", { links: { br0: { type: { kind: "bridge", isVlanAware: true } } } }).links[1];

describe("operationSchema", () => {
  it("refuses a step from one kind of setting to another", () => {
    const from = { kind: "backend", backend: "vxlan", isAgent: false };
    const to = { kind: "endpoint", tlsSans: [], earlySans: [], server: null, holder: null };
    const expected = { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [] };
    const restart = { kind: "owner-acts", service: "k3s", isRestart: true, announced: null, expected };
    expect(operationSchema.safeParse({ ...restart, settings: { from, to } }).error?.issues).toMatchObject([
      { path: ["settings"] },
    ]);
  });

  it("round-trips links with VLANs, and forwarding entries with all their flags", () => {
    const entry = {
      mac: mac([2, 0, 0, 0, 0, 9]),
      link: linkName("flannel.1"),
      master: null,
      vlan: null,
      remote: ip("10.0.0.9"),
      isPermanent: true,
      isStatic: true,
      isSticky: false,
    };
    const operations: Operation[] = [
      { kind: "fdb-append", entry },
      { kind: "fdb-delete", entry: { ...entry, isPermanent: false } },
      ...(br0 === undefined
        ? []
        : [
            {
              kind: "link-add" as const,
              link: { ...br0, bridgeVlans: { pvid: 1, untagged: [1], tagged: [10, 20] } },
            },
          ]),
    ];
    expect(operations).toHaveLength(3);
    for (const operation of operations) {
      expect(operationSchema.parse(operationSchema.encode(operation))).toEqual(operation);
    }
  });
});
