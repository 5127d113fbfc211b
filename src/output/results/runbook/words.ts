/** Lines that are pasted into a shell. */
export function block(lines: readonly string[]): string {
  return ["```bash", ...lines, "```"].join("\n");
}

/** A text as the input of a command, up to a line that is not in it. */
export function hereDocument(command: string, lines: readonly string[], end = "EOF"): readonly string[] {
  return lines.includes(end)
    ? hereDocument(command, lines, `${end}F`)
    : [`${command} <<'${end}'`, ...lines, end];
}
