import { grouped, type HostId, type Unreachable } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";

/** The hosts whose last login failed, each with its error. */
export type LoginErrors = ReadonlyMap<HostId, Unreachable>;

/** One line for each cause, with those of these hosts that it keeps out. It stands for everything that could not be asked of them. */
export function describeLostLogins(
  lost: LoginErrors | undefined,
  among: Iterable<HostId>,
): readonly string[] {
  const hosts = new Set(among);
  const errors = [...(lost ?? [])].filter(([host]) => hosts.has(host));
  return grouped(errors, ([, { kind, jump, brief, why }]) => `${kind} ${jump} ${brief ?? why}`).map(
    (same) => {
      const names = fewQuoted(same.map(([host]) => host).sort());
      return `cannot log in to ${names} (${briefLoginError(same[0][1])})`;
    },
  );
}

/** The error of a login without its advice, and if possible without the host's name, so that hosts can share it. */
export function briefLoginError({ jump, brief, why }: Unreachable): string {
  if (jump !== undefined) return `SSH to the jump host \`${jump}\`: ${brief ?? why}`;
  return brief === undefined ? why : `SSH: ${brief}`;
}
