import { cached, type Failure, ok, type Result } from "#model/index.js";
import type { OpenedReach } from "./ports/opened-hosts.js";

/** The connections of one command that opens its hosts several times. `ufw limit` refuses the sixth login within 30 s. */
export class SharedLogins {
  readonly #opened = new Map<string, Result<OpenedReach, Failure>>();

  /** Opens a transport, unless one with the same settings is open. Closing what is returned leaves it open. */
  open(settings: string, open: () => Result<OpenedReach, Failure>): Result<OpenedReach, Failure> {
    const opened = cached(this.#opened, settings, open);
    if (!opened.ok) return opened;
    return ok({ ...opened.value, reach: { open: opened.value.reach.open, close: async () => undefined } });
  }

  async close(): Promise<void> {
    const all = [...this.#opened.values()];
    this.#opened.clear();
    await Promise.all(all.map((opened) => (opened.ok ? opened.value.reach.close() : undefined)));
  }
}

/** Gives a request shared logins for the time of `work`, unless it has them. */
export async function withSharedLogins<Request extends object, T>(
  request: Request & { readonly logins?: SharedLogins | undefined },
  work: (request: Request) => Promise<T>,
): Promise<T> {
  if (request.logins !== undefined) return work(request);
  const logins = new SharedLogins();
  try {
    return await work({ ...request, logins });
  } finally {
    await logins.close();
  }
}
