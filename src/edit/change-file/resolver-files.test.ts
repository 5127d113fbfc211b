import { describe, expect, it } from "vitest";
import { editResolvedConf } from "./resolver-files.js";

describe("New DNS settings in resolved.conf", () => {
  it.each([
    ["replace servers and search domains", "DNS=10.0.0.1\nDomains=old\n", "DNS=10.0.0.2\nDomains=lan\n"],
    [
      "replace a continued line, and keep a reset",
      "DNS=\nDNS=10.0.0.1 \\\n  10.0.0.3:54\n",
      "DNS=\nDNS=10.0.0.2\n",
    ],
    ["keep routing domains", "DNS=10.0.0.1\nDomains=old ~.\n", "DNS=10.0.0.2\nDomains=lan ~.\n"],
    ["replace a server for all domains", "DNS=10.0.0.1\nDomains=~.\n", "DNS=10.0.0.2\nDomains=~.\n"],
    [
      "leave split DNS alone",
      "DNS=127.0.0.1:8600\nDomains=~consul\n",
      "DNS=127.0.0.1:8600\nDomains=~consul\n",
    ],
  ])("%s", (_, before, after) => {
    expect(editResolvedConf(`[Resolve]\n${before}`, { servers: ["10.0.0.2"], search: ["lan"] })).toBe(
      `[Resolve]\n${after}`,
    );
  });
});
