import { effectTable, IDLE_COMMAND, plainLine, type ReadStatement, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import { buildCodeReader } from "./binding-code.js";
import { convertConfiguration } from "./convert.js";
import { factOf, isConfigurationNode, type NixFact, optionOf, rootFact } from "./fact.js";
import type { MergedConfiguration } from "./module-system.js";
import { entryFile } from "./open-session.js";
import { mayBeOfNixos } from "./option-types.js";
import { buildCopyFinder } from "./option-uses.js";
import { readModules } from "./read.js";
import { type Entry, type Hole, type StringValue, text, type UnknownValue, type Value } from "./value.js";

const UNIT = String.raw`systemd\.network\.(?:networks|netdevs|links)\.\S+`;

/** k3s flags are compared by their own rules; k3s options that the reader does not convert to flags are compared here. */
const effectOf = effectTable({
  none: [
    ...[
      "users|home-manager|time|i18n|console|fonts|documentation|nix|_module|assertions|warnings",
      String.raw`environment\.(?:systemPackages|shellAliases|variables|sessionVariables)`,
      String.raw`programs\.(?:bash|zsh|fish|git|vim|neovim|nano|tmux|htop)|security\.sudo|boot\.loader`,
      String.raw`system\.(?:stateVersion|configurationRevision)|services\.(?:journald|fstrim|smartd)`,
      String.raw`services\.k3s\.(?:enable|role|serverAddr|clusterInit|extraFlags|configPath|node(?:External)?IP)`,
      String.raw`services\.k3s\.(?:package|images|gracefulNodeShutdown|node(?:Label|Taint))`,
      String.raw`services\.openssh\.settings\.(?!Port|ListenAddress|AddressFamily)\w+|systemd\.network\.wait-online`,
      String.raw`boot\.kernel\.sysctl\."(?:vm|fs|kernel)\.[\w.-]+"`,
      String.raw`networking\.firewall\.log\w+`,
      String.raw`${UNIT}\.(?:description|\w+\.Description|linkConfig\.Required(?:Family)?ForOnline)`,
    ].map((options) => String.raw`(?:${options})(?:\.\S+?)?`),
    String.raw`networking\.localCommands=${IDLE_COMMAND}`,
    String.raw`networking\.(?:interfaces\.\S+\.)?useDHCP=false`,
    String.raw`networking\.(?:firewall|nat)\.extraStopCommands`,
  ],
  dns: [
    String.raw`(?:networking\.(?:nameservers|search|domain|hosts|extraHosts|resolvconf)|services\.resolved)(?:\.\S+?)?`,
    String.raw`${UNIT}\.(?:dns|domains|networkConfig\.(?:DNS|Domains)|dhcp\w+\.Use(?:DNS|Domains))`,
  ],
});

/** Real options are far shallower; self-referential values are infinitely deep. */
const MAX_DEPTH = 16;
const MAX_VALUES = 100_000;

/** A value of the merged configuration, possibly inside a list item. */
interface Place {
  readonly fact: NixFact;
  readonly entry: Entry;
  readonly scope: string;
  readonly block: number;
}

/** A statement within a value, and the value that results from replacing its text. */
interface Part {
  readonly value: string;
  readonly replace: (other: string | null) => Value | null;
}

/**
 * Each value of the merged configuration is a statement, as is each line of a text. A change therefore applies to the hosts whose
 * options it alters, wherever it is written. Values that only nix can evaluate are compared as code.
 */
export function listNixosStatements(tree: ConfigurationTree, path: string): readonly ReadStatement[] {
  const file = entryFile(path, tree);
  if (file === null) return [];
  const { open, merged } = readModules(tree, file);
  const start = (replaced?: NixFact["reader"]["replaced"]): NixFact =>
    rootFact(merged.root, { session: open.session, issues: [], told: new Set(), replaced }, startOf(file));
  const convert = (root: NixFact): HostConfiguration =>
    convertConfiguration(root, {
      firewall: { root, texts: open.texts, isSystem: false },
      host: tree.host,
      whole: root,
      // Another entry or an unread module may have the gateway's interface, which a newer release needs.
      gatewayUnit: "setup",
    });
  const codeAt = buildCodeReader(open.texts);
  const { leaves, isWhole } = findLeaves(start());
  const isCopied = buildCopyTest(leaves, open.texts, codeAt);
  const statements = leaves.flatMap(({ fact, entry, scope, block }) =>
    partsOf(fact, isEmptySet(fact, merged) ? () => "{ }" : codeAt).map(
      ({ value, replace }): ReadStatement => {
        const key = optionOf(fact);
        const below = merged.isOwn(fact.path) ? [] : fact.path.slice(0, 2);
        const read = (other: string | null): HostConfiguration =>
          convert(start(other === value ? undefined : { entry, below, value: replace(other) }));
        const isVariable = !mayBeOfNixos(fact.path) && merged.isOwn(fact.path) && isCopied(fact);
        const effect = isVariable ? "none" : effectOf(key, value);
        return { scope, block, key, value, source: fact.source, effect, read };
      },
    ),
  );
  if (isWhole && !open.session.budget.isSpent) return statements;
  const unread = { scope: "", block: 0, key: "(too large to compare)", effect: "open" } as const;
  const read = (): HostConfiguration => convert(start());
  return [...open.texts].map(([name, value]) => ({ ...unread, value, source: startOf(name), read }));
}

/**
 * Tests whether an option is only copied to network options, whose own statements show its effect. Code that only nix can evaluate
 * stays the same when an option changes, so it must mention neither the option nor a copy, nor pass on all of `config`.
 */
function buildCopyTest(
  leaves: readonly Place[],
  texts: ReadonlyMap<string, string>,
  codeAt: ReturnType<typeof buildCodeReader>,
): (fact: NixFact) => boolean {
  const findCopies = buildCopyFinder(texts);
  const facts = leaves.map(({ fact }) => fact);
  const ofNetwork = facts.filter((fact) => /^(?:networking|systemd\.network)\./.test(optionOf(fact)));
  const targets = new Set(ofNetwork.map(({ path }) => path.at(-1)));
  let hidden: ReadonlySet<string> | undefined;
  return ({ path, value }) => {
    const name = path.at(-1) ?? "";
    const copies = isKnown(value) && /^[\w'-]+$/.test(name) ? (findCopies(path) ?? []) : [];
    if (copies.length === 0 || !copies.every((copy) => targets.has(copy))) return false;
    hidden ??= new Set(
      facts.flatMap((fact) =>
        isKnown(fact.value)
          ? []
          : codeAt(fact.source, "holes")
              .replaceAll(/\bconfig [.=]/g, "")
              .split(/[ ;]/),
      ),
    );
    return ![name, "config", ...copies].some((word) => hidden?.has(word));
  };
}

/** Whether a leaf is a set that is known to be empty, however it is computed. */
function isEmptySet(fact: NixFact, merged: MergedConfiguration): boolean {
  const { value, path } = fact;
  if (value.kind !== "attributes" || value.entries.size > 0) return false;
  return isConfigurationNode(fact) ? merged.unknownAt(path).length === 0 : value.rest === null;
}

function isKnown(value: Value): boolean {
  if (value.kind === "string") return value.holes.length === 0;
  return !["unknown", "function", "list"].includes(value.kind);
}

function findLeaves(root: NixFact): { readonly leaves: readonly Place[]; readonly isWhole: boolean } {
  const leaves: Place[] = [];
  let count = 0;
  const visit = (place: Place, depth: number): void => {
    count += 1;
    // The empty value matches any value: such a table row covers the whole option.
    if (count > MAX_VALUES || effectOf(optionOf(place.fact), "") === "none") return;
    const below = depth < MAX_DEPTH && !isStorePath(place.fact) ? placesBelow(place, count) : [];
    if (isStorePath(place.fact) || isLeaf(place.fact, below.length)) leaves.push(place);
    for (const each of below) visit(each, depth + 1);
  };
  for (const place of placesBelow({ fact: root, scope: "", block: 0 }, 0)) visit(place, 1);
  return { leaves, isWhole: count <= MAX_VALUES };
}

/** A flake such as `self` stands for its files. Its outputs are not part of the option, and include this very configuration. */
function isStorePath({ value }: NixFact): boolean {
  return value.kind === "attributes" && value.entries.has("outPath");
}

/** An empty list is the default of nearly all lists, but an empty set may define something by its name. */
function isLeaf({ value, path }: NixFact, children: number): boolean {
  if (value.kind === "list") return value.rest !== null;
  return value.kind === "attributes" ? children === 0 && value.entries.size === 0 && path.length > 2 : true;
}

function placesBelow({ fact, scope, block }: Omit<Place, "entry">, count: number): readonly Place[] {
  const { value, path } = fact;
  if (value.kind === "attributes")
    return [...value.entries].flatMap(([name, entry]) => {
      const below = factOf(fact, name, entry);
      return below === null ? [] : [{ fact: below, entry, scope, block }];
    });
  if (value.kind !== "list") return [];
  return value.items.flatMap((entry, index) => {
    const item = factOf({ ...fact, path: path.slice(0, -1) }, path.at(-1) ?? "", entry);
    if (item === null) return [];
    const isBlock = item.value.kind === "attributes";
    return [
      {
        fact: item,
        entry,
        ...(isBlock ? { scope: optionOf(fact), block: count + index } : { scope, block }),
      },
    ];
  });
}

function partsOf({ value, source }: NixFact, codeAt: ReturnType<typeof buildCodeReader>): readonly Part[] {
  const whole = (written: string, of: (other: string) => Value): readonly Part[] => [
    { value: written, replace: (other) => (other === null ? null : of(other)) },
  ];
  switch (value.kind) {
    case "boolean":
      return whole(String(value.value), (other) => ({ kind: "boolean", value: other === "true" }));
    case "integer":
    case "float":
      return whole(String(value.value), (other) => ({ ...value, value: Number(other) || 0 }));
    case "path":
      return whole(value.text, (other) => ({ ...value, text: other }));
    case "string":
      return [...linesOf(value), ...holesOf(value, value.holes.length === 0 ? "" : codeAt(source, "holes"))];
    case "null":
      return whole("null", () => value);
    default:
      return whole(codeAt(source, "all"), () => value);
  }
}

/** The path of a package does not affect the network, but an inline script in its place may. */
function holesOf(value: StringValue, code: string): readonly Part[] {
  const arePackages = value.holes.every(({ at }) =>
    /^\/s?bin\//.test(value.text.slice(at, at + "/sbin/".length)),
  );
  return arePackages && !/\b(?:write|runCommand)/.test(code) ? [] : [{ value: code, replace: () => value }];
}

/** Delimits the name of a hole while a text is held as a plain string. */
const MARK = "\uE000";

function linesOf({ text: known, holes }: StringValue): readonly Part[] {
  const nameOf = ({ origin = [] }: UnknownValue): string => origin.join(".");
  const named = new Map(holes.map(({ unknown }) => [nameOf(unknown), unknown]));
  const marked = holes.reduceRight(
    (whole, { at, unknown }) => whole.slice(0, at) + MARK + nameOf(unknown) + MARK + whole.slice(at),
    known,
  );
  const lines = marked.replaceAll("\\\n", " ").split("\n");
  if (lines.length === 1)
    return [{ value: marked, replace: (other) => (other === null ? null : unmark(other, named)) }];
  return lines.flatMap((line, index) => {
    const replace = (other: string | null): Value => unmark(lines.with(index, other ?? "").join("\n"), named);
    return plainLine(line) === "" ? [] : [{ value: plainLine(line), replace }];
  });
}

function unmark(marked: string, named: ReadonlyMap<string, UnknownValue>): StringValue {
  const holes: Hole[] = [];
  let known = "";
  for (const [index, piece] of marked.split(MARK).entries()) {
    const unknown = index % 2 === 1 ? named.get(piece) : undefined;
    if (unknown === undefined) known += piece;
    else holes.push({ at: known.length, unknown });
  }
  return text(known, holes);
}
