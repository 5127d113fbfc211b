import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { afterEach, expect, it, vi } from "vitest";
import { readOwnSession } from "./ways-in.js";

const SESSION = "8.8.4.4 49153 10.0.0.2 22";

afterEach(() => vi.unstubAllEnvs());

// Only Linux shows the environment of another process in /proc.
it.skipIf(!existsSync("/proc/self/environ"))(
  "The session is found in an ancestor if sudo has cleared its variable",
  async () => {
    const script = "env -i /bin/sh -c 'echo $$; read -r line'; :";
    const login = spawn("sh", ["-c", script], {
      env: { PATH: process.env["PATH"], SSH_CONNECTION: SESSION },
    });
    try {
      const parent = Number(String(await once(login.stdout, "data")));
      vi.stubEnv("SSH_CONNECTION", undefined);
      expect(readOwnSession(parent)).toBe(SESSION);
      vi.stubEnv("SSH_CONNECTION", "10.0.1.5 9 10.0.0.2 22");
      expect(readOwnSession(parent)).toBe("10.0.1.5 9 10.0.0.2 22");
    } finally {
      login.stdin.end();
    }
  },
);
