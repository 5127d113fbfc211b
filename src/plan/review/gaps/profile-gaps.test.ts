import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { findGuardedProfileGaps, findProfileGaps } from "./profile-gaps.js";

const PROFILE = "/etc/NetworkManager/system-connections/e0.nmconnection";
const SIX = ["addr fd00::1/64 dev e0"];
const HOSTS = withIpv6(fleet("both: e0; four: e0; laptop: e0; wlan0"), { both: SIX, laptop: SIX });

it.each([
  ["both", PROFILE, [{ kind: "interruption", hosts: ["both"], addresses: ["fd00::1"], seconds: 2 }]],
  ["four", PROFILE, []],
  ["both", "/etc/hosts", []],
])("A guarded step on `%s` that writes %s declares the pause of IPv6, if there is one", (host, at, gaps) => {
  const step = { host, files: [{ at, source: null, diff: [] }], activations: [], checks: [] };
  expect(findGuardedProfileGaps(step, HOSTS)).toMatchObject(gaps);
});

it.each([
  ["laptop", [{ cause: "profile-reapplied", phase: 1 }]],
  ["both", []],
])("A proved step on `%s` declares it only beside Wi-Fi", (host, gaps) => {
  const found = findProfileGaps({
    before: HOSTS,
    strategy: "live",
    changes: [],
    clusters: [],
    phases: [{ steps: [{ host: hostId(host), fromStage: 0, toStage: 1 }] }],
    files: [{ host, dialect: "networkmanager", path: "e0", at: PROFILE, before: null, after: null }],
  });
  expect(found).toMatchObject(gaps);
});
