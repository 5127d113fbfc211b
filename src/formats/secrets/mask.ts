import { memoized } from "#model/index.js";
import { findInCommands } from "./in-commands.js";
import { findInDescription } from "./in-comments.js";
import { findInLines, findInOutput } from "./in-lines.js";
import { findInNix, findInOption, nameAfter } from "./in-nix.js";
import { LOGIN_HINT } from "./in-prose.js";
import { findInXml } from "./in-xml.js";
import { findInYaml } from "./in-yaml.js";
import { evaluateName, NAME_HINT } from "./names.js";
import { type Finder, findGroups, findWithin, type Span, withMarks } from "./spans.js";

/** A configuration file with `SECRET_MARK` in the place of each secret. */
export function maskSecrets(path: string, text: string): string {
  return withMarks(text, findSecrets(path, text));
}

/** The same, but null if the whole file may be a secret. */
export function maskAsConfig(path: string, text: string): string | null {
  return isSecretFile(path, text) ? null : maskSecrets(path, text);
}

/** Whether a file may be a secret as a whole, with no setting's name to find it by: its own name says so, or it is one long word. */
export function isSecretFile(path: string, text: string): boolean {
  const isNamed =
    !/\.(?:ya?ml|nix|json|network|netdev|nmconnection)$/.test(path) &&
    path
      .split("/")
      .slice(-2)
      .some(
        (name) =>
          evaluateName(name) !== "plain" ||
          /^(?:g?shadow|\.?netrc|\.pgpass|(?:login|auth)(?:\.(?:conf|txt))?)$/.test(name),
      );
  return isNamed || /^[\w+/:-]{16,}={0,2}$/.test(text.trim());
}

/** Where the secrets of a configuration file are. */
export function findSecrets(path: string, text: string): readonly Span[] {
  return FINDERS[syntaxOf(path, text)](text);
}

/** The hosts of a fleet have many files in common, and a command masks each of them several times. */
const FINDERS = {
  nix: memoized(findInNix),
  yaml: memoized(findInYaml),
  xml: memoized(findInXml),
  shell: memoized((text: string) => findBesideRemarks(text, findInCommands)),
  lines: memoized((text: string) => findBesideRemarks(text, findInLines)),
};

/** The quoted comment or log prefix of a firewall rule. */
const QUOTED_REMARK = /\b(?:comment|prefix)[ \t=](?:"((?:[^"\\\n]|\\.){0,999})"|'([^'\n]{0,999})')/dg;

/** Searches remarks apart from the rest. In `--comment "key=" -j DROP`, the closing quote must not open a value. */
function findBesideRemarks(text: string, find: Finder): readonly Span[] {
  const remarks = listRemarks(text);
  const kept = remarks.map(
    ([start, end], index) => text.slice(remarks[index - 1]?.[1] ?? 0, start) + "x".repeat(end - start),
  );
  return [...find(kept.join("") + text.slice(remarks.at(-1)?.[1] ?? 0)), ...findInQuotedRemarks(text)];
}

/** Finds the secrets in those remarks alone. */
export function findInQuotedRemarks(text: string): readonly Span[] {
  return listRemarks(text).flatMap((span) => findWithin(text, span, findInDescription));
}

function listRemarks(text: string): readonly Span[] {
  return findGroups(QUOTED_REMARK, text).filter((span) =>
    [NAME_HINT, LOGIN_HINT].some((hint) => hint.test(text.slice(...span))),
  );
}

const SCRIPT_PATH = /\.(?:sh|user)$|(?:^|\/)if-[a-z-]+\.d\/[^/]+$/;
const FIRST_STATEMENT = /^[^\S\n]*([^\s#][^\n]*)/m;

/** A file may have any name in a checkout, so its first statement counts too. */
export function syntaxOf(path: string, text: string): keyof typeof FINDERS {
  if (path.endsWith(".nix")) return "nix";
  if (path.endsWith(".xml")) return "xml";
  if (/\.(?:ya?ml|json)$/.test(path)) return "yaml";
  if (SCRIPT_PATH.test(path) || /^#![^\n]{0,40}sh\b/.test(text)) return "shell";
  const first = FIRST_STATEMENT.exec(text)?.[1] ?? "";
  return /^\ufffe?(?:---|\{|["']?[\w+-]+["']?:(?:\s|$))/.test(first) ? "yaml" : "lines";
}

/** The same for the JSON of NixOS options that nix has evaluated from the files on disk. */
export function maskOptions(json: string): string {
  const mask = (name: string, value: unknown, before?: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item, index) => mask(name, item, value[index - 1]));
    if (typeof value !== "string") return value;
    return withMarks(value, findInOption([nameAfter(before, value) ?? name], value));
  };
  try {
    return JSON.stringify(JSON.parse(json, (name, value) => mask(name, value)));
  } catch {
    return maskOutput(json);
  }
}

/** The same for program output, or text that the operator pasted. */
export function maskOutput(text: string): string {
  return withMarks(text, findInOutput(text));
}

/** The only free text in the state of a host: comments and log prefixes of firewall rules, and aliases of interfaces. */
const REMARK =
  /(?:comment|alias|prefix)(?:": ?| )(?:"([^"\\\n]*(?:\\.[^"\\\n]*){0,999})"|(?<=alias )([^\n]+)|((?!-)[^\s"{]+))/dg;
/** Rules contain megabytes of Kubernetes comments, which match none of these. */
const REMARK_HINT = new RegExp(
  `pass|pw|psk|secret|token|key|auth|bearer|://|K10|eyJ|${LOGIN_HINT.source}`,
  "i",
);

/** The same for a file of a snapshot. */
export function maskState(text: string): string {
  if (!REMARK_HINT.test(text)) return text;
  return text.replaceAll(/[^\n]+/g, (line) =>
    REMARK_HINT.test(line) ? withMarks(line, findInRemarks(line)) : line,
  );
}

function findInRemarks(line: string): readonly Span[] {
  return [...line.matchAll(REMARK)].flatMap(({ 0: remark, indices }) =>
    REMARK_HINT.test(remark)
      ? findWithin(line, indices?.[1] ?? indices?.[2] ?? indices?.[3] ?? [0, 0], findInDescription)
      : [],
  );
}
