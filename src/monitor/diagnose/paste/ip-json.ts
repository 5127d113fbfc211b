import { tryParseJson } from "#model/index.js";

/** A line and its position in its file. */
interface Numbered {
  readonly number: number;
  readonly text: string;
}

type Entry = Readonly<Record<string, unknown>>;

/**
 * Replaces `ip -j` output for links, addresses, routes, rules and neighbours with the text that `ip` prints. Each entry keeps the
 * number of its first line. Other JSON is unchanged. In a truncated list, the complete entries are used.
 */
export function* expandJson(lines: readonly string[]): Generator<Numbered> {
  for (let at = 0; at < lines.length;) {
    const isList = /^\[ ?\{/.test(lines[at] === "[" ? `[${lines[at + 1]}` : (lines[at] ?? ""));
    const { entries, end } = isList ? splitList(lines, at) : { entries: [], end: at + 1 };
    const read = entries.flatMap(({ number, text }) =>
      renderEntry(parseEntry(text)).map((each) => ({ number, text: each })),
    );
    yield* read.length > 0
      ? read
      : lines.slice(at, end).map((text, index) => ({ number: at + index + 1, text }));
    at = end;
  }
}

/** The entry texts of the list that starts on a line, and the index of the first line after it. */
function splitList(lines: readonly string[], start: number): { entries: Numbered[]; end: number } {
  const entries: Numbered[] = [];
  let open = { number: 0, text: "" };
  let [depth, end] = [0, start];
  const take = (token: string): void => {
    if ("[{".includes(token) && ++depth === 2) open = { number: end, text: "" };
    if (depth > 1) open.text += token;
    if ("]}".includes(token) && --depth === 1) entries.push(open);
  };
  do {
    for (const [token] of (lines[end++] ?? "").matchAll(/"[^"]*"?|[^"[\]{}]+|./g)) take(token);
  } while (depth > 0 && /^["[\]{}]/.test(lines[end] ?? ""));
  return { entries, end };
}

function parseEntry(text: string): Entry {
  return entryOf(tryParseJson(text));
}

function renderEntry(entry: Entry): readonly string[] {
  if ("ifname" in entry || "addr_info" in entry)
    return "mac" in entry || "vlans" in entry ? [] : renderLink(entry);
  if ("priority" in entry && "src" in entry) return [renderRule(entry)];
  if (!("dst" in entry)) return [];
  if ("state" in entry) return [fill(entry, "$dst|dev $dev|lladdr $lladdr|$state")];
  const hops = "nexthops" in entry ? entriesOf(entry["nexthops"]).slice(0, 1) : [];
  const route = { ...entry, ...hops[0], type: entry["type"] === "unicast" ? undefined : entry["type"] };
  return [
    fill(
      route,
      "$type|$dst|via $gateway|dev $dev|table $table|proto $protocol|scope $scope|src $prefsrc|metric $metric|$flags|uid $uid|expires $expires|pref $pref",
    ),
  ];
}

function renderLink(link: Entry): readonly string[] {
  const flags = Array.isArray(link["flags"]) ? link["flags"].map(wordOf).join() : "";
  const { info_kind: kind, info_data: details } = entryOf(link["linkinfo"]);
  const name = `${wordOf(link["ifname"])}${"link_index" in link ? `@if${wordOf(link["link_index"])}` : ""}`;
  return [
    name &&
      fill(
        { ...link, name, flags: `<${flags}>` },
        "$ifindex:|$name:|$flags|mtu $mtu|master $master|state $operstate",
      ),
    fill(link, "link/ether $address"),
    kind === "vxlan" ? fill(entryOf(details), "vxlan id $id|local $local|dev $link|dstport $port") : "",
    ...entriesOf(link["addr_info"]).map((address) =>
      fill(
        { family: String(address["local"]).includes(":") ? "inet6" : "inet", ...address },
        "$family $local/$prefixlen|scope $scope|$secondary|$deprecated|$dynamic|$label",
      ),
    ),
  ].filter((line) => line !== "");
}

function renderRule(rule: Entry): string {
  const [from, to] = ["src", "dst"].map((key) => fill(rule, `$${key}/$${key}len`) || rule[key]);
  const mark = fill(rule, "$fwmark/$fwmask") || rule["fwmark"];
  return fill(
    { ...rule, from, to, mark, not: "not" in rule },
    "$priority:|$not|from $from|to $to|fwmark $mark|iif $iif|oif $oif|lookup $table|$action|suppress_prefixlength $suppress_prefixlen",
  );
}

/** The parts of a template whose `$keys` have values in the entry. A key whose value is true expands to its own name. */
function fill(entry: Entry, template: string): string {
  const textOf = (key: string): string => (entry[key] === true ? key : wordOf(entry[key]));
  return template
    .split("|")
    .filter((part) => (part.match(/(?<=\$)\w+/g) ?? []).every((key) => textOf(key) !== ""))
    .map((part) => part.replace(/\$(\w+)/g, (_, key: string) => textOf(key)))
    .join(" ");
}

function wordOf(value: unknown): string {
  const words = (Array.isArray(value) ? value : [value]).filter((each) =>
    /^(?:string|number)$/.test(typeof each),
  );
  return words.join(" ").replace(/[\s\p{Cc}]+/gu, " ");
}

function entriesOf(value: unknown): readonly Entry[] {
  return Array.isArray(value) ? value.map(entryOf) : [];
}

function entryOf(value: unknown): Entry {
  return typeof value === "object" && value !== null ? { ...value } : {};
}
