/** The one document that `--json` prints, with its version first. */
export function renderJson(content: object): string {
  return `${JSON.stringify({ schemaVersion: 1, ...content }, null, 2)}\n`;
}
