import { err, type HostId, type HostSession, ok, type Result, type Unreachable } from "#model/index.js";
import { type Elevation, elevate, HOST_PROGRAM } from "./elevation.js";
import type { Greeted } from "./greet-shell.js";
import { say } from "./messages.js";
import { ShellSession } from "./shell-session.js";
import { UserSession } from "./user-session.js";

const SUDO_CHECK_MS = 15_000;
/** The exit code of sudo(8) when it refuses. `sh` uses a different one if the host program is not installed yet. */
const SUDO_REFUSES = 1;

/** One login on a host: its shell, and how to become root from it. Owns the shell. */
export class HostConnection {
  readonly session: ShellSession;
  /** The same shell, for probes. */
  readonly probeSession: HostSession;
  readonly #greeted: Greeted;
  #elevation: Elevation | null = null;
  #firstTry: Promise<unknown> | null = null;

  constructor(host: HostId, greeted: Greeted) {
    this.session = new ShellSession(host, greeted.child);
    this.probeSession =
      greeted.user === 0 ? this.session : new UserSession(this.session, () => this.#tryRoot());
    this.#greeted = greeted;
  }

  /** How commands become root here (null if the user is root), or the reason why they cannot. Success is cached. */
  async findRoot(): Promise<Result<Elevation | null, Unreachable>> {
    if (this.#greeted.user === 0) return ok(null);
    const found = this.#elevation ?? (await this.#askSudo());
    if (typeof found === "string") return err(say.notRoot(this.session.host, found));
    this.#elevation = found;
    return ok(found);
  }

  /** Probes ask sudo only once, because it logs each refusal, and may be slow. */
  async #tryRoot(): Promise<Elevation | null> {
    this.#firstTry ??= this.findRoot();
    await this.#firstTry;
    return this.#elevation;
  }

  /**
   * Queries the host program's version. `sudo -l` does not reveal that a later rule needs a password, and may itself need a password or
   * terminal that the host program's rule does not.
   */
  async #askSudo(): Promise<Elevation | string> {
    const { sudo, timeout } = this.#greeted;
    if (sudo === null) return say.noProgram("sudo");
    if (timeout === null) return say.noProgram("timeout");
    let refusal = "";
    for (const by of ["program", "shell"] as const) {
      const elevation: Elevation = { sudo, timeout, by };
      const words = elevate(["sh", HOST_PROGRAM, "version"], elevation, SUDO_CHECK_MS / 1000);
      const answer = await this.session.run({ words, timeoutMs: SUDO_CHECK_MS });
      if (answer.kind !== "ended") return say.noSudoAnswer();
      if (answer.code !== SUDO_REFUSES) return elevation;
      refusal = answer.stderr;
    }
    return say.sudoRefuses(refusal);
  }
}
