import {
  applySplices,
  type ConfigurationEditor,
  compareEdited,
  configurationFacts,
  type Edit,
  type EditedRoute,
  familyOfEdit,
  type GatewayEdit,
  insertAt,
  isItemEdit,
  overlayOf,
  type Proposal,
  splitEdits,
  stepsOf,
  type TextFile,
} from "#formats/editing/index.js";
import { readOnce } from "#formats/reading/index.js";
import {
  err,
  groupBy,
  type HostConfiguration,
  isDefaultRoute,
  type LinkName,
  memoized,
  ok,
  type Source,
} from "#model/index.js";
import { type Cidr, DEFAULT_PREFIX, formatIp, formatPrefix, IPV6, prefix } from "#model/ip/index.js";
import { type ExportDocument, type Item, readDocument } from "./document.js";
import { findInterfaces } from "./interfaces.js";
import { say } from "./messages.js";
import { renderValue } from "./parse.js";
import { readRouteros } from "./read.js";
import type { RouterInterface } from "./router.js";

interface Export extends TextFile {
  readonly document: ExportDocument;
  readonly configuration: HostConfiguration;
  readonly interfaces: readonly RouterInterface[];
}

/**
 * Writes the desired configuration into an export. All edits are made together and then reread: whether a route is active depends on
 * the addresses, so a single edit may have side effects.
 */
export const editRouteros: ConfigurationEditor = (tree, path, asked) => {
  if (asked.some((edit) => familyOfEdit(edit) === IPV6))
    return err({ source: null, ...say.cannotEdit(path, "IPv6 is not supported on RouterOS") });
  const edits = splitEdits(asked);
  const text = tree.read(path) ?? "";
  const before = readOnce(readRouteros, tree, path);
  const document = readDocument(text, path);
  const interfaces = [...findInterfaces(document, tree.host).values()];
  const file = { path, text, document, interfaces, configuration: before };
  const edited = applySplices(
    text,
    edits.flatMap((edit) => propose(file, edit)),
  );
  if (edited === null)
    return err({ source: null, ...say.cannotEdit(path, "two edits affect the same line") });
  const files = edited === text ? [] : [{ path, text: edited }];
  const [difference] = compareEdited(before, edits, readOnce(readRouteros, overlayOf(tree, files), path));
  if (difference === undefined) return ok(files);
  const what = `the result would ${difference.kind === "missing" ? "be missing" : "also contain"} \`${difference.text}\``;
  return err({ source: null, ...say.cannotEdit(path, what) });
};

function propose(file: Export, edit: Edit): Proposal {
  if (edit.subject === "gateway") return setGateway(file, edit);
  if (edit.subject === "mtu") return setMtu(file, edit.link, String(edit.to));
  if (!isItemEdit(edit)) return [];
  const { subject, link, from, to } = edit;
  const menu = `ip ${subject}`;
  const old = itemsOf(file, menu, stepsOf(file.configuration, edit, "from"));
  if (to === null) return old.flatMap((item) => drop(file, item));
  if (from === null && stepsOf(file.configuration, edit, "to").length > 0) return [];
  if (subject === "route") return addRoute(file, to);
  if (from !== null) return old.flatMap((item) => set(file, item, addressValues(to)));
  return append(file, menu, `add ${write({ ...addressValues(to), interface: nameOf(file, link) })}`);
}

type Values = Readonly<Record<string, string>>;

function addressValues(cidr: Cidr): Values {
  return { address: formatPrefix(cidr), network: formatIp(prefix(cidr.address, cidr.length).address) };
}

function itemsOf(
  { document }: Export,
  menu: string,
  facts: readonly { readonly source: Source }[],
): readonly Item[] {
  const items = document.menus.get(menu) ?? [];
  const byPlace = itemsByPlace(items);
  const found = [...new Set(facts.map(placeOf))].flatMap((place) => byPlace.get(place) ?? []);
  return found.sort((a, b) => spanOf(a).start - spanOf(b).start);
}

const itemsByPlace = memoized((items: readonly Item[]) => groupBy(items, placeOf));

function placeOf({ source }: { readonly source: Source }): string {
  return `${source.line}:${source.column}`;
}

function nameOf({ interfaces }: Export, link: LinkName): string {
  return interfaces.find((one) => one.link === link)?.name ?? link;
}

function addRoute(
  file: Export,
  { destination, gateway, link, metric }: Omit<EditedRoute, "isOnlink">,
): Proposal {
  const way = gateway === null ? nameOf(file, link) : formatIp(gateway);
  const values = { distance: String(metric ?? 1), "dst-address": formatPrefix(destination), gateway: way };
  return append(file, "ip route", `add ${write(values)}`);
}

function setGateway(file: Export, { link, to }: GatewayEdit): Proposal {
  const defaults = configurationFacts(file.configuration).routes.filter(isDefaultRoute);
  const [old] = itemsOf(
    file,
    "ip route",
    defaults.filter((route) => defaults.length === 1 || route.link === link),
  );
  if (to === null) return old === undefined ? [] : drop(file, old);
  const { gateway } = to;
  if (old !== undefined) return set(file, old, { gateway: formatIp(gateway) });
  return addRoute(file, { destination: DEFAULT_PREFIX, gateway, link, metric: null });
}

function setMtu(file: Export, link: LinkName, mtu: string): Proposal {
  const item = file.interfaces.find((one) => one.link === link)?.item ?? null;
  if (item !== null) return set(file, item, { mtu });
  return append(
    file,
    "interface ethernet",
    `set [ find default-name=${renderValue(nameOf(file, link))} ] mtu=${mtu}`,
  );
}

function write(values: Values): string {
  return Object.entries(values)
    .map(([key, value]) => `${key}=${renderValue(value)}`)
    .join(" ");
}

function spanOf({ line: { words } }: Item): { readonly start: number; readonly end: number } {
  return { start: words[0]?.start ?? 0, end: words.at(-1)?.end ?? 0 };
}

function set({ path }: Export, item: Item, values: Values): Proposal {
  return Object.entries(values).map(([key, value]) => {
    const word = item.values.get(key);
    const { start, end } = word ?? { start: spanOf(item).end, end: spanOf(item).end };
    return { path, start, end, text: `${word === undefined ? " " : ""}${write({ [key]: value })}` };
  });
}

function drop({ path, text }: Export, item: Item): Proposal {
  const { start, end } = spanOf(item);
  return [{ path, start, end: end + (/^[ \t]*\r?\n/.exec(text.slice(end))?.[0].length ?? 0), text: "" }];
}

/** Appends after the menu's last entry, in the same style; else at the end, as a standalone line. */
function append(file: Export, menu: string, command: string): Proposal {
  const last = file.document.menus.get(menu)?.at(-1);
  const feed = last === undefined ? -1 : file.text.indexOf("\n", spanOf(last).end);
  const isInMenu = feed !== -1 && /^(?:add|set)$/.test(last?.line.words[0]?.text ?? "");
  const line = `${isInMenu ? "" : `/${menu} `}${command}`;
  if (feed !== -1) return insertAt(file, feed + 1, `${line}\n`);
  return insertAt(file, file.text.length, file.text.endsWith("\n") ? `${line}\n` : `\n${line}`);
}
