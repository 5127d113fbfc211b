import type { Prefix } from "#model/ip/index.js";
import type { Line, Piece } from "./pieces.js";
import { prefixesIn } from "./words.js";

/** A sysctl, a key of a file or a flag, with its value. */
export interface SettingFact {
  readonly line: Line;
  readonly key: string;
  readonly value: string;
}

const PAIR = /(?<=^|[ "{,[])(?:--([\w.-]+)[= ]|([A-Za-z/][\w./-]*)"? ?[=:] ?)"?(?!--)(?=([^\s"]+))/g;
const ASKED = /(?:\/proc\/sys\/|\b(?=net\.))(net[\w./-]+)/g;

/** Reads `key = value`, `key: value`, `--key value`, and the bare number that `cat /proc/sys/...` prints. */
export function parseSettings({ command, lines }: Piece): readonly SettingFact[] {
  const asked = [...command.matchAll(ASKED)].map(([, key = ""]) => key);
  return lines.flatMap((line, index) => {
    const key = /^conntrack -C/.test(command) ? "nf_conntrack_count" : (asked[index] ?? asked[0]);
    if (key !== undefined && /^\d+$/.test(line.text)) return [{ line, key: dotted(key), value: line.text }];
    return [...line.text.matchAll(PAIR)].map(([, flag, key, value = ""]) => ({
      line,
      key: dotted(flag ?? key ?? ""),
      value: value.replace(/[,;.]$/, ""),
    }));
  });
}

function dotted(key: string): string {
  return key.replace(/^\/proc\/sys\//, "").replaceAll("/", ".");
}

/** A network, and what it is said to be for. */
export interface RangeFact {
  readonly line: Line;
  readonly use: string;
  readonly prefix: Prefix;
}

const USES = {
  services: /(?:service|svc)s?[-_ ]?(?:(?:cluster[-_ ]?)?ip[-_ ]?)?(?:cidr|range|subnet|network)/,
  pods: /(?:pods?|cluster)[-_ ]?(?:network[-_ ]?|ip |pool[-_ ]?ipv4[-_ ]?)?(?:cidr|range|subnet)|pod network|flannel_network|"network"|ipv4pool_cidr|ippool|ipalloc[-_]range|(?:calico|cilium|flannel|weave)\W(?:\w+\W){0,3}(?:pool|cidr|range)/,
  docker:
    /\bbip\b|fixed-cidr|address-pools?|docker0|(?:docker|compose|bridge) (?:\w+ )?(?:network|subnet|range)/,
  site: /\b(?:lan|vpn|vpc|corporate|company|office|vnet|wi-?fi|campus|intranet|host-only|(?:host|node|home|local|physical|management|external|internal|my|our)s?'? (?:network|subnet)|(?:(?:host|worker|master|server|instance|VM)s?'?[-_ ]|machines?[-_ ]?)(?:ip )?(?:cidr|range|subnet|network)s?|(?<!(?:pod|container).{0,30})(?:node|host|worker|machine|server|VM)s(?:'? (?:IPs|addresses|(?:have|use)(?!.*(?:pod|container|docker|cni)))| (?:(?!pod|container|docker)\w+ ){0,3}(?:in|on)))\b/,
};
const TOKEN = new RegExp(
  `${Object.entries(USES)
    .map(([use, { source }]) => `(?<${use}>${source})`)
    .join("|")}|[\\d.]{7,15}/\\d+`,
  "gi",
);

/** A network belongs to the last purpose keyword before it. Consecutive keywords are paired in order with the networks after them. */
export function parseRanges({ command, lines }: Piece): readonly RangeFact[] {
  const kind = KINDS.find(
    ([pattern]) => pattern.test(command) || lines.some(({ text }) => pattern.test(text)),
  )?.[1];
  return lines.flatMap((line, index) => {
    if (!/\d\/\d|\d\.[x*]/i.test(line.text)) return [];
    if (/^(?:- )?"?(?:cidr|subnet)"?:/i.test(line.text)) return assignUses(line, line.text, kind);
    if (!line.piece.isTold) return assignUses(line, `${headingOf(line, lines[index - 1])} ${line.text}`);
    // A network that the operator mentions without referring to containers belongs to the site.
    return line.text.split(/[.;] /).flatMap((sentence) => {
      const named = assignUses(line, sentence);
      return named.length > 0 || INNER.test(sentence)
        ? named
        : prefixesIn(sentence).map((prefix) => ({ line, use: "site", prefix }));
    });
  });
}

const INNER =
  /pod|container|docker|bridge|service|route|rule|cidr|pool|cni|calico|cilium|flannel|weave|overlay|lease/i;

/** `10.1.2.*` and `10.1.x.x` as the networks that they stand for. */
function withLengths(text: string): string {
  return text.replace(
    /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){0,2})(?:\.(?:x{1,3}|y{1,3}|\*)){1,3}(?!\w)(\/\d+)?/gi,
    (all, known: string, length?: string) => {
      const octets = known.split(".");
      if (all.split(".").length !== 4) return all;
      return `${[...octets, 0, 0, 0].slice(0, 4).join(".")}${length ?? `/${octets.length * 8}`}`;
    },
  );
}

function assignUses(line: Line, words: string, implied?: string): readonly RangeFact[] {
  const text = withLengths(words);
  let uses = implied === undefined ? [] : [implied];
  let taken = 0;
  return [...text.matchAll(TOKEN)].flatMap(({ 0: token, index, groups = {} }) => {
    const named = Object.keys(USES).find((each) => groups[each] !== undefined);
    if (named !== undefined) {
      uses = taken > 0 ? [named] : [...new Set([...uses, named])];
      taken = 0;
      return [];
    }
    const isListed = uses.length === 1 && /\/\d+"?, ?"?$/.test(text.slice(0, index));
    const use = uses[isListed ? 0 : taken++];
    return use === undefined ? [] : prefixesIn(token).map((prefix) => ({ line, use, prefix }));
  });
}

/** The purpose of a bare `cidr:` or `subnet:` in a document containing these words. */
const KINDS = [
  [/ippool/i, "pods"],
  [/docker network|compose/i, "docker"],
] as const;

/** The text that gives the purpose of a line's network, if the line itself does not. */
function headingOf({ text, piece }: Line, above: Line | undefined): string {
  if (/[a-z]{3}/i.test(text.replace(/^value:/, "")) && piece.lines.length > 1) return "";
  return /^value:|^- /.test(text) ? (above?.text ?? "") : piece.command;
}
