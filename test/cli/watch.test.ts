import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { ROOT } from "../repository/root.js";
import { runHere } from "./in-process.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-watch-cli-"));
cpSync(join(ROOT, "examples", "inc-0004"), folder, { recursive: true });
const watch = (...args: readonly string[]) => runHere(folder, ["watch", ...args]);
/** No lab has this name: a command that gets past its options reaches no host. */
const NOWHERE = ["--lab", "nowhere"];

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("`pointsman watch`", () => {
  it.each([
    [["--interval", "5"], "Expected a time from `1s` to `1h` for `--interval`, found `5`."],
    [["--peers", "0"], "`--peers`, found `0`."],
    [["--shard", "0/2"], "from 1 to N for `--shard`, found `0/2`."],
    [["--shard", "3/2"], "from 1 to N for `--shard`, found `3/2`."],
    [["--listen", "127.0.0.1:70000"], "for `--listen`, found `127.0.0.1:70000`."],
    [["--webhook", "s3cret"], "`POINTSMAN_WEBHOOK` is invalid"],
    [["silence", "31d"], "Expected a time from `1s` to `30d` for a silence, found `31d`."],
    [["silence", "1h", "--kinds", "mut"], "`mut`."],
    [["silence", "1h", "--state", "elsewhere"], "`inc-0004` has never been watched"],
    [["status"], "`--lab` is an option of `watch`"],
    [["acept"], "Expected `accept`, `silence`, `unsilence` or `status` after `watch`, found `acept`."],
  ])("refuses %j", async (args, text) => {
    const { code, stderr } = await watch(...args, ...(args[0] === "silence" ? [] : NOWHERE));

    expect(stderr).toContain(text);
    expect(code).toBe(64);
  });

  it("exits 8 for the status of a fleet that was never watched", async () => {
    const { code, stderr } = await watch("status", "--state", "elsewhere");

    expect(stderr).toContain("`inc-0004` has never been watched");
    expect(code).toBe(8);
  });

  it("names a state directory that it cannot create", async () => {
    const { code, stderr } = await watch(
      "accept",
      "--snapshot",
      "snapshots/same-mac",
      "--state",
      "pointsman.yaml",
    );

    expect(stderr).toContain("ENOTDIR");
    expect(code).toBe(9);
  });

  it("accepts a snapshot for each shard, and shows the status of one", async () => {
    const state = ["--state", "sharded"];
    const accept = async (shard: string) => {
      const { stdout } = await watch(
        "accept",
        "--snapshot",
        "snapshots/same-mac",
        "--shard",
        shard,
        ...state,
      );
      return Number(/state of (\d+)/.exec(stdout)?.[1]);
    };

    expect((await accept("1/2")) + (await accept("2/2"))).toBe(7);
    expect((await watch("status", "--shard", "2/2", ...state)).code).toBe(8);
    expect((await watch("status", "--shard", "2/3", ...state)).code).toBe(64);
  });

  it("accepts snapshots as the baseline, and stores silences, while no watch is running", async () => {
    const accept = (name: string) => watch("accept", "--snapshot", `snapshots/${name}`, "--tree", "wide");
    expect((await accept("same-mac")).code).toBe(0);
    expect((await accept("same-mac")).stdout).toMatch(
      /^Accepted the state of \d+ hosts, with 0 differences\.\n$/,
    );
    expect((await watch("silence", "1h", "--hosts", "nl-k8s-1")).stderr).toContain(
      "Did you mean `nl-k8s-01`",
    );
    await watch("silence", "1h30m", "--hosts", "nl-k8s-01", "--why", "new\ncable");
    const status = await watch("status");

    expect(status.stdout).toMatch(/0 alerts firing\.\nSilenced for `nl-k8s-01` until \S+: new cable\n$/);
    expect(status.code).toBe(8);
    expect((await watch("unsilence")).stdout).toBe("Ended 1 silence.\n");
  });
});
