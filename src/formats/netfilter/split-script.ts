/** One simple command of a shell script. */
export interface ScriptCommand {
  /** Unquoted; variables are not expanded. */
  readonly words: readonly string[];
  /** From 0. */
  readonly line: number;
  /** The operators around it; `;` for the end of a line. */
  readonly before: string;
  readonly after: string;
}

const TOKEN =
  /[ \t\r]+|\\\r?\n|#.*|[\d&]?>>?[ \t]*(?:&\d|\/dev\/null)|(&&|\|\||[;\n|&()])|([<>]+|(?:'[^']*'|"[^"]*"|`[^`]*`|\$\([^()]*\)|\\.|[^\s;&|<>()'"`\\]){1,4096})/y;

/** Splits an sh(1) script at its operators; null if a quote is not closed. */
export function splitScript(text: string): readonly ScriptCommand[] | null {
  const commands: ScriptCommand[] = [];
  const script = `${text}\n`;
  let open = { words: [] as string[], line: 0, before: ";" };
  for (let at = 0, line = 0; at < script.length;) {
    TOKEN.lastIndex = at;
    const [whole, operator, word] = TOKEN.exec(script) ?? [];
    if (whole === undefined) return null;
    if (open.words.length === 0) open.line = line;
    if (word !== undefined) open.words.push(unquote(word));
    if (operator !== undefined && open.words.length > 0) {
      const after = operator.replace("\n", ";");
      commands.push({ ...open, after });
      open = { words: [], line, before: after };
    }
    at += whole.length;
    if (whole.includes("\n")) line += whole.split("\n").length - 1;
  }
  return open.words.length === 0 ? commands : null;
}

function unquote(word: string): string {
  return /['"\\]/.test(word) ? word.replace(/'([^']*)'|"([^"]*)"|\\(.)/g, "$1$2$3") : word;
}
