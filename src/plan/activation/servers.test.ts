import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { withFiles } from "../../../test/builders/plan-files.js";
import { CHRONY, EXPORTFS, UNBOUND } from "./servers.js";

/** Runs lines of an activation with shell functions for its tools, and with a folder for /etc. */
function run(tools: string, lines: readonly (string | undefined)[], exports = ""): readonly string[] {
  return withFiles({ exports }, (folder) =>
    lines.map((line = "") => {
      const script = `hash() { :; }; ${tools}; ${line.replaceAll("/etc/", "$SAVED/etc/")}`;
      const setup = 'mkdir -p "$SAVED/etc"; [ -e "$SAVED/etc/exports" ] || mv "$SAVED/exports" "$SAVED/etc"';
      const { status, stdout } = spawnSync("sh", ["-c", `${setup}; ${script}`], {
        env: { PATH: process.env["PATH"], SAVED: folder },
        encoding: "utf8",
      });
      return `${status} ${stdout.trim()}`.trim();
    }),
  );
}

const running = (unit: string): string =>
  `journalctl() { :; }; systemctl() { case $1 in -q) [ $3 = ${unit} ] ;; restart) echo "$@" ;; esac; }`;

it("A server restarts under the name of its running unit, and is not started if it is stopped", () => {
  const { save, activate, undo } = CHRONY;
  expect(run(running("chronyd"), [save, activate, undo])).toEqual([
    "0",
    "0 restart chronyd",
    "0 restart chronyd",
  ]);
  expect(run(running("ntp"), [save])).toEqual(["1 neither the unit chrony nor chronyd is running"]);
});

it("A server keeps running if its test fails", () => {
  const activate = UNBOUND.activate.replace("unbound-checkconf", "false");
  expect(run(running("unbound"), [UNBOUND.save, activate])).toEqual(["0", "1"]);
});

const exporting = (lines: string): string => `exportfs() { [ $1 = -s ] && printf '%s' '${lines}'; }`;

it.each([
  ["", "0"],
  ["/srv/a\\040b  10.0.0.0/24(rw)\n", "0"],
  ["/mnt/by-hand  10.0.0.9(rw)\n", expect.stringMatching(/^1 \/mnt\/by-hand is exported, but is in no file/)],
])("The exports %j, beside a file with one of its own, are saved with %j", (lines, result) => {
  expect(run(exporting(lines), [EXPORTFS.save], '"/srv/a b" 10.0.0.0/24(rw)\n')).toEqual([result]);
});

it("The undo of exports counts by its effect if exportfs fails", () => {
  const { save, undo } = EXPORTFS;
  const lines = [save, undo, `${exporting("")}; ${undo}`];
  expect(run(exporting("/srv *(ro)\n"), lines, "/srv *(ro)\n/gone *(ro)\n")).toEqual(["0", "0", "1"]);
});
