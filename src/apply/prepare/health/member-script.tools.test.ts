import { execFile, execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ProbeSession } from "#hosts/probe/index.js";
import { hostId } from "#model/index.js";
import { askMember } from "./member.js";

const folder = mkdtempSync(join(tmpdir(), "ob-member-"));
/** The proxy that the user's own settings point to; it is not an etcd member. */
const proxy = createServer((_, response) => response.end('{"health":"true"}'));

beforeAll(async () => {
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  const address = proxy.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  writeFileSync(join(folder, ".curlrc"), `proxy = "http://127.0.0.1:${address.port}"\n`);
});

afterAll(() => {
  proxy.close();
  rmSync(folder, { recursive: true });
});

/** A host that has these programs alone, and these scripts. */
function hostWith(programs: readonly string[], scripts: Record<string, string> = {}): ProbeSession {
  const bin = mkdtempSync(join(folder, "bin-"));
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  for (const program of ["sh", ...programs]) {
    const place = execFileSync("sh", ["-c", 'command -v "$1"', "sh", program], { encoding: "utf8" });
    symlinkSync(place.trim(), join(bin, program));
  }
  return {
    run: ({ words: [program, ...rest] }) =>
      new Promise((resolve) => {
        execFile(program, rest, { env: { PATH: bin, HOME: folder } }, (error, stdout, stderr) =>
          resolve({ kind: "ended", code: error === null ? 0 : 1, stdout, stderr }),
        );
      }),
    close: async () => {},
  };
}

describe("If no etcd member listens", () => {
  it.each([["curl"], ["busybox"]])("%s finds none, whatever the user's own settings are", async (program) => {
    const session = hostWith([program, "timeout", "grep"]);
    expect(await askMember(async () => ({ ok: true, value: session }), hostId("h1"))).toEqual({
      kind: "silent",
    });
  });
});

describe("A member that curl asks", () => {
  const pages = (learner: number): string =>
    `printf '{"health":"true"}\\n# HELP\\netcd_server_is_learner ${learner}\\nother{name="health"} 1\\n'`;
  const onIpv6 = `case $* in *'http://[::1]:2381/health'*) ${pages(0)} ;; *) exit 7 ;; esac`;
  const listensOnIpv6 = `case $* in *tcp6) ;; *) PATH='${process.env["PATH"]}' exec grep "$@" ;; esac`;

  it.each<[string, string, Record<string, string>]>([
    ["healthy", "it votes", { curl: pages(0) }],
    ["learner", "it does not vote yet", { curl: pages(1) }],
    ["learner", "curl is old", { curl: `case $* in *--fail-early*) exit 2 ;; esac; ${pages(1)}` }],
    ["unhealthy", "it does not answer in time", { curl: "exit 28" }],
    ["healthy", "it listens on IPv6", { curl: onIpv6, grep: listensOnIpv6 }],
    ["absent", "k3s runs without one", { curl: "exit 7", systemctl: "echo active" }],
  ])("is %s if %s", async (kind, _, scripts) => {
    const session = hostWith("grep" in scripts ? [] : ["grep"], scripts);
    expect(await askMember(async () => ({ ok: true, value: session }), hostId("h1"))).toMatchObject({ kind });
  });
});
