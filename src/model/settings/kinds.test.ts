import { describe, expect, it } from "vitest";
import { type HostSetting, ownedPart, settingKind } from "#model/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";

const part = ownedPart(buildHost("a", { links: {} }));
const endpoint = {
  kind: "endpoint",
  tlsSans: [],
  earlySans: [],
  server: "https://s1",
  holder: null,
} as const;

/** A new kind does not compile without its example. */
const EXAMPLES: Readonly<Record<HostSetting["kind"], readonly [HostSetting, HostSetting]>> = {
  backend: [
    { kind: "backend", backend: "vxlan", isAgent: true },
    { kind: "backend", backend: "host-gw", isAgent: true },
  ],
  "pod-mtu": [
    { kind: "pod-mtu", bridge: "cni0", mtu: 1500 },
    { kind: "pod-mtu", bridge: "cni0", mtu: 1400 },
  ],
  endpoint: [endpoint, { ...endpoint, tlsSans: ["api"], server: "https://api" }],
};

function stagesBetween(from: HostSetting, to: HostSetting): readonly HostSetting[] {
  return settingKind(to)
    .difference({ from, to }, part, part)
    .map(({ settings }) => settings);
}

describe.each(Object.entries(EXAMPLES))("The setting `%s`", (_, [from, to]) => {
  it("reaches its target, and has nothing to do there", () => {
    expect(stagesBetween(from, to).at(-1)).toEqual(to);
    expect(stagesBetween(to, to)).toEqual([]);
  });

  it("rolls back from every stage", () => {
    for (const stage of stagesBetween(from, to)) expect(stagesBetween(stage, from).at(-1)).toEqual(from);
  });
});
