import { errorMessage } from "#model/index.js";
import { type HostReply, holderIn } from "../terms/host-reply.js";

/** The run is interrupted, to be resumed; armed timers fire by themselves. */
export class RunLeft extends Error {
  readonly code = "run-left";
  /** What the run cannot wait for any longer; null if the operator requested it. */
  readonly why: string | null;

  constructor(why: string | null = null) {
    super(why ?? "the operator interrupted the run");
    this.why = why;
  }
}

/** Another controller works on the run: the hosts no longer obey this one. */
export class TakenOver extends Error {
  readonly code = "taken-over";
  /** As `RUN@CONTROLLER`. */
  readonly by: string;

  constructor(by: string) {
    super(`the run was taken over by ${by}`);
    this.by = by;
  }
}

/** @throws TakenOver if the host refused because another controller has the run. */
export function stopIfTakenOver(reply: HostReply<unknown>): void {
  const successor = holderIn(reply, "taken-over");
  if (successor !== null) throw new TakenOver(successor);
}

/** The journal takes no more entries: nothing more may be begun. */
export class JournalLost extends Error {
  readonly code = "journal-lost";
  readonly canRetry = false;

  constructor(cause: unknown) {
    super(`the journal cannot be written: ${errorMessage(cause)}`, {
      cause,
    });
  }
}
