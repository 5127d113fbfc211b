import { MAX_U32, parseIpOf, parseRouteType, parseScope, readIn } from "#formats/reading/index.js";
import { type Issue, routeMtuIssue } from "#model/index.js";
import { familyOf, IPV6, type Ip, prefix } from "#model/ip/index.js";
import { say } from "./messages.js";
import type { ListItem } from "./parse-list.js";
import type { ProfileRoute } from "./profile.js";
import { type Setting, textOf } from "./settings.js";

const isNumber = (text: string): boolean => /^\d+$/.test(text) && Number(text) <= MAX_U32;
const isBoolean = (text: string): boolean => /^(?:true|yes|on|1|false|no|off|0)$/i.test(text);
const NUMBERS = /^(?:table|tos|scope|weight|mtu|advmss|cwnd|initcwnd|initrwnd|window|rto_min)$/;
const OTHERS = /^(?:onlink|quickack|lock-.*|src|from|type)$/;

/** Reads a route with its `routeN_options`. */
export function parseRoute(setting: Setting, item: ListItem, gaps: Issue[]): ProfileRoute {
  const { source, key } = item.entry;
  const family = familyOf(item.ip);
  const unlessZero = (ip: Ip | null): Ip | null => (ip === family.unspecified ? null : ip);
  const options = readIn(family, setting.issues, () => parseOptions(setting, `${key}_options`));
  const mtu = options.get("mtu");
  if (mtu !== undefined && mtu !== "0") gaps.push(routeMtuIssue("networkmanager", mtu, source));
  for (const name of (family === IPV6 ? ["from"] : ["tos", "weight"]).filter(
    (one) => Number(options.get(one) ?? 0) !== 0,
  ))
    gaps.push(say.notModelled(source, `a route with \`${name}\``));
  const type = parseRouteType(options.get("type") ?? "") ?? "unicast";
  const gateway = unlessZero(item.gateway);
  if (gateway !== null && type !== "unicast" && type !== "local")
    setting.issues.push(say.refusedKey(source, "gateway", `a route of type \`${type}\``));
  return {
    destination: prefix(item.ip, item.length),
    gateway,
    type,
    metric: item.metric,
    table: Number(options.get("table") ?? 0) || null,
    scope: parseScope(options.get("scope") ?? ""),
    isOnlink: /^(?:true|yes|on|1)$/i.test(options.get("onlink") ?? ""),
    preferredSource: unlessZero(parseIpOf(family, options.get("src") ?? "")),
    source,
  };
}

/**
 * An invalid number or boolean discards all the route's options, and an unknown name discards those after it;
 * nm_utils_parse_variant_attributes.
 */
function parseOptions(setting: Setting, key: string): ReadonlyMap<string, string> {
  const text = textOf(setting, key);
  if (text === null) return new Map();
  const pairs = text.value.split(",").map((option) => {
    const [name = "", value = name.trim() === "onlink" ? "true" : ""] = option.split("=");
    return [name.trim(), value.trim()] as const;
  });
  const isWrong = ([name, value]: readonly [string, string]): boolean =>
    NUMBERS.test(name) ? !isNumber(value) : /^(?:onlink|lock-.*)$/.test(name) && !isBoolean(value);
  const stranger = pairs.slice(0, -1).findIndex(([name]) => !NUMBERS.test(name) && !OTHERS.test(name));
  if (stranger < 0 && !pairs.some(isWrong)) return new Map(pairs);
  setting.issues.push(say.ignoredValue(text.source, "`NAME=VALUE,...`", key, text.value));
  return new Map(pairs.some(isWrong) ? [] : pairs.slice(0, stranger));
}
