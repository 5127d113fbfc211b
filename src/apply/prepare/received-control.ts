import { type Clock, type Journal, openQuestion, type RunControl } from "#apply/engine/index.js";
import { isRequested } from "./store/requests.js";
import type { RunFolder } from "./store/run-folder.js";

const POLL_MS = 500;

/** What is needed to receive requests from other terminals. */
export interface ReceivedRun {
  readonly folder: RunFolder;
  readonly journal: Pick<Journal, "entries">;
  readonly clock: Clock;
  /** Aborted when this controller stops working, which it may do without a last entry. */
  readonly ended?: AbortSignal;
}

/**
 * Combines this terminal's requests with those that other terminals leave in the run's directory. A confirmation counts only for the
 * pending question, identified by its journal entry. Nothing is waited for once the run has gone on without an answer.
 */
export function receiveRequests(control: RunControl, run: ReceivedRun): RunControl {
  const { folder, journal, clock, ended } = run;
  const receive = async (
    asked: Promise<boolean>,
    withinMs: number,
    isOver: (answer: boolean | null) => boolean,
  ): Promise<boolean> => {
    const end = clock.monotonicMs() + withinMs;
    const question = openQuestion(journal.entries());
    let answer: boolean | null = null;
    void asked.then((given) => {
      answer = given;
    });
    const isOpen = (): boolean => ended?.aborted !== true && openQuestion(journal.entries()) === question;
    for (let remains = withinMs; answer !== true && remains > 0 && !isOver(answer) && isOpen();) {
      if (question !== null && isRequested(folder, { kind: "confirm", question })) return true;
      await clock.sleep(Math.min(POLL_MS, remains));
      remains = end - clock.monotonicMs();
    }
    return answer === true;
  };
  const wish = (): ReturnType<RunControl["wish"]> => {
    const own = control.wish();
    return own !== "leave" && isRequested(folder, { kind: "abort" }) ? "abort" : own;
  };
  return {
    wish,
    mayGoOn: control.mayGoOn,
    // A terminal that says no at once may be unattended, so the others are waited for until the end.
    isConfirmed: (phase, withinMs) =>
      receive(control.isConfirmed(phase, withinMs), withinMs, () => wish() !== "go-on"),
    isDone: (work, withinMs) => {
      const asked = control.isDone?.(work, withinMs) ?? new Promise<never>(() => undefined);
      // During rollback, the request that caused it is still active.
      const began = wish();
      return receive(asked, withinMs, (answer) => answer === false || wish() !== began);
    },
  };
}
