import { type Ipv6Fact, linkName, readIpv6Address, readIpv6Route, type Source } from "#model/index.js";

const OBJECTS: ReadonlyMap<string, "address" | "route"> = new Map([
  ["a", "address"],
  ["addr", "address"],
  ["address", "address"],
  ["r", "route"],
  ["ro", "route"],
  ["route", "route"],
]);

/** The words of a route that have a value behind them. */
const VALUED: ReadonlySet<string> = new Set(["via", "dev", "metric"]);

/**
 * Reads a command that adds an IPv6 address or route, as `up` lines have them; null where it is another one, or says more than what the
 * kernel is given here.
 *
 * @example readIpv6Command(["ip", "-6", "route", "add", "default", "via", "fe80::1", "dev", "eth0"], source)
 */
export function readIpv6Command(words: readonly string[], source: Source): Ipv6Fact | null {
  const [program = "", ...rest] = words.filter((word) => word !== "-6");
  const [object = "", verb = "", target = "", ...more] = rest;
  const kind = OBJECTS.get(object);
  const isAdded = verb === "add" || (kind === "route" && verb === "replace");
  const values = readValues(more);
  const link = values?.get("dev");
  if (!/(?:^|\/)ip$/.test(program) || kind === undefined || !isAdded || values === null || link === undefined)
    return null;
  if (kind === "address" && values.size > 1) return null;
  const value = kind === "address" ? readIpv6Address(target) : readRoute(target, values);
  if (value === null) return null;
  const text = [target, ...more].join(" ");
  return { link: linkName(link), kind, text, settings: [value], source };
}

function readValues(words: readonly string[]): ReadonlyMap<string, string> | null {
  const values = new Map<string, string>();
  for (let index = 0; index < words.length; index += 1) {
    const word = words[index] ?? "";
    if (word === "onlink") values.set(word, "");
    else if (VALUED.has(word)) {
      index += 1;
      values.set(word, words[index] ?? "");
    } else return null;
  }
  return values;
}

function readRoute(target: string, values: ReadonlyMap<string, string>): ReturnType<typeof readIpv6Route> {
  const metric = values.get("metric") ?? "0";
  if (!/^\d{1,9}$/.test(metric)) return null;
  return readIpv6Route({
    destination: target,
    gateway: values.get("via") ?? null,
    metric: Number(metric),
    isOnlink: values.has("onlink"),
    protocol: "boot",
  });
}
