import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { err, hostId, ok } from "#model/index.js";
import { standInFor } from "../../../../test/run/scratch-run.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { unlessMissing } from "../store/durable-files.js";
import { type CopyRequest, copySystem } from "./copy-system.js";
import { say } from "./messages.js";

/** A system of two paths with 1 MiB each. */
const STORE = `case $* in
"--query --requisites /system") printf '/lib\\n/system\\n' ;;
"--query --size /system") echo 1048576 ;;
"--query --size /lib /system") printf '1048576\\n1048576\\n' ;;
"--export /broken") exit 4 ;;
--export*) shift; echo "$*" ;;
--import) cat >"$0.imported" ;;
*) exit 1 ;;
esac`;

async function copy(answer: string | number | null, more: Partial<CopyRequest> = {}) {
  const imported = join(standInFor({ "nix-store": STORE }), "nix-store.imported");
  const told: string[] = [];
  const result = await copySystem({
    host: hostId("a"),
    system: "/system",
    sessionOf: sessionsAnswering(() => answer),
    pipeTo: async (_, words) => ok(words),
    tell: (what) => told.push(what),
    ...more,
  });
  return result.ok ? [...told, unlessMissing(() => readFileSync(imported, "utf8"))] : result.error;
}

const refusing = (script: string): Partial<CopyRequest> => ({
  pipeTo: async () => ok(["sh", "-c", `cat >/dev/null; ${script}`]),
});
const MIB = 2 ** 20;

it.each<[string, Parameters<typeof copy>, unknown]>([
  [
    "gets the paths that it lacks, if they just fit",
    ["1024\n/system\n"],
    [say.copies("a", 1, MIB), "/system\n"],
  ],
  ["gets nothing that it has", ["0\n"], [null]],
  ["is left alone if this machine lacks the system", [null, { system: "/other" }], [null]],
  ["needs room for all paths", ["1024\n/lib\n/system\n"], say.noRoom("a", 2 * MIB, MIB)],
  ["must answer", [null], say.notCopied("a", "the session was lost: cut")],
  ["must tell its free space", ["/system\n"], say.notCopied("a", "`nix-store` failed on the host")],
  [
    "must have nix-store",
    [
      "",
      {
        sessionOf: async () =>
          ok({
            close: async () => {},
            run: async () => ({ kind: "ended", code: 127, stdout: "1024\n", stderr: "" }),
          }),
      },
    ],
    say.notCopied("a", "`nix-store` failed on the host"),
  ],
  [
    "must take a pipe",
    ["1024\n/system\n", { pipeTo: async () => err("no login") }],
    say.notCopied("a", "no login"),
  ],
  [
    "says why it refuses the paths",
    ["1024\n/system\n", refusing("echo untrusted >&2; exit 1")],
    say.notCopied("a", "untrusted"),
  ],
  ["gets no broken export", ["0\n/broken\n"], say.notCopied("a", "exit codes 4 and 0")],
])("The store of a host %s", async (_, given, expected) => {
  expect(await copy(...given)).toEqual(expected);
});
