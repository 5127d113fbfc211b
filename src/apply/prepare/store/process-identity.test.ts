import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { isRunning, ownIdentity } from "./process-identity.js";

it("A process has its start time from the kernel, and is not running once it has ended", () => {
  const own = ownIdentity();
  expect(own.startTime).toBe(readFileSync("/proc/self/stat", "utf8").replace(/.*\) /, "").split(" ")[19]);
  const ended = Number(execFileSync("sh", ["-c", "echo $$"], { encoding: "utf8" }));
  expect([own, { ...own, pid: ended, startTime: "" }].map(isRunning)).toEqual(["yes", "no"]);
});

it("A process of this boot is recognised after the machine has got another name", () => {
  const own = { ...ownIdentity(), machine: "old-name" };
  expect([own, { ...own, startTime: "1" }].map(isRunning)).toEqual(["yes", "no"]);
});
