import { maskOutput } from "#formats/secrets/index.js";
import { splitPanes } from "./panes.js";
import { remoteCommandOf, splitByHost } from "./parallel-shells.js";
import { splitPrefixes } from "./prefixes.js";
import { isDefaultHostname, type Prompt, parseHeading, parsePrompt, parseSsh } from "./prompts.js";
import { clean, MAX_COLUMNS, type PastedBlock, type PastedRow } from "./rows.js";

/** The flags of these commands are evidence themselves. */
const SETS_UP = /\b(?:kubeadm init|k3s (?:server|agent)|INSTALL_K3S_EXEC)\b/;
const LOGOUT =
  /^(?:exit|logout|Connection to \S+ closed.*|ssh: (?:connect to|Could not resolve) .*|(?:\S+ )?Permission denied \([a-z,-]+\)\.|Host key verification failed\.)$/;
const SHOWS_CONFIG = /^(?:sudo )?cat .*(?:\/etc\/|\.(?:conf|ya?ml|network|nix|service)\b)/;
/** Output that several hosts share is copied for each, up to about this many lines in total. */
const MAX_COPIED = 200_000;

/** What is known about the host of the next prompt without a name. */
interface Shell {
  /** From the last heading, or the file's directory. */
  heading: string | undefined;
  last: string | undefined;
  /** An interactive `ssh` session. */
  login: { readonly from: string | undefined; readonly to: string } | null;
  /** The command that the last prompt ran on several hosts. */
  remote: string | undefined;
}

/** Splits a text at the borders of panes, prompts, headings and the host labels of parallel shells, and masks its secrets. */
export function splitBlocks(text: string, host: string | undefined): readonly PastedBlock[] {
  const panes = splitPanes(text).map((pane) => cleanRows(splitPrefixes(pane)));
  const most = Math.ceil(MAX_COPIED / panes.reduce((sum, { length }) => sum + length, 0));
  return panes.flatMap((rows) => splitAtPrompts(rows, host)).flatMap((each) => splitByHost(each, most));
}

/** Masking follows the removal of borders and prefixes, which would hide secrets. */
function cleanRows(rows: readonly PastedRow[]): readonly PastedRow[] {
  const lines = maskOutput(rows.map(({ text }) => withoutEdges(text)).join("\n")).split("\n");
  return rows.map((row, at) => ({ ...row, text: clean(lines[at] ?? "") })).filter(({ text }) => text !== "");
}

/** The sides of a table in ASCII, which may be inside a frame or a log. */
function withoutEdges(text: string): string {
  const inner = text.replace(/^\s*\| ?/, "").trimEnd();
  // The bar of `token: |` is YAML's, and shows that the next lines are a secret.
  return /: \|$/.test(inner) ? inner : inner.replace(/(?:\| {0,400})?\|$/, "");
}

function splitAtPrompts(rows: readonly PastedRow[], host: string | undefined): readonly PastedBlock[] {
  const lineAt = (at: number): string => rows[at]?.text.slice(0, MAX_COLUMNS) ?? "";
  const shell: Shell = { heading: host, last: host, login: null, remote: undefined };
  let block: PastedBlock = { label: host, command: "", rows: [] };
  const blocks = [block];
  for (const [at, row] of rows.entries()) {
    const line = lineAt(at);
    const prompt = parsePrompt(line, lineAt(at - 1));
    leaveSession(shell, prompt?.command ?? line);
    if (prompt?.hasTwoLines) block.rows.pop();
    const next =
      prompt === null
        ? afterHeading(shell, headingIn(block, shell, line, lineAt(at + 1)))
        : afterPrompt(shell, prompt);
    if (next !== null) blocks.push(next);
    block = next ?? block;
    if (next === null || SETS_UP.test(next.command)) block.rows.push(row);
  }
  return blocks;
}

function leaveSession(shell: Shell, line: string): void {
  if (shell.login === null || !LOGOUT.test(line)) return;
  shell.last = shell.login.from;
  shell.login = null;
}

/** In a config file, `## name` is a comment, unless a prompt or another command follows. */
function headingIn({ command }: PastedBlock, { remote }: Shell, line: string, below: string): Prompt | null {
  const heading = parseHeading(line, below);
  const mayBeComment = heading?.command === "" && line.startsWith("#") && remote === undefined;
  return mayBeComment && SHOWS_CONFIG.test(command) && parsePrompt(below, "") === null ? null : heading;
}

function afterHeading(shell: Shell, heading: Prompt | null): PastedBlock | null {
  if (heading === null) return null;
  const { label = shell.last, command } = heading;
  shell.last = label;
  shell.login = null;
  if (shell.remote === undefined) shell.heading = heading.label ?? shell.heading;
  return { label, command: command || (shell.remote ?? ""), rows: [] };
}

function afterPrompt(shell: Shell, prompt: Prompt): PastedBlock {
  const label = labelOf(shell, prompt);
  const ssh = parseSsh(prompt.command);
  shell.last = label;
  shell.remote = remoteCommandOf(prompt.command);
  if (label !== shell.login?.to) shell.login = null;
  if (ssh === null || (ssh.command === "" && / -[fnqT]*N/.test(prompt.command)))
    return { label: shell.remote === undefined ? label : undefined, command: prompt.command, rows: [] };
  const target = ssh.host.includes("$") ? undefined : ssh.host;
  if (ssh.command !== "") return { label: target, command: ssh.command, rows: [] };
  shell.login = target === undefined ? null : { from: label, to: target };
  return { label, command: prompt.command, rows: [] };
}

function labelOf(
  { heading, last, login, remote }: Shell,
  { label, isOtherShell }: Prompt,
): string | undefined {
  if (label === undefined) return login?.to ?? (isOtherShell || remote !== undefined ? heading : last);
  const isRefined = isDefaultHostname(label) || heading?.startsWith(`${label} (`);
  return isRefined ? (login?.to ?? heading ?? label) : label;
}
