import type { Command } from "commander";
import {
  attemptRun,
  type FetchRequest,
  fetchRun,
  isLeftElsewhere,
  type LeftWish,
  type RunSelection,
  withSharedLogins,
} from "#apply/prepare/index.js";
import { type Failure, failure, type Result } from "#model/index.js";
import { renderJson, wrap } from "#output/results/index.js";
import { CommandFailure, orFail } from "../command-failure.js";
import type { CommandContext } from "../context.js";
import { EXIT } from "../exit-code.js";
import { say } from "./messages.js";
import { addReachOptions, type ReachOptions, readWantedRun } from "./run-options.js";

interface RequestOptions extends ReachOptions {
  readonly json?: true;
}

/** A request to a run that is controlled from another terminal. */
export interface OperatorRequest {
  readonly name: "abort" | "confirm";
  readonly request: (selection: RunSelection) => Promise<Result<LeftWish, Failure>>;
  /** Carries out the request itself for a run of another machine, which no request reaches. Missing: that is not possible. */
  readonly takeOver?: (wanted: FetchRequest, options: RequestOptions) => Promise<void>;
}

/** Adds the run argument, options and action of a command that leaves a request. Exits 3 if no controller is there to receive it. */
export function addRequest(command: Command, request: OperatorRequest, context: CommandContext): void {
  addReachOptions(command.argument("[run]", "a run (default: the latest)"))
    .option("--json", "print JSON")
    .action((run: string | undefined, options: RequestOptions) =>
      withSharedLogins(readWantedRun(run, options, context), (wanted) =>
        sendRequest(request, { wanted, options }, context),
      ),
    );
}

async function sendRequest(
  { name, request, takeOver }: OperatorRequest,
  { wanted, options }: { readonly wanted: FetchRequest; readonly options: RequestOptions },
  context: CommandContext,
): Promise<void> {
  const folder = orFail(await attemptRun(() => fetchRun(wanted, false)));
  const found = { ...wanted, run: folder.runId };
  if (isLeftElsewhere(folder)) {
    if (takeOver !== undefined) return takeOver(found, options);
    throw new CommandFailure(
      failure("refused", say.elsewhere(folder.runId), { hint: say.elsewhereHint(folder.runId) }),
    );
  }
  const { runId, isHeard } = orFail(await request(found));
  const text = `${isHeard ? say.wishHeard(name, runId) : say.wishUnheard(name, runId)}\n`;
  await context.print(
    options.json === true ? renderJson({ run: runId, wish: name, isHeard }) : wrap(text, context.style),
  );
  if (!isHeard) context.exitWith(EXIT.refused);
}
