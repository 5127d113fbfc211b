import { expect, it } from "vitest";
import { randomTrials, runCampaign } from "./campaign.js";
import { randomNetworkd } from "./networkd-files.js";
import { NETWORKD } from "./systemd-tools.js";

it("systemd-networkd leaves the kernel as the reader says.", async () => {
  expect(await runCampaign(NETWORKD, randomTrials(randomNetworkd))).toEqual([]);
});
