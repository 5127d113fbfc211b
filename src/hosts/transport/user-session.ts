import type { CommandWords, HostAnswer, HostCommand, HostId, HostSession } from "#model/index.js";
import { type Elevation, elevate, HOST_PROGRAM } from "./elevation.js";
import type { ShellSession } from "./shell-session.js";

/** The first line of an answer that is a reading's own; see host/lib/reading.sh. */
const BEGUN = "reading\n";

const ECHO_MS = 15_000;

/** The probe session of a login that is not root. It sends a command's `request` to the host program, if sudo allows that. */
export class UserSession implements HostSession {
  readonly host: HostId;
  readonly sendsRequests = true;
  readonly #shell: ShellSession;
  readonly #findElevation: () => Promise<Elevation | null>;
  #login: string | null = null;

  /** @param findElevation returns null if the user cannot run the host program. */
  constructor(shell: ShellSession, findElevation: () => Promise<Elevation | null>) {
    this.host = shell.host;
    this.#shell = shell;
    this.#findElevation = findElevation;
  }

  /** Never rejects. If sudo refuses, or the host program lacks the request, the user runs the command and gets what a user gets. */
  async run(command: HostCommand): Promise<HostAnswer> {
    const { request, timeoutMs } = command;
    const answer = request === undefined ? null : await this.#send(request, timeoutMs);
    return answer ?? this.#shell.run(command);
  }

  close(): Promise<void> {
    return this.#shell.close();
  }

  async #send(request: CommandWords, timeoutMs: number): Promise<HostAnswer | null> {
    const elevation = await this.#findElevation();
    // Older sudoers files list the subcommands that they allow.
    if (elevation?.by !== "program") return null;
    if (this.#login === null) {
      const echo = await this.#shell.run({
        words: ["sh", "-c", 'echo "$SSH_CONNECTION"'],
        timeoutMs: ECHO_MS,
      });
      if (echo.kind !== "ended") return echo;
      this.#login = echo.stdout;
    }
    const words = elevate(["sh", HOST_PROGRAM, ...request], elevation, Math.ceil(timeoutMs / 1000));
    const answer = await this.#shell.run({ words, input: this.#login, timeoutMs });
    if (answer.kind !== "ended") return answer;
    return answer.stdout.startsWith(BEGUN) ? { ...answer, stdout: answer.stdout.slice(BEGUN.length) } : null;
  }
}
