/** Control characters besides line feed and tab, but for the colours that reports use themselves (ECMA-48, SGR). */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must not reach a terminal
const UNSAFE = /\u001b(?!\[(?:1|2|22|31|32|33|39)m)|[\u0000-\u0008\u000b-\u001a\u001c-\u001f\u007f-\u009f]/g;

/** The carriage return of CR LF; the colour of the line may end between the two. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character begins each colour
const BEFORE_LINE_FEED = /\r(?=(?:\u001b\[\d+m){0,2}\n)/g;

/** Text from files as a terminal may show it: what would move its cursor or change its title becomes U+FFFD, and CR LF is a line feed. */
export function terminalText(text: string): string {
  return text.replace(BEFORE_LINE_FEED, "").replace(UNSAFE, "\ufffd");
}
