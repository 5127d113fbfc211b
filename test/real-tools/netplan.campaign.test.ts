import { expect, it } from "vitest";
import { randomTrials, runCampaign } from "./campaign.js";
import { randomNetplan } from "./netplan-files.js";
import { WITH_NETWORK_MANAGER, WITH_NETWORKD } from "./systemd-tools.js";

it("netplan and systemd-networkd leave the kernel as the reader says.", async () => {
  const trials = randomTrials((random) => randomNetplan(random, "networkd"));
  expect(await runCampaign(WITH_NETWORKD, trials)).toEqual([]);
});

it("netplan and NetworkManager leave the kernel as the reader says.", async () => {
  const trials = randomTrials((random) => randomNetplan(random, "NetworkManager"));
  expect(await runCampaign(WITH_NETWORK_MANAGER, trials)).toEqual([]);
});
