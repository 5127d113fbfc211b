import { expect, it } from "vitest";
import { findUnstated } from "#simulate/live/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import { isLostInReload } from "./unloaded-lines.js";

it.each([
  ["tailscale0", 1],
  ["eth1", 2],
])(
  "A reload may remove the rules that no file has, but for Tailscale's: beside `%s` that is %i",
  (link, count) => {
    const booted = buildHost("a", { links: { eth0: { addresses: ["10.0.0.1/24"] }, [link]: {} } });
    const { stages } = runIpLines(booted, ["rule add lookup 52 pref 5270", "rule add lookup 7 pref 70"]);
    expect(findUnstated(stages.at(-1) ?? booted, booted).filter(isLostInReload)).toHaveLength(count);
  },
);
