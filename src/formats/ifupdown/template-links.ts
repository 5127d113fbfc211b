const CONTROL =
  /^(?:$|#|<%$|%>$|%\s*(?:end\w+|else:)$|%\s*(?:for|if|elif) (?:range\(|[\w\s,+*<>=!%[\])-]){1,200}:$)/;
const ASSIGNMENT = /^(?:<%\s*)?\w+\s*[+*-]?=[\w\s,+*[\]-]{1,200}(?:%>)?$/;
const HEAD = /^(?:auto|iface)\s+(\S+)(?:\s+inet\s+manual)?$/;
const PORT_OPTION =
  /^(?:mtu|alias|link-(?:speed|duplex|autoneg|fec)|bridge-(?:access|vids|pvid|allow-untagged|learning)|mstpctl-(?:port(?!s)|bpdu)\w+)\s/;

/**
 * Patterns for the links that a mako template can affect, provided it only counts and writes stanzas with port settings. It is not run:
 * `${...}` may be any word. null if it may do more.
 *
 * @param next the line after the template, which must not continue its last stanza.
 */
export function linksOfTemplate(lines: readonly string[], next: string): readonly string[] | null {
  if (lines.some((line) => line.length > 300) || !/^(?:$|(?:auto|iface|source)\s|allow-|<%|%)/.test(next))
    return null;
  const written = lines
    .filter((line) => !CONTROL.test(line) && !ASSIGNMENT.test(line))
    .map((line) => line.replace(/\$\{[\w\s+*-]+\}/g, "*"));
  const isPlain = written.every(
    (line, index) => !line.includes("$") && (HEAD.test(line) || (index > 0 && PORT_OPTION.test(line))),
  );
  return isPlain ? [...new Set(written.flatMap((line) => HEAD.exec(line)?.[1] ?? []))] : null;
}
