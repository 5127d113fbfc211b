import { spawnSync } from "node:child_process";
import { chmodSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { probeSessions, TRAFFIC_READING } from "#hosts/collect/index.js";
import { askAsRoot, joinCommands, type RootReading, renderReading } from "#hosts/probe/index.js";
import { openLocalReach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { scriptText } from "../../../test/host-program/script-text.js";
import { ROOT } from "../../../test/repository/root.js";
import { scratchWith } from "../../../test/run/scratch-run.js";
import { readHostProgram } from "./host-program.js";
import { maskAnswers } from "./mask-answers.js";
import { ROOT_READINGS } from "./root-readings.js";

const PROGRAM = readHostProgram();
const HOST = hostId("h1");

function readingNamed(name: string): RootReading {
  const reading = ROOT_READINGS.find((each) => each.name === name);
  if (reading === undefined) throw new Error(`There is no reading ${name}.`);
  return reading;
}

describe("The host program", () => {
  it("has every reading of the source", () => {
    const sources = globSync(join(ROOT, "src/**/*.ts")).filter((path) => !path.endsWith(".test.ts"));
    const named = sources.flatMap(
      (path) => readFileSync(path, "utf8").match(/(?<=name: ")[a-z-]+(?=",\s+script: )/g) ?? [],
    );
    const listed = ROOT_READINGS.map(({ name }) => name).filter((name) => !name.endsWith("-snapshot"));
    expect(listed.toSorted()).toEqual(named.toSorted());
  });

  it.each(ROOT_READINGS)("runs the same script for `$name` as a root login does", (reading) => {
    const text = scriptText(`requests/${renderReading(reading).verb}.sh`);
    expect(text).toContain(reading.script());
    expect(Buffer.byteLength(text)).toBeLessThan(128 * 1024);
  });

  it("has no reading on a host that gets only what it needs", () => {
    expect(PROGRAM.withScripts(["requests/kube.sh"]).text).not.toContain("begin_reading");
  });
});

describe.each(["dash", "busybox sh", "bash"])("Under %s, a reading", (shell) => {
  /** Only its start, so that a fault here reads nothing. */
  function begin(reading: RootReading, ...words: readonly string[]): string {
    const text = scriptText(`requests/${renderReading(reading).verb}.sh`).replace(
      reading.script(),
      'echo "$*"',
    );
    const script = `exec ${shell} -c "$0" program verb "$@"`;
    const { stdout, status } = spawnSync("sh", ["-c", script, text, ...words], {
      input: "\n",
      encoding: "utf8",
    });
    return status === 64 ? "refused" : stdout;
  }

  it("takes no path", () => {
    for (const reading of ROOT_READINGS) expect(begin(reading, "/tmp"), reading.name).toBe("refused");
  });

  it("takes only the words that it names, and adds its own", () => {
    const [logs, holders] = [readingNamed("logs"), readingNamed("holders")];
    expect(begin(logs, "1700")).toBe(`reading\n1700 ${logs.fixedWords?.join(" ")}\n`);
    expect(begin(logs, "1700", "42")).toBe("refused");
    expect(begin(holders, "any", "10.0.0.1", "fd00::1")).toBe("reading\nany 10.0.0.1 fd00::1\n");
    for (const word of ["", "-f", "1 2", "1\n2", "$x", "1;2", "*"])
      expect(begin(holders, "any", word), word).toBe("refused");
    expect(begin(readingNamed("heartbeats"), "0a-1b")).toBe("reading\n0a-1b\n");
    expect(begin(readingNamed("heartbeats"), "{.spec}")).toBe("refused");
  });
});

describe("A reading", () => {
  /** A login with stand-ins for `id` and for `sudo`, which allows this program or nothing, and clears the environment. */
  function logIn(user: number, program: string | null) {
    const allowed = `[ "$1 $2 $3" = '-n -- /var/lib/pointsman/pointsman-host' ] && shift 3 &&
  exec env -i AS=0 "PATH=$PATH" sh "\${0%/*}/program" "$@"`;
    const folder = scratchWith({
      id: `#!/bin/sh\necho \${AS:-${user}}\n`,
      sudo: `#!/bin/sh\necho "$1" >>"\${0%/*}/log"\n${program === null ? "" : allowed}\necho 'sudo: a password is required' >&2; exit 1\n`,
      program: program ?? "",
      log: "",
    });
    for (const name of ["id", "sudo"]) chmodSync(join(folder, name), 0o755);
    const login = "SSH_CONNECTION=10.0.0.9 40000 10.0.0.1 22";
    const reach = openLocalReach(HOST, ["env", `PATH=${folder}:${process.env["PATH"]}`, login, "sh"]);
    onTestFinished(() => reach.close());
    const sessionOf = joinCommands(probeSessions(maskAnswers(reach)));
    return {
      ask: async (reading = readingNamed("user")) => {
        const answer = await askAsRoot(sessionOf, HOST, reading, { timeoutMs: 60_000 });
        return answer.ok ? answer.value.stdout : answer.error.why;
      },
      countSudo: () => readFileSync(join(folder, "log"), "utf8").match(/^-n$/gm)?.length ?? 0,
    };
  }

  it("runs as root under the narrow rule, also beside another", async () => {
    const { ask } = logIn(1000, PROGRAM.text);
    expect(await Promise.all([ask(), ask()])).toEqual(["0\n", "0\n"]);
  });

  it("knows the login there, although sudo clears it", async () => {
    expect(await logIn(1000, PROGRAM.text).ask(TRAFFIC_READING)).toContain(
      "\nlogin 10.0.0.9 40000 10.0.0.1 22\n",
    );
  });

  it("runs as the user if the host program lacks it, or has another version of it", async () => {
    expect(await logIn(1000, PROGRAM.withScripts([]).text).ask()).toBe("1000\n");
    const newer = { ...readingNamed("user"), script: () => "echo newer; id -u" };
    expect(await logIn(1000, PROGRAM.text).ask(newer)).toBe("newer\n1000\n");
  });

  it("runs as the user if sudo refuses, which is not asked again", async () => {
    const { ask, countSudo } = logIn(1000, null);
    expect(await ask()).toBe("1000\n");
    const asked = countSudo();
    expect([await ask(), countSudo()]).toEqual(["1000\n", asked]);
  });

  it("needs neither sudo nor the host program for root", async () => {
    const { ask, countSudo } = logIn(0, null);
    expect([await ask(), countSudo()]).toEqual(["0\n", 0]);
  });
});
