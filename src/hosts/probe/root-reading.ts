import { type HostId, memoized, type Result, sha256Of } from "#model/index.js";
import { singleQuote } from "#model/text/index.js";
import { askHost, type NoAnswer, type ScriptAnswer, type ScriptQuestion } from "./ask-host.js";
import type { SessionOf } from "./session.js";

/**
 * A script whose full answer only root gets. The host program has it too, so whoever has the narrow sudo rule can run it as root. It must
 * therefore change no setting, print no secret, and take no path or command from its caller. List each in `apply/prepare/root-readings.ts`.
 */
export interface RootReading {
  /** Lower-case letters and `-`. */
  readonly name: string;
  readonly script: () => string;
  /** The arguments that a caller may choose, with their characters as in a bracket expression. Missing: none. */
  readonly takes?: { readonly characters: string; readonly most: number };
  /** The arguments that follow them. */
  readonly fixedWords?: readonly string[];
}

/** A reading as a request of the host program. */
export interface ReadingRequestFile {
  /** It has a digest, so that no answer comes from another release's version of the script. */
  readonly verb: string;
  readonly text: string;
}

/** Like `askHost`. If the login is not root, the host program runs the script; if it may not or cannot, the login does. */
export function askAsRoot(
  sessionOf: SessionOf,
  host: HostId,
  reading: RootReading,
  {
    words = [],
    ...limits
  }: Partial<Pick<ScriptQuestion, "words">> & Pick<ScriptQuestion, "timeoutMs" | "openingMs">,
): Promise<Result<ScriptAnswer, NoAnswer>> {
  return askHost(sessionOf, host, {
    ...limits,
    script: scriptOf(reading),
    words: [...words, ...(reading.fixedWords ?? [])],
    request: [renderReading(reading).verb, ...words],
  });
}

/** The request that runs this reading. */
export const renderReading = memoized((reading: RootReading): ReadingRequestFile => {
  const { name, takes: { characters, most } = { characters: "", most: 0 }, fixedWords = [] } = reading;
  const text = `. lib/reading.sh
begin_reading ${singleQuote(characters)} ${most} "$@" && shift
set -- ${['"$@"', ...fixedWords.map(singleQuote)].join(" ")}
${scriptOf(reading)}
`;
  return { verb: `read-${name}-${sha256Of(text).slice(0, 8)}`, text };
});

const scriptOf = memoized((reading: RootReading): string => reading.script());
