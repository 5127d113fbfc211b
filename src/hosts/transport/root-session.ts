import type { HostAnswer, HostCommand, HostId, HostSession } from "#model/index.js";
import { type Elevation, elevate } from "./elevation.js";
import { say } from "./messages.js";
import type { ShellSession } from "./shell-session.js";

/** What a session of root is made of. */
export interface RootSessionParts {
  readonly session: ShellSession;
  /** null: the user is root. */
  readonly elevation: Elevation | null;
  /** Called once, when it is closed and nothing runs: the connection may be there for others too. */
  readonly giveBack: () => Promise<void>;
}

/** A session whose commands run as root, over a connection that others may share. */
export class RootSession implements HostSession {
  readonly host: HostId;
  readonly #parts: RootSessionParts;
  #running = 0;
  #isClosed = false;

  constructor(parts: RootSessionParts) {
    this.host = parts.session.host;
    this.#parts = parts;
  }

  /** Never rejects. */
  async run(command: HostCommand): Promise<HostAnswer> {
    if (this.#isClosed) return { kind: "unreachable", why: say.closed() };
    const { session, elevation } = this.#parts;
    const seconds = Math.ceil(command.timeoutMs / 1000);
    const words = elevation === null ? command.words : elevate(command.words, elevation, seconds);
    this.#running += 1;
    try {
      return await session.run({ ...command, words });
    } finally {
      this.#running -= 1;
    }
  }

  /** A command that runs is answered `lost`: its shell ends with it, whoever else has it. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await (this.#running > 0 ? this.#parts.session.close() : this.#parts.giveBack());
  }
}
