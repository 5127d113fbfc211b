import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";

/** The version of the installed package. */
export function readPackageVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(packagePath("package.json"), "utf8"));
  const hasVersion = typeof manifest === "object" && manifest !== null && "version" in manifest;
  return hasVersion ? String(manifest.version) : "unknown";
}
