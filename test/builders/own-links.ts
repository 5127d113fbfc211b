import { chmodSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { saveFiles } from "./saved-fleet.js";

/** Makes `ip` list these links as this machine's, until the test calls `vi.unstubAllEnvs`. */
export function withFakeIp(links: readonly object[]): void {
  const folder = saveFiles({ ip: `#!/bin/sh\necho '${JSON.stringify(links)}'\n` });
  chmodSync(join(folder, "ip"), 0o755);
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
}
