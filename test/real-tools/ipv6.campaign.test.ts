import { expect, it } from "vitest";
import { applyFiles } from "./apply-files.js";
import { describeIpv6, IPV6_TRIALS } from "./ipv6-trials.js";

it.each(IPV6_TRIALS)("$name leaves the IPv6 that is recorded.", async ({ tool, trial, record }) => {
  const { host } = await applyFiles(tool, trial);
  await expect(describeIpv6(host, tool)).toMatchFileSnapshot(record);
});
