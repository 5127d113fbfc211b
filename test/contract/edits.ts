import { diffArrays } from "diff";
import type { ConfigurationEditor, Edit, EditedRoute } from "#formats/editing/index.js";
import { formatSource, linkName } from "#model/index.js";
import { type Ip, ipv4, parseCidr, parseIPv4, parsePrefix } from "#model/ip/index.js";
import { type Files, treeOf, withEdits } from "./files.js";

/** Shorthand for edits in tests. */
export const ask = {
  length: (link: string, text: string, to: number): Edit => {
    const { address: ip, length: from } = cidr(text);
    return {
      subject: "address",
      link: linkName(link),
      from: { address: ip, length: from },
      to: { address: ip, length: to },
    };
  },
  add: (link: string, text: string): Edit => address(link, null, text),
  remove: (link: string, text: string): Edit => address(link, text, null),
  replace: address,
  gateway: (link: string, text: string | null, isOnlink = false): Edit => {
    return {
      subject: "gateway",
      link: linkName(link),
      from: null,
      to: text === null ? null : { link: linkName(link), gateway: ip(text), isOnlink },
    };
  },
  mtu: (link: string, mtu: number): Edit => ({ subject: "mtu", link: linkName(link), from: null, to: mtu }),
  /** `10.0.0.0/8 via 10.0.0.1 dev eth0 metric 5 onlink`; `via`, `metric` and `onlink` may be missing. */
  routeAdd: (text: string): Edit => addRoute(route(text)),
  routeRemove: (text: string): Edit => removeRoute(route(text)),
} as const;

/** The edit that adds a route. */
export function addRoute(to: EditedRoute): Edit {
  return { subject: "route", link: to.link, from: null, to };
}

/** The edit that removes a route. */
export function removeRoute(from: EditedRoute): Edit {
  return { subject: "route", link: from.link, from, to: null };
}

function address(link: string, from: string | null, to: string | null): Edit {
  return {
    subject: "address",
    link: linkName(link),
    from: from === null ? null : cidr(from),
    to: to === null ? null : cidr(to),
  };
}

function cidr(text: string): NonNullable<ReturnType<typeof parseCidr>> {
  return parseCidr(text) ?? { address: ipv4(0), length: 0 };
}

function ip(text: string): Ip {
  return parseIPv4(text) ?? ipv4(0);
}

function route(text: string): EditedRoute {
  const words = text.split(" ");
  const behind = (keyword: string): string | null =>
    words.includes(keyword) ? (words[words.indexOf(keyword) + 1] ?? null) : null;
  const via = behind("via");
  const metric = behind("metric");
  return {
    destination: parsePrefix(words[0] ?? "") ?? { address: ipv4(0), length: 0 },
    gateway: via === null ? null : ip(via),
    link: linkName(behind("dev") ?? ""),
    metric: metric === null ? null : Number(metric),
    isOnlink: words.includes("onlink"),
  };
}

/** The lines that an edit removes (`-`) and adds (`+`), in file order; for a refusal, its message, location and hint. */
export function showEdit(
  editor: ConfigurationEditor,
  given: { readonly files: Files; readonly path: string },
  edits: readonly Edit[],
): readonly string[] {
  const result = editor(treeOf(given.files), given.path, edits);
  if (!result.ok) {
    const { message, hint, source } = result.error;
    return [message, source === null ? "nowhere" : formatSource(source), hint];
  }
  const after = withEdits(given.files, result.value);
  return Object.keys(given.files).flatMap((path) =>
    differingLines(given.files[path] ?? "", after[path] ?? ""),
  );
}

/** Diffs by longest common subsequence. Lines of the first text come before those of the second. */
function differingLines(before: string, after: string): readonly string[] {
  return diffArrays(before.split(/(?<=\n)/), after.split(/(?<=\n)/))
    .filter(({ added, removed }) => added || removed)
    .flatMap(({ added, value }) => value.map((line) => `${added ? "+" : "-"}${shown(line)}`));
}

function shown(line: string): string {
  return line.replace(/\n$/, "").replaceAll("\t", "→").replaceAll("\r", "␍");
}
