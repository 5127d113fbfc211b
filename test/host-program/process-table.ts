import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { until } from "./test-host.js";

const ALL = "/sys/fs/cgroup/pids";

/** Giving one host its own process table needs cgroup v1. Without it, the tests are skipped, but fail in CI. */
export const SKIPS_FULL_TABLE = !existsSync(`${ALL}/cgroup.procs`) && process.env["CI"] !== "true";

/** Limits a namespace to `room` extra processes at a time until more than `refusals` forks have failed, then lifts the limit. */
export async function fillTable(namespace: string, room: number, refusals: number): Promise<void> {
  const group = `${ALL}/${namespace}`;
  const read = (name: string): string => readFileSync(`${group}/${name}`, "utf8");
  const move = (pids: string, to: string): void => {
    for (const pid of pids.split("\n").filter(Boolean)) moveProcess(pid, to);
  };
  mkdirSync(group);
  try {
    move(execFileSync("ip", ["netns", "pids", namespace], { encoding: "utf8" }), group);
    writeFileSync(`${group}/pids.max`, `${Number(read("pids.current")) + room}`);
    await until(() => Number(read("pids.events").split(" ")[1]) > refusals);
  } finally {
    writeFileSync(`${group}/pids.max`, "max");
    await until(() => {
      move(read("cgroup.procs"), ALL);
      return read("cgroup.procs") === "";
    });
    rmdirSync(group);
  }
}

function moveProcess(pid: string, group: string): void {
  try {
    writeFileSync(`${group}/cgroup.procs`, pid);
  } catch (error) {
    const hasEnded = error instanceof Error && "code" in error && error.code === "ESRCH";
    if (!hasEnded) throw error;
  }
}
