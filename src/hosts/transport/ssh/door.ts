import type { HostId, Unreachable } from "#model/index.js";
import type { OpenedAt } from "./open-anywhere.js";
import { Turnstile } from "./turnstile.js";

/** An sshd drops logins from its tenth on while they wait (sshd_config(5), MaxStartups): so many at once go through one host on the way. */
const AT_ONCE_THROUGH = 8;

/**
 * A host on the way to others. Until it has let a login through they go one by one, and who waits meanwhile is told what kept the first one out:
 * an sshd counts each failure, and shuts out who has too many (sshd_config(5), PerSourcePenalties).
 */
export class Door {
  readonly #first = new Turnstile(1);
  readonly #others = new Turnstile(AT_ONCE_THROUGH);
  #isOpen = false;
  /** How many logins were kept out. */
  #refusals = 0;
  #refusal: ((host: HostId) => Unreachable) | null = null;

  /** Lets a login through when it is its turn. */
  async pass(host: HostId, login: () => Promise<OpenedAt>): Promise<OpenedAt> {
    const seen = this.#refusals;
    const tried = await this.#first.pass(async (): Promise<OpenedAt | null> => {
      if (this.#isOpen) return null;
      const refusal = this.#refusals === seen ? null : this.#refusal;
      return refusal === null ? this.#tryFirst(login) : { opened: { ok: false, error: refusal(host) } };
    });
    return tried ?? this.#others.pass(login);
  }

  async #tryFirst(login: () => Promise<OpenedAt>): Promise<OpenedAt> {
    const result = await login();
    this.#refusal = result.keptOut ?? null;
    if (this.#refusal === null) this.#isOpen = true;
    else this.#refusals += 1;
    return result;
  }
}
