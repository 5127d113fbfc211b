import { effectTable, OFF, parseLineStatements, type WrittenStatement } from "#formats/reading/index.js";
import { parseYaml, type YamlTree } from "#formats/yaml/index.js";
import type { Source } from "#model/index.js";
import { entriesOf } from "./fields.js";

const DEVICE = String.raw`network\.[\w-]+\.\S+`;

/** The name of an access point may have spaces. */
const PASSED = String.raw`network\..+\.networkmanager\.passthrough`;

/** `optional` only tells systemd-networkd-wait-online not to wait; netplan(5). */
const effectOf = effectTable({
  none: [
    String.raw`network\.version`,
    String.raw`network\.renderer=networkd`,
    String.raw`${DEVICE}\.(?:optional|optional-addresses|networkmanager\.name)`,
    String.raw`${DEVICE}\.(?:dhcp4|dhcp6)=${OFF}`,
    String.raw`${DEVICE}\.(?:addresses|routes|routing-policy|interfaces)=\[\]`,
    // The addresses say the same, and so does the profile of the controller.
    String.raw`${PASSED}\.ipv4\.method=manual`,
    String.raw`${PASSED}\.connection\.(?:slave|port)-type=(?:bond|bridge)`,
    // NetworkManager writes these whenever it saves a profile.
    String.raw`${PASSED}\.(?:connection\.timestamp|(?:proxy|ethernet)\._)`,
  ],
  dns: [
    String.raw`${DEVICE}\.(?:nameservers\.(?:addresses|search)|dhcp[46]-overrides\.use-(?:dns|domains))`,
    String.raw`${PASSED}\.ipv[46]\.(?:dns|dns-search|ignore-auto-dns)`,
  ],
  // No plan hands an interface to another daemon, or joins a wireless network. An access point also holds its profile's IP settings.
  stops: [
    String.raw`network\.(?:\S+\.)?renderer`,
    String.raw`${DEVICE}\.access-points\.(?!.*\.passthrough\.ipv[46]\.).+`,
  ],
});

/** A node with its path. */
interface Place {
  readonly node: YamlTree;
  readonly path: readonly string[];
  /** The list item that contains it, if any. */
  readonly scope: string;
  readonly block: number;
  readonly source: Source;
}

/** Each scalar is a statement, and so is each empty list and each empty setting of an interface, such as `openvswitch: {}`. */
export function parseNetplanStatements(text: string, file: string): readonly WrittenStatement[] {
  const { tree } = parseYaml(text, file);
  if (tree === null) return parseLineStatements(text, file);
  const statements: WrittenStatement[] = [];
  const visit = (place: Place): void => {
    const { node, path, scope, block, source } = place;
    const [key, value] = [path.join("."), valueAt(place)];
    if (value !== null) {
      const write = (other: string | null): string =>
        render(tree, other === value ? null : node, other) ?? "";
      statements.push({ scope, block, key, value, source, effect: effectOf(key, value), write });
    }
    for (const below of placesBelow(place, statements.length)) visit(below);
  };
  visit({ node: tree, path: [], scope: "", block: 0, source: tree.source });
  return statements;
}

function valueAt({ node, path }: Place): string | null {
  if (node.kind === "scalar") return node.text;
  if (node.kind === "list") return node.items.length === 0 ? "[]" : null;
  const isBare = node.entries.length === 0 && (path.length > 3 || path[1] === "openvswitch");
  return isBare ? "" : null;
}

function placesBelow(place: Place, count: number): readonly Place[] {
  const { node, path, scope, block } = place;
  if (node.kind === "scalar") return [];
  // An address with options is a mapping whose only key is the address.
  if (node.kind === "map" && path.at(-1) === "addresses")
    return node.entries.map(({ value, source }) => ({ ...place, node: value, path: [...path, "*"], source }));
  if (node.kind === "map")
    return entriesOf(node).map(({ key, value, source }) => ({
      node: value,
      path: [...path, key],
      scope,
      block,
      source,
    }));
  return node.items.map((item, index) => ({
    ...place,
    ...{ node: item, source: item.source },
    ...(item.kind === "map" ? { scope: path.join("."), block: count + index } : {}),
  }));
}

/** Renders the YAML tree in flow style, with one node replaced by a scalar or removed. */
function render(node: YamlTree, replaced: YamlTree | null, value: string | null): string | null {
  if (node === replaced) return value === null ? null : JSON.stringify(value);
  if (node.kind === "scalar") return node.text === "" && !node.isQuoted ? "" : JSON.stringify(node.text);
  if (node.kind === "list")
    return `[${node.items.flatMap((item) => render(item, replaced, value) ?? []).join(", ")}]`;
  const entries = entriesOf(node).flatMap((entry) => {
    const text = render(entry.value, replaced, value);
    return text === null ? [] : [`${JSON.stringify(entry.key)}: ${text}`];
  });
  return `{${entries.join(", ")}}`;
}
