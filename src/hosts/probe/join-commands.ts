import { randomUUID } from "node:crypto";
import { type HostAnswer, type HostCommand, type HostId, ok } from "#model/index.js";
import { singleQuote } from "#model/text/index.js";
import { say } from "./messages.js";
import type { ProbeSession, SessionOf } from "./session.js";

interface Waiting {
  readonly command: HostCommand;
  readonly answer: (answer: Promise<HostAnswer>) => void;
}

/**
 * Sessions for probes: the commands that a host is given at the same moment travel as one request, and run side by side. So they cost one
 * round trip, and none waits while another waits for a reply that never comes. They share the longest of their timeouts, and their standard
 * error. A command with input travels alone, and so does one that may go to the host program.
 */
export function joinCommands(sessionOf: SessionOf): SessionOf {
  const gathering = new Map<HostId, Waiting[]>();
  const gather = (host: HostId, session: ProbeSession, next: Waiting): void => {
    const waiting = gathering.get(host) ?? [];
    gathering.set(host, waiting);
    if (waiting.push(next) > 1) return;
    setImmediate(() => {
      gathering.delete(host);
      send(session, waiting);
    });
  };
  return async (host) => {
    const opened = await sessionOf(host);
    if (!opened.ok) return opened;
    const session = opened.value;
    return ok({
      close: () => session.close(),
      run: (command) =>
        command.input === undefined && !(command.request && session.sendsRequests)
          ? new Promise((answer) => gather(host, session, { command, answer }))
          : session.run(command),
    });
  };
}

function send(session: ProbeSession, waiting: readonly Waiting[]): void {
  const answers = runTogether(
    session,
    waiting.map(({ command }) => command),
  );
  for (const [index, { answer }] of waiting.entries()) answer(answers.then((answerAt) => answerAt(index)));
}

/** The commands are the stages of a pipeline. Each passes on what the earlier ones have printed after its own output, so nothing mixes. */
async function runTogether(
  session: ProbeSession,
  commands: readonly HostCommand[],
): Promise<(index: number) => HostAnswer> {
  const [first, second] = commands;
  if (first !== undefined && second === undefined) {
    const alone = await session.run(first);
    return () => alone;
  }
  const mark = randomUUID();
  const stages = commands.toReversed().map(({ words }, index) => {
    const own = `${words.map(singleQuote).join(" ")} </dev/null; printf '\\n${mark} %s\\n' $?`;
    return index === 0 ? `{ ${own}; }` : `{ ${own}; cat; }`;
  });
  const timeoutMs = Math.max(...commands.map((command) => command.timeoutMs));
  const whole = await session.run({ words: ["sh"], input: `${stages.join(" |\n")}\n`, timeoutMs });
  if (whole.kind !== "ended") return () => whole;
  const parts = whole.stdout.split(new RegExp(`\n${mark} (\\d+)\n`));
  if (parts.length !== 2 * commands.length + 1) return () => ({ kind: "lost", why: say.cutShort });
  return (index) => ({ ...whole, stdout: parts[2 * index] ?? "", code: Number(parts[2 * index + 1]) });
}
