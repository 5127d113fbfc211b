/** Matches a sentence in terminal output, wherever it is wrapped and whichever backticks are dropped. */
export function wrapped(text: string): RegExp {
  const literal = text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  return new RegExp(literal.replaceAll("`", "`?").replace(/ +/g, "\\s+"));
}
