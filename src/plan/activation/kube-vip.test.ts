import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { withFiles } from "../../../test/builders/plan-files.js";
import { retireKubeVip } from "./kube-vip.js";

const retire = retireKubeVip({ from: "10.0.0.10", to: "10.1.0.10", kubectl: "kubectl", daemonSet: null });
const ORIGINAL = "address=10.0.0.10\0cp_enable=true\0svc_enable=true\0";
const RETIRED = "cp_enable=false\0svc_enable=true\0";

interface Server {
  /** The environment of the kube-vip that runs at first. */
  readonly running: string;
  /** When the kubelet replaces that kube-vip with the one of the manifest. */
  readonly startsAfter: number;
  readonly hasKubelet?: false;
}

/** Runs a command on a server whose manifests are the environments of their processes, and counts the seconds that it sleeps. */
function countSeconds(command: string, { running, startsAfter, hasKubelet }: Server): number {
  const files = {
    old: ORIGINAL,
    new: RETIRED,
    env: "svc_enable=true\n",
    path: "kube-vip.yaml",
    "proc/1/comm": "kube-vip\n",
    "proc/1/environ": running,
    "proc/2/comm": "kube-vip\n",
    "proc/2/environ": "address=10.1.0.10\0cp_enable=true\0svc_enable=false\0",
  };
  const script = `SAVED=. seconds=0
    ip() { :; }
    systemctl() { ${hasKubelet ?? true}; }
    sleep() { seconds=$((seconds + 1)); [ $seconds != ${startsAfter} ] || cp kube-vip.yaml proc/1/environ; }
    ${command.replaceAll("/etc/kubernetes/manifests", ".").replaceAll("/proc", "proc")} && echo $seconds`;
  return withFiles(files, (cwd) => Number(execFileSync("sh", ["-c", script], { cwd, encoding: "utf8" })));
}

describe("A server whose static kube-vip also announces Services", () => {
  it("waits for its restart, so that it can take over from the next server", () => {
    expect(countSeconds(retire.activate, { running: ORIGINAL, startsAfter: 12 })).toBe(12);
    expect(countSeconds(retire.undo, { running: RETIRED, startsAfter: 12 })).toBe(12);
  });

  it("goes on with a rollback if kube-vip does not start", () => {
    expect(countSeconds(retire.undo, { running: RETIRED, startsAfter: 100 })).toBe(40);
  });

  it("does not wait in a rollback if the original still runs, or before the kubelet has started", () => {
    expect(countSeconds(retire.undo, { running: ORIGINAL, startsAfter: 12 })).toBe(0);
    expect(countSeconds(retire.undo, { running: "", startsAfter: 12, hasKubelet: false })).toBe(0);
  });
});
