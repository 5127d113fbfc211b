import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { describeDevice } from "./describe-device.js";
import { readKnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundDevice } from "./found.js";
import { findGuestTags } from "./guest-tags.js";

it("keeps the prefix length that a device has in the file, which no host can see", () => {
  const gateway: FoundDevice = {
    id: hostId("gw"),
    mac: null,
    addresses: [ip("10.0.0.1"), ip("10.0.0.2")].map((one) => ({ ip: one, length: 16 })),
    answers: true,
    isGateway: false,
    why: "",
  };
  const known = readKnownFleet({ hosts: { gw: { device: { links: { lan: ["10.0.0.1/24"], wan: [] } } } } });
  expect(describeDevice(gateway, { known, isMember: false, guests: findGuestTags([]) })).toMatchObject({
    device: { links: { lan: ["10.0.0.1/24", "10.0.0.2/16"] } },
  });
});
