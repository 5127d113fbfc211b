/** A command line that sh(1) splits into exactly these words. */
export function shellCommand(words: readonly (string | number)[]): string {
  return words.map((word) => shellQuote(String(word))).join(" ");
}

/** One word for sh(1), in quotes only if the shell would give one of its characters a meaning. */
export function shellQuote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : singleQuote(word);
}

/**
 * One word in single quotes, where only the single quote is special (POSIX.1-2017, Shell Command Language, 2.2.2).
 * The word must have no NUL, which no argument can hold.
 */
export function singleQuote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
