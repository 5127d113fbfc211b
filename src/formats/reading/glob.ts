import picomatch from "picomatch";
import { memoized } from "#model/index.js";

/** The kernel's PATH_MAX. */
const MAX_LENGTH = 4096;

/** Brackets are those of fnmatch(3), with `[!a]` and `[[:digit:]]`. */
const OPTIONS = {
  posix: true,
  literalBrackets: false,
  dot: true,
  noglobstar: true,
  strictSlashes: true,
  maxLength: 4 * MAX_LENGTH,
};

/** These mean something to picomatch or to a regular expression, but only themselves to the tools of a host. `[]` is no set. */
const PLAIN = /[\\(){}|"+./\0]|(?<!\[)!|\[(?=[!^]?\][^\]]*$)/g;

/** Whether the text has characters of a shell glob. */
export function isPattern(text: string): boolean {
  return /[*?[\]]/.test(text);
}

/**
 * Whether a path matches a pattern of glob(7): `*` and `?` do not match a slash, `[a-z]` and `[!a-z]` one character. A leading dot and a
 * backslash are not special. The time is bounded by the product of the lengths.
 */
export function matchesGlob(pattern: string, path: string): boolean {
  return pattern.length <= MAX_LENGTH && compile(pattern).test(path);
}

const compile = memoized((pattern: string): RegExp => {
  const escaped = pattern.replace(PLAIN, (sign) => `\\x${sign.charCodeAt(0).toString(16).padStart(2, "0")}`);
  const [first, ...others] = picomatch
    .parse(escaped, OPTIONS)
    // The first token only rules out `.`, `..` and the empty name.
    .tokens.slice(1)
    .map(({ type, output, value }) => (type === "star" ? "\0" : (output ?? value)))
    .join("")
    .split("\0");
  // picomatch's own expression tries every length of every star, which takes exponential time. Only the last star needs
  // that: for the others, the first place where the following part fits is always good enough. `(?=(X))\1` matches X
  // once and never backtracks into it, like the atomic group that JavaScript lacks.
  const rest = others.map((part, at) =>
    at === others.length - 1 ? `[^/]*${part}` : `(?=([^/]*?${part}))\\${at + 1}`,
  );
  return picomatch.toRegex(`^${first}${rest.join("")}$`);
});
