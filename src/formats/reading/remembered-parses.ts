/** Shorter texts are parsed in a moment, and would only push out the long ones. */
export const LONG_TEXT = 20_000;

/** Memoises a pure parser for its last two long texts: the reader, the editor and the line comparison all parse both sides of a change. */
export function rememberParses<T>(
  parse: (text: string, file: string) => T,
): (text: string, file: string) => T {
  let kept: readonly { readonly text: string; readonly file: string; readonly parsed: T }[] = [];
  return (text, file) => {
    if (text.length < LONG_TEXT) return parse(text, file);
    const own = kept.find((each) => each.file === file && each.text === text) ?? {
      text,
      file,
      parsed: parse(text, file),
    };
    kept = [own, ...kept.filter((other) => other !== own).slice(0, 1)];
    return own.parsed;
  };
}
