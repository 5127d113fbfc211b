import { type HostAnswer, type HostCommand, type HostId, type HostSession, ok } from "#model/index.js";
import type { HostConnection } from "./connection.js";
import { type Elevation, elevate } from "./elevation.js";
import { say } from "./messages.js";
import type { ConnectionUse, Opened, Purpose } from "./reach.js";
import type { ShellSession } from "./shell-session.js";

/** The parts of a root session. */
interface RootSessionParts {
  readonly session: ShellSession;
  /** null: the user is root. */
  readonly elevation: Elevation | null;
  /** Called once, when the session is closed and idle, since the connection may be shared. */
  readonly giveBack: () => Promise<void>;
}

/** A session whose commands run as root, over a connection that others may share. */
class RootSession implements HostSession {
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

  /** A running command returns `lost`. Its shell is closed too, even if shared. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await (this.#running > 0 ? this.#parts.session.close() : this.#parts.giveBack());
  }
}

type Opening = Promise<Opened<HostConnection>>;

/**
 * A transport's connections to one host. Firewalls and SSH servers count logins, so there are few: all queries share one, which is
 * replaced if lost.
 */
export class HostConnections {
  readonly #connect: (purpose: Purpose, use?: ConnectionUse) => Opening;
  readonly #openings = new Set<Opening>();
  readonly #living = new Set<HostConnection>();
  /** Those that a `sole` one has replaced. Each closes by itself. */
  readonly #replaced = new WeakSet<HostConnection>();
  #last: Opening | null = null;
  #shared: HostConnection | null = null;

  constructor(connect: (purpose: Purpose, use?: ConnectionUse) => Opening) {
    this.#connect = connect;
  }

  /** The shared connection. Calls are chained, so if several find it gone at once, only one reopens it. */
  share(purpose: Purpose): Opening {
    const known = this.#last;
    const opening =
      known === null ? this.#find(purpose) : known.then((opened) => this.#keep(opened, purpose));
    this.#last = opening;
    return opening;
  }

  /** A root session, over the shared connection if it may be `kept`, otherwise over its own. */
  async openRoot(use: ConnectionUse): Promise<Opened<HostSession>> {
    const opened = await (use === "kept" ? this.share("change") : this.#open("change", use));
    if (!opened.ok) return opened;
    const connection = opened.value;
    const access = await connection.findRoot();
    if (!access.ok) {
      await this.#giveBack(connection);
      return access;
    }
    if (use === "sole") this.#replaceOthers(connection);
    const giveBack = (): Promise<void> => this.#giveBack(connection);
    return ok(new RootSession({ session: connection.session, elevation: access.value, giveBack }));
  }

  /** Closes all connections, including those still opening. */
  async close(): Promise<void> {
    this.#last = null;
    await Promise.all(this.#openings);
    await Promise.all([...this.#living].map(({ session }) => session.close()));
  }

  /** Nothing waits for the others, because they may hang. */
  #replaceOthers(connection: HostConnection): void {
    this.#shared = connection;
    this.#last = Promise.resolve(ok(connection));
    for (const other of this.#living) {
      if (other === connection) continue;
      this.#replaced.add(other);
      void other.session.closeWhenIdle();
    }
  }

  async #keep(opened: Opened<HostConnection>, purpose: Purpose): Opening {
    return opened.ok && opened.value.session.isOpen ? opened : this.#find(purpose);
  }

  async #find(purpose: Purpose): Opening {
    const living = [...this.#living].find((each) => each.session.isOpen && !this.#replaced.has(each));
    const opened = living === undefined ? await this.#open(purpose) : ok(living);
    this.#shared = opened.ok ? opened.value : null;
    return opened;
  }

  async #open(purpose: Purpose, use?: ConnectionUse): Opening {
    const opening = this.#connect(purpose, use);
    this.#openings.add(opening);
    const opened = await opening;
    this.#openings.delete(opening);
    if (opened.ok) {
      const connection = opened.value;
      this.#living.add(connection);
      void connection.session.ended.then(() => this.#living.delete(connection));
    }
    return opened;
  }

  /** The last live connection is kept for the next query. */
  async #giveBack(connection: HostConnection): Promise<void> {
    const isNeeded = this.#shared === null || this.#shared === connection || !this.#shared.session.isOpen;
    if (!isNeeded && !this.#replaced.has(connection)) await connection.session.close();
  }
}
