import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { scratchWith } from "../run/scratch-run.js";

describe.each(["dash", "busybox sh"])("Under %s, a host", (shell) => {
  function openHost() {
    const state = scratchWith({ "pointsman-host": readHostProgram().text });
    const ask = (words: string, input = ""): string => {
      const script = `${shell} "$POINTSMAN_STATE/pointsman-host" within 60 ${words}; echo "exit $?"`;
      const env = { PATH: process.env["PATH"], POINTSMAN_STATE: state };
      return spawnSync("sh", ["-c", script], { env, input, encoding: "utf8" }).stdout;
    };
    return { runs: join(state, "runs"), ask };
  }

  it("appends what the requests of its controller carry, and prints it", () => {
    const { ask } = openHost();
    expect(ask("runs") + ask("runs r1")).toBe("exit 0\nexit 0\n");
    expect(ask("claim r1@a", "r1\nbrief one\nhead 1\n")).toBe("copied\nclaimed r1\nexit 0\n");
    expect(ask("unclaim r1@a", "r1\nhead 2\n")).toBe("copied\nunclaimed r1\nexit 0\n");
    expect(ask("copy r1@a", "r1\nbrief two\n")).toBe("copied\nexit 0\n");
    expect(ask("runs r1")).toBe("brief one\nhead 1\nhead 2\nbrief two\nexit 0\n");
    expect(ask("runs")).toBe("brief one\nbrief two\nexit 0\n");
  });

  it("takes nothing from a controller that it refuses, and no path as a name", () => {
    const { ask, runs } = openHost();
    expect(ask("copy r1@a", "r1\nhead 1\n")).toContain("exit 3");
    ask("claim r1@b");
    for (const words of ["claim r1@a", "claim r2@a", "copy r1@a", "unclaim r1@a"])
      expect(ask(words, "r1\nhead 1\n")).toContain("exit 3");
    expect(ask("copy r1@b", "../other\nhead 1\n")).toBe("exit 0\n");
    expect(ask("runs ../pointsman-host")).toContain("exit 64");
    expect(() => readdirSync(runs)).toThrow("ENOENT");
  });

  it("carries out a request whose parcel it cannot store", () => {
    const { ask, runs } = openHost();
    writeFileSync(runs, "");
    expect(ask("claim r1@a", "r1\nhead 1\n")).toBe("claimed r1\nexit 0\n");
  });

  it("keeps the last hundred runs", () => {
    const { ask, runs } = openHost();
    mkdirSync(runs);
    for (let run = 100; run < 200; run++) writeFileSync(join(runs, `r${run}`), "");
    ask("claim r200@a", "r200\nhead 1\n");
    const kept = readdirSync(runs).sort();
    expect([kept.length, kept[0], kept.at(-1)]).toEqual([100, "r101", "r200"]);
  });
});
