import { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { writeFileSync } from "node:fs";

/** For `node --import`: counts the process's SSH logins and its requests over them, and writes that and its own usage to `$BENCH_USAGE`. */
const counts = { logins: 0, requests: 0 };

subscribe("child_process", (message) => {
  const child = Reflect.get(Object(message), "process");
  if (child instanceof ChildProcess) child.once("spawn", () => watch(child));
});

/** @param {ChildProcess} child */
function watch({ spawnargs, stdin }) {
  if (stdin === null || spawnargs.at(-1) !== "exec sh") return;
  counts.logins += 1;
  stdin.write = new Proxy(stdin.write, {
    apply(write, stream, words) {
      if (String(words[0]).includes("pm_w=$!")) counts.requests += 1;
      return Reflect.apply(write, stream, words);
    },
  });
}

process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const usage = {
    nodeCpuMs: Math.round((userCPUTime + systemCPUTime) / 1000),
    peakMiB: Math.round(maxRSS / 1024),
  };
  writeFileSync(process.env["BENCH_USAGE"] ?? "/dev/stderr", JSON.stringify({ ...usage, ...counts }));
});
