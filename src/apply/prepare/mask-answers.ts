import { maskOutput } from "#formats/secrets/index.js";
import { type HostAnswer, type HostReach, type HostSession, ok } from "#model/index.js";

/** The free text of the host program's protocol, where it quotes tools and logs. */
const FREE_TEXT = /^(why |note |record [^\n]*? note (?:\[no-timer\] )?)([^\n]*)/gm;

/** The same hosts, whose complaints are masked before they reach a journal or a terminal. */
export function maskAnswers(reach: HostReach): HostReach {
  return {
    open: async (host, purpose, use) => {
      const opened = await reach.open(host, purpose, use);
      return opened.ok ? ok(maskSession(opened.value)) : opened;
    },
  };
}

function maskSession(session: HostSession): HostSession {
  return {
    host: session.host,
    ...(session.sendsRequests && { sendsRequests: true }),
    run: async (command) => maskAnswer(await session.run(command)),
    close: () => session.close(),
  };
}

/** The host program puts ` | ` between the lines of a command's output. Some secrets are recognised only by their lines. */
function maskLines(text: string): string {
  return maskOutput(text.replaceAll(" | ", "\n")).replaceAll("\n", " | ");
}

function maskAnswer(answer: HostAnswer): HostAnswer {
  if (answer.kind !== "ended") return answer;
  const stdout = answer.stdout.replaceAll(
    FREE_TEXT,
    (_, head: string, text: string) => head + maskOutput(maskLines(text)),
  );
  return { ...answer, stdout, stderr: answer.stderr && maskOutput(answer.stderr) };
}
