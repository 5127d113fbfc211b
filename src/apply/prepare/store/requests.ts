import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createFile, makeFolder } from "./durable-files.js";
import type { RunFolder } from "./run-folder.js";

/** A request to a run from another terminal: roll everything back, or confirm the question of one journal entry. */
export type LeftRequest =
  { readonly kind: "abort" } | { readonly kind: "confirm"; readonly question: number };

/** Leaves a request in a run's directory for its controller. Idempotent. */
export function leaveRequest(folder: RunFolder, request: LeftRequest, by: string): void {
  makeFolder(requestsOf(folder));
  createFile(join(requestsOf(folder), nameOf(request)), `${by}\n`);
}

/** Whether a request is pending. Cheap enough to poll; an unreadable directory has no requests. */
export function isRequested(folder: RunFolder, request: LeftRequest): boolean {
  return existsSync(join(requestsOf(folder), nameOf(request)));
}

/** Forgets what was asked of an earlier controller. */
export function clearRequests(folder: RunFolder): void {
  rmSync(requestsOf(folder), { recursive: true, force: true });
  makeFolder(requestsOf(folder));
}

function requestsOf(folder: RunFolder): string {
  return join(folder.path, "requests");
}

function nameOf(request: LeftRequest): string {
  return request.kind === "abort" ? "abort" : `confirm-${request.question}`;
}
