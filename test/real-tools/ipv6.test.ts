import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { bootFiles } from "./evaluate.js";
import { describeIpv6, IPV6_TRIALS } from "./ipv6-trials.js";

it.each(IPV6_TRIALS)(
  "A boot has the IPv6 that $name has left in a real kernel.",
  ({ tool, trial, record }) => {
    expect(describeIpv6(bootFiles(tool, trial).host, tool)).toBe(readFileSync(record, "utf8"));
  },
);
