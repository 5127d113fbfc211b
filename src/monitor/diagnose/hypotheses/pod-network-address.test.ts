import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { type Recording, recordedCalico } from "../../../../test/builders/recorded-calico.js";
import { diagnoseNetwork } from "../fleet/diagnose-network.js";

/** `diagnose` does not collect the pod network's settings. */
function diagnose(recording: Recording, observed: "lost" | "delivered", to: string) {
  const pairs = [{ from: hostId("w1"), to: ip(to), probe: { kind: "echo" } as const, observed, why: "" }];
  const network: Network = {
    ...{ snapshot: recordedCalico(recording, null), fleet: null, tree: null, configurations: new Map() },
    ...{ issues: [], assumptions: [], damage: [], measurement: { at: "2026-12-01T03:00:00Z", pairs } },
    placeOf: (source) => source,
  };
  return diagnoseNetwork({ network, tryChange: () => false }).diagnosis;
}

it("The address that Calico has chosen is the cause if no other node reaches it", () => {
  const { causes, symptoms = [] } = diagnose("wrong-address", "lost", "192.168.77.22");
  expect(symptoms.length).toBeGreaterThan(0);
  expect(causes).toMatchObject([
    {
      class: "vxlan-wrong-source",
      hosts: ["w2"],
      summary: expect.stringContaining("Calico on `w2` uses `192.168.77.22`"),
      explains: { symptoms: symptoms.length },
    },
  ]);
});

it("A healthy Calico is not suspected", () => {
  expect(diagnose("healthy", "delivered", "10.10.0.22").causes).toEqual([]);
});
