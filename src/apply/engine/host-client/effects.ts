import type { HostRecord, HostStatus } from "../terms/host-record.js";
import type { HostReply } from "../terms/host-reply.js";
import { messages } from "../wording/messages.js";

/**
 * What a status shows about a request whose answer was lost. `to-do`: it did not happen or did not finish, and is safe to resend;
 * `under-way`: the host is working on it; the rest as in `HostReply`.
 */
export type RequestEffect =
  | { readonly kind: "done" }
  | { readonly kind: "to-do" }
  | { readonly kind: "under-way" }
  | Extract<HostReply<never>, { kind: "refused" | "failed" }>;

const DONE: RequestEffect = { kind: "done" };
const TO_DO: RequestEffect = { kind: "to-do" };
const UNDER_WAY: RequestEffect = { kind: "under-way" };

/** The host does not show whether it was this controller that claimed it for the run; the claim may be repeated. */
export function effectOfClaim(status: HostStatus, run: string): RequestEffect {
  return status.claim === null || status.claim === run ? TO_DO : claimedBy(status.claim);
}

/** The answer of a host that another run has claimed. */
export function claimedBy(run: string): Extract<RequestEffect, { kind: "refused" }> {
  return { kind: "refused", why: messages.claimedBy(run), reason: { code: "claimed", by: run } };
}

/** See `Effect`. */
export function effectOfUnclaim(status: HostStatus, run: string): RequestEffect {
  return status.claim === run ? TO_DO : DONE;
}

/** See `Effect`. */
export function effectOfArm(record: HostRecord | null): RequestEffect {
  if (record === null) return TO_DO;
  if (record.state === "armed") return DONE;
  return { kind: "refused", why: messages.stands(record) };
}

/** See `Effect`. */
export function effectOfSwitch(record: HostRecord | null): RequestEffect {
  switch (record?.state) {
    case undefined:
      return { kind: "refused", why: messages.noRecord() };
    case "armed":
      return TO_DO;
    case "switching":
    case "reverting":
      return UNDER_WAY;
    case "switched":
    case "confirmed":
      return DONE;
    case "reverted":
    case "failed":
      return { kind: "failed", why: messages.stands(record) };
  }
}

/** An extension is counted from when it arrives: a second one does no harm. */
export function effectOfExtend(record: HostRecord | null): RequestEffect {
  if (record === null) return { kind: "refused", why: messages.noRecord() };
  const isLive = ["armed", "switching", "switched"].includes(record.state) && !record.hasRebooted;
  return isLive ? TO_DO : { kind: "refused", why: messages.stands(record) };
}

/** @param writes whether something is to be written when the host is confirmed. */
export function effectOfConfirm(record: HostRecord | null, writes: boolean): RequestEffect {
  switch (record?.state) {
    case undefined:
      return { kind: "refused", why: messages.noRecord() };
    case "confirmed":
      if (record.persisted === "failed") return { kind: "failed", why: messages.stands(record) };
      // A write that has neither finished nor failed is in progress.
      return record.persisted === "yes" || !writes ? DONE : UNDER_WAY;
    case "switched":
      return TO_DO;
    case "switching":
      return UNDER_WAY;
    case "armed":
    case "reverting":
    case "reverted":
      return { kind: "refused", why: messages.stands(record) };
    case "failed":
      return { kind: "failed", why: messages.stands(record) };
  }
}

/** @param mustBeThere whether the host has reported the record before: if so, its absence does not mean "nothing to roll back". */
export function effectOfRevert(record: HostRecord | null, mustBeThere: boolean): RequestEffect {
  switch (record?.state) {
    case undefined:
      return mustBeThere ? { kind: "failed", why: messages.recordGone() } : DONE;
    case "reverted":
      return DONE;
    case "reverting":
      return isAtIt(record) ? UNDER_WAY : TO_DO;
    case "failed":
      return { kind: "failed", why: messages.stands(record) };
    case "armed":
    case "switching":
    case "switched":
    case "confirmed":
      return TO_DO;
  }
}

/**
 * A timer would continue an interrupted rollback, but may have minutes left. Written files count as written while no process is working
 * on it.
 */
function isAtIt({ hasRebooted, secondsLeft, persisted, reason, isStalled }: HostRecord): boolean {
  if (isStalled) return false;
  return secondsLeft !== null || (!hasRebooted && persisted === "no" && reason !== "no-timer");
}

/** See `Effect`. */
export function effectOfRelease(record: HostRecord | null): RequestEffect {
  return record === null ? DONE : TO_DO;
}
