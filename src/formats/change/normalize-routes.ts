import { plainValue, showKeys, showValue } from "#formats/document/index.js";
import { entryOf, type YamlEntry, type YamlList, type YamlMap, type YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { findIps, parseIp } from "#model/ip/index.js";
import { checkFamilies } from "./check-families.js";
import { EXAMPLES, EXPECTED, say } from "./messages.js";
import {
  canonicalKey,
  itemsOf,
  type KeySpellings,
  parseLength,
  parseSwitch,
  rewriteEntries,
  SPELLINGS,
  scalarAt,
  single,
  textOf,
} from "./spellings.js";

const KEYS: KeySpellings = {
  to: /^(?:destination|dest|dst|network|net|target|ip|address|cidr)$/,
  prefix: SPELLINGS.prefix,
  via: SPELLINGS.gateway,
  dev: SPELLINGS.link,
  metric: /^routemetric$/,
  onlink: /^gatewayonlink$/,
  state: /^ensure$/,
  table: /^tableid$/,
  scope: /^scope$/,
  type: /^routetype$/,
  src: /^from$/,
};

type Action = "add" | "remove";

interface WrittenRoute {
  readonly node: YamlTree;
  /** In the syntax of `ip route`. */
  readonly text: string;
  /** Set if the route itself says so, as with `state: absent`. */
  readonly action?: Action | undefined;
}

/**
 * Rewrites `routes` as `add` and `remove` lists in the syntax of `ip route`. A plain list adds its routes and keeps the existing ones, except
 * that its default route becomes the `gateway` of the entry.
 */
export function normalizeRoutes(routes: YamlEntry, entry: YamlMap, issues: Issue[]): readonly YamlEntry[] {
  const value = asRouteList(routes.value);
  if (value.kind === "map" && !value.entries.some(({ key }) => canonicalKey(key, KEYS) !== undefined)) {
    const entries = value.entries.map((each) => normalizeList(each, issues));
    return [{ ...routes, value: { ...value, entries } }];
  }
  const all = itemsOf(value).flatMap((item) => readRoute(item, issues));
  if (all.length === 0) return [routes];
  const listed = all.filter(({ action }) => action === undefined);
  const checked =
    entryOf(entry, "gateway") === null ? listed : all.filter(({ action }) => action !== "remove");
  issues.push(...checked.flatMap((route) => findMissingHop(route, entry)));
  const defaults = new Set(listed.filter(({ text }) => /^(?:default|0\.0\.0\.0|[0.:]+\/0) /.test(text)));
  const entries = (["remove", "add"] as const).flatMap((key) => {
    const own = all.filter((route) => !defaults.has(route) && (route.action ?? "add") === key);
    return own.length === 0 ? [] : [{ key, source: value.source, value: listOf(value, own) }];
  });
  const isAlone = all.length === 1 && entry.entries.every(({ key }) => key === "hosts" || key === "routes");
  return [
    ...[...defaults].flatMap((route) => asGateway(route, isAlone || entryOf(entry, "link") !== null, issues)),
    ...(entries.length === 0
      ? []
      : [{ ...routes, value: { kind: "map", entries, source: value.source } as const }]),
  ];
}

/** nmstate lists routes under `config`, and a device in the fleet file maps destinations to next hops. */
function asRouteList(value: YamlTree): YamlTree {
  if (value.kind === "map" && value.entries.every(({ key }) => /^(?:default|[\d./]+|\S*:\S*)$/.test(key))) {
    const routes = value.entries.map(({ key, value: node }) => ({ node, text: `${key} ${textOf(node)}` }));
    return listOf(value, routes);
  }
  return value.kind === "map" && value.entries.length === 1
    ? (entryOf(value, "config")?.value ?? value)
    : value;
}

function normalizeList(list: YamlEntry, issues: Issue[]): YamlEntry {
  if (list.key !== "add" && list.key !== "remove") return list;
  const routes = itemsOf(list.value).flatMap((item) => readRoute(item, issues));
  for (const { node, text, action } of routes) {
    if (action !== undefined && action !== list.key)
      issues.push(
        say.ambiguous(
          node.source,
          `A route to ${action} under \`${list.key}\``,
          `Write ${showRoute("add", text)} or ${showRoute("remove", text)}.`,
        ),
      );
  }
  return { ...list, value: listOf(list.value, routes) };
}

function listOf({ source }: YamlTree, routes: readonly WrittenRoute[]): YamlList {
  return {
    kind: "list",
    items: routes.map(({ node, text }) => ({ ...scalarAt(node, text), isQuoted: true })),
    source,
  };
}

function readRoute(node: YamlTree, issues: Issue[]): readonly WrittenRoute[] {
  if (node.kind === "map") return readFields(node, issues);
  if (typeof plainValue(node) !== "string") {
    issues.push(
      say.wrongValue(
        node.source,
        "a route",
        plainValue(node),
        `Write it like \`routes: ${EXAMPLES.routes}\`.`,
      ),
    );
    return [];
  }
  const line = textOf(node).trim().replace(/\s+/g, " ");
  const [command = "", verb] =
    /^(?:ip (?:-[46] )?r(?:oute)? )?(?:(add|del|delete) |(?:replace|change) (?=default ))/.exec(line) ?? [];
  // nmcli leaves out `via`, and route(8) calls it `gw`.
  const text = line
    .slice(command.length)
    .replace(/^default\b/, command.includes("-6") ? "::/0" : "$&")
    .replace(/^(default|[\d./]+|\S*:\S*) (?:gw )?(?!255\.)(?=\d+\.|\w*:)/, "$1 via ");
  return [verb === undefined ? { node, text } : { node, text, action: verb === "add" ? "add" : "remove" }];
}

function readFields(node: YamlMap, issues: Issue[]): readonly WrittenRoute[] {
  const { entries } = rewriteEntries(node, issues, (each) => [
    { ...each, key: canonicalKey(each.key, KEYS) ?? each.key, value: single(each.value) },
  ]);
  const fields = Object.fromEntries(entries.map(({ key, value }) => [key, textOf(value)]));
  const { to, prefix, type, onlink = "", state } = fields;
  const wrong = entries.flatMap(checkField);
  if (to === undefined)
    wrong.push(say.missingKey(node.source, "to", "this route", "`to: 10.20.0.0/16` or `to: default`"));
  issues.push(...wrong);
  if (wrong.length > 0) return [];
  const length = prefix === undefined ? "" : `/${parseLength(prefix)}`;
  const words = [
    ...(type === undefined || type === "unicast" ? [] : [type]),
    to?.endsWith(length) ? to : `${to}${length}`,
    ...["via", "dev", "metric", "table", "scope", "src"].flatMap((key) =>
      key in fields ? [key, fields[key]] : [],
    ),
    ...(parseSwitch(onlink) ? ["onlink"] : []),
  ];
  const text = words.join(" ").replace(/ table (?:254|main)(?= |$)/, "");
  return [{ node, text, action: state === "absent" ? "remove" : undefined }];
}

function checkField({ key, value, source }: YamlEntry): readonly Issue[] {
  const text = textOf(value);
  const wrong = (expected: string, example: string): readonly Issue[] => [
    say.wrongValue(value.source, expected, plainValue(value), `Write it like \`${example}\`.`),
  ];
  if (!Object.hasOwn(KEYS, key))
    return [say.unknownKey(source, key, ["to", "via", "dev", "metric", "on-link", "state"])];
  if (key === "state" && text !== "present" && text !== "absent")
    return [say.wrongChoice(value.source, ["present", "absent"], plainValue(value))];
  if (key === "onlink" && parseSwitch(text) === null) return wrong("`true` or `false`", "on-link: true");
  if (key === "prefix" && parseLength(text) === null)
    return wrong("a prefix length or netmask", "to: 10.20.0.0/16");
  return /^\S+$/.test(text) ? [] : wrong(`one value for \`${key}\``, "{ to: 10.20.0.0/16, via: 10.0.0.1 }");
}

/** A `gateway` next to a bare destination may be meant as its next hop, and must not replace the default gateway by accident. */
function findMissingHop({ node, text }: WrittenRoute, entry: YamlMap): readonly Issue[] {
  const gateway = textOf(entryOf(entry, "gateway")?.value);
  if (/ via | scope link/.test(text) || (text.includes(" ") && gateway === "")) return [];
  const line = showRoute("add", `${text} via ${parseIp(gateway) === null ? "GATEWAY" : gateway}`);
  return [
    say.ambiguous(
      node.source,
      `The route ${showValue(text)} without \`via\``,
      `Put the next hop in the route: ${line}.${gateway === "" ? "" : " Remove `gateway`, unless the default gateway is to change too."}`,
    ),
  ];
}

/** `link` narrows the whole entry, so the route's `dev` can become it only if no other change is affected. */
function asGateway({ node, text }: WrittenRoute, maySetLink: boolean, issues: Issue[]): readonly YamlEntry[] {
  const [, gateway, link, onlink] =
    /^(?:default|\S+\/0) via (\S+)(?: dev (\S+))?( onlink)?$/.exec(text) ?? [];
  if (gateway !== undefined && parseIp(gateway) !== null && (link === undefined || maySetLink)) {
    issues.push(
      ...checkFamilies(
        node.source,
        findIps(text).map(({ ip }) => ip),
      ),
    );
    return Object.entries({
      [gateway.includes(":") ? "gateway6" : "gateway"]: gateway,
      link,
      onlink: onlink && "true",
    }).flatMap(([key, value]) =>
      value === undefined ? [] : [{ key, source: node.source, value: scalarAt(node, value) }],
    );
  }
  const replace = showKeys({ gateway: / via ([\d.]{7,}|\w*:[\w:]+)/.exec(text)?.[1] ?? "ADDRESS" });
  const hint = `To replace the default gateway, write ${replace}. To add a second default route, write ${showRoute("add", text.replace(/^\S+/, "default"))}.`;
  const isAddress = gateway === undefined || parseIp(gateway) !== null;
  issues.push(
    isAddress
      ? say.ambiguous(node.source, `The route ${showValue(text)}`, hint)
      : say.wrongValue(node.source, EXPECTED.gateway, gateway, `Write ${replace}.`),
  );
  return [];
}

function showRoute(action: Action, text: string): string {
  return showKeys({ routes: { [action]: [text] } });
}
