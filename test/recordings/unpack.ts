import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";

/** The archives of this folder. Its README says what each holds. */
export type Recorded = "netifd" | "kubeadm" | "flannel" | "calico" | "kube-vip" | "metallb";

/** Returns a new folder with the files of a recording. Call it while a test file loads. */
export function unpackRecording(name: Recorded): string {
  return unpack(join(import.meta.dirname, `${name}.tar.gz`));
}

/** Returns a new folder with the files of an archive, which is removed after the tests around the call. */
export function unpack(archive: string): string {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-unpacked-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  execFileSync("tar", ["-xzf", archive, "-C", folder]);
  return folder;
}
