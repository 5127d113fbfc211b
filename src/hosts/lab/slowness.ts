import { readFileSync } from "node:fs";
import { tryRead } from "#model/index.js";

/** The factor for time limits in a lab. Under user-mode Linux, starting a process takes tens of milliseconds, and all hosts share one CPU. */
export function slowness(): number {
  return tryRead(() => readFileSync("/proc/cpuinfo", "utf8"))?.includes("User Mode Linux") ? 10 : 1;
}
