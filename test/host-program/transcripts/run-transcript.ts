import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { WITHOUT_READINGS } from "../script-text.js";

/** The only real programs on the PATH. None of them reaches a network or a process. */
const REAL =
  "awk base64 cat chmod cmp cp cut dirname du env find grep head ln ls mkdir mv od readlink rm rmdir sed sha256sum sort stat tail tr wc xargs";
const PLACES = /(?<![\w}.])\/(?:etc|root|run|nix|boot|efi|var|proc|sys|usr|lib|opt)\b/g;
/** The program ignores SIGPIPE, so a writer complains if `head` or `grep -q` happens to end first. */
const CLOSED_PIPE = /^.*(?:Broken pipe|I\/O error|write error)\n/gm;
const DIRECTORIES = ["bin", "etc", "run/systemd/system", "proc/sys/kernel/random"];

/** Makes a test of each case in NAME.txt. README.md has their format. */
export function describeTranscript(name: string): void {
  let directory = "";
  beforeAll(() => {
    directory = realpathSync(mkdtempSync(join(tmpdir(), "hp-")));
    install(directory);
  });
  afterAll(() => rmSync(directory, { recursive: true }));
  for (const section of read(`${name}.txt`).split(/^# /m).slice(1)) {
    const [[subject = "", ...given] = [], ...cases] = section
      .split(/^## /m)
      .map((text) => text.trim().split("\n"));
    describe(subject, () => {
      for (const [title = "", ...lines] of cases)
        it(title, () => expect(run(directory, given, lines)).toBe(lines.join("\n")));
    });
  }
}

function install(directory: string): void {
  mkdirSync(join(directory, "real"));
  for (const name of REAL.split(" ")) {
    const found = (process.env["PATH"] ?? "").split(":").map((place) => join(place, name));
    symlinkSync(found.find(existsSync) ?? name, join(directory, "real", name));
  }
  // The program takes a PID from the third part of such a path.
  const confined = WITHOUT_READINGS.replace(/^SYSTEM_PATH=.*\nPATH=\$\{PATH.*/m, "SYSTEM_PATH=/usr/bin")
    .replaceAll("/proc/[0-9]*", ".$&")
    .replace(/exec \/bin\/sh (-c "\$request".*)/, "{ shell $1; exit; }")
    .replace('/bin/sh "$@" </dev/null 3<&-', 'shell "$@" </dev/null 3<&-');
  const program = relocate(directory, confined.replace(" /dev/*)", " /sys/*)")); // TMPDIR may be /dev/shm
  expect(program, "a PATH with this machine's own `ip`").not.toMatch(/^\w*PATH=.*:\/sbin/m);
  writeFileSync(join(directory, "program"), program);
  writeFileSync(join(directory, "functions"), functionsOf(program));
  writeFileSync(join(directory, "machine.sh"), relocate(directory, read("machine.sh")));
}

/** The program and its scripts, without the lines that start them. */
function functionsOf(program: string): string {
  const [own = "", ...scripts] = program.split(/^(?=#file \w+\/)/m);
  const definitions = scripts
    .filter((script) => !script.startsWith("#file activation/"))
    .map((script) => (script.startsWith("#file lib/") ? script : script.replace(/.*\n$/, "")));
  return own.slice(0, own.lastIndexOf("case $verb in")) + definitions.join("").replace(/^\. .*/gm, "");
}

function run(directory: string, given: readonly string[], lines: readonly string[]): string {
  const root = join(directory, "host");
  rmSync(root, { recursive: true, force: true });
  for (const path of DIRECTORIES) mkdirSync(join(root, path), { recursive: true });
  const commands = lines.filter((line) => line.startsWith("$ "));
  const script = [
    '. "$KIT/machine.sh"; power_on',
    `{ :\n${given.map((line) => line.slice(2)).join("\n")}\n}; : >"$KIT/output"`,
    ...commands.map((line) => `echo '$'; trouble=''; ${line.slice(2)}\nended`),
  ];
  const { pid } = spawnSync(
    "/bin/sh",
    ["-c", relocate(directory, script.join("\n")), join(directory, "program")],
    {
      cwd: root,
      env: { KIT: directory, PATH: `${root}/bin:${directory}/real` },
      stdio: "ignore",
      timeout: 60_000,
      killSignal: "SIGKILL",
    },
  );
  return readFileSync(join(directory, "output"), "utf8")
    .replace(CLOSED_PIPE, "")
    .replaceAll(root, "")
    .replaceAll(`${directory}/`, "")
    .replace(new RegExp(`(?<=(?:r-p1_|switch-|confirm-|revert-|!/proc/))${pid}\\b`, "g"), "PID")
    .replace(/\b([0-9a-f]{8})[0-9a-f]{56}\b/g, "$1")
    .replaceAll("\t", "→")
    .replace(/ +$/gm, "")
    .replace(/^\$$/gm, () => commands.shift() ?? "")
    .trim();
}

function relocate(directory: string, text: string): string {
  return text.replace(PLACES, `${directory}/host$&`).replaceAll("→", "\t");
}

function read(name: string): string {
  return readFileSync(new URL(name, import.meta.url), "utf8");
}
