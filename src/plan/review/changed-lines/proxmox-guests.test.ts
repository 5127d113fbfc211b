import { expect, it } from "vitest";
import { ENABLED, open, withProxmox } from "../../../../test/rule-files/fleets.js";
import { findChangedReadings } from "./changed-readings.js";

it("A changed rule of a Proxmox node is no change of its guest", () => {
  const networkWith = (rules: string) => open(withProxmox(ENABLED, `[RULES]\n${rules}`, ENABLED)).network;
  const changed = findChangedReadings(networkWith(""), networkWith("IN SSH(ACCEPT)"));
  expect(changed.map(({ host }) => host.id)).toEqual(["r"]);
});
