import type { Caveat } from "#plan/file/index.js";

/** What keeps a headline from saying that there is nothing to do: the sides differ, and nobody knows what that does. */
export function isOpen({ kind }: Caveat): boolean {
  return kind === "setting" || kind === "unmodelled";
}
