import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { LiveSource } from "#workspace/index.js";

/** The snapshot in `directory`, with the fleet file and the hosts' files in the folder `fleet`. */
export function liveSource(fleet: string, directory: string): LiveSource {
  return {
    kind: "live",
    directory,
    fleet: { kind: "fleet", file: join(fleet, "pointsman.yaml"), nix: "never" },
  };
}

/** A copy of a folder with one edited file, which lasts until the test ends. Throws if the edit changes nothing. */
export function editedCopy(folder: string, path: string, edit: (text: string) => string): string {
  const copy = mkdtempSync(join(tmpdir(), "pointsman-edited-"));
  onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
  cpSync(folder, copy, { recursive: true });
  const text = readFileSync(join(copy, path), "utf8");
  if (edit(text) === text) throw new Error(`The edit does not change ${path}.`);
  writeFileSync(join(copy, path), edit(text));
  return copy;
}

/** Calico's fleet for the snapshots in which `w1` has moved to 10.10.0.31. */
export function withMovedWorker(fleet: string): string {
  return editedCopy(fleet, "hosts/w1/etc/netplan/50-lan.yaml", (text) => text.replace(".21/", ".31/"));
}
