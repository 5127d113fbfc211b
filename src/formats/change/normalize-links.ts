import type { YamlTree } from "#formats/yaml/index.js";
import { ATTRIBUTE_RULES, type Issue } from "#model/index.js";
import {
  canonicalKey,
  itemsOf,
  type KeySpellings,
  parseSwitch,
  rewriteEntries,
  scalarAt,
  textOf,
} from "./spellings.js";

const KEYS: KeySpellings = {
  id: /^(?:vlanid|vid|tag)$/,
  move: /^moveaddresses$/,
  name: /^ifname$/,
  ports: /^(?:port|slaves|members|interfaces)$/,
  mode: /^bondingmode$/,
  miimon: /^miimonitorinterval$/,
  upDelay: /^updelay$/,
  downDelay: /^downdelay$/,
  primary: /^primaryslave$/,
  hashPolicy: /^(?:xmit|transmit)hashpolicy$/,
  lacpRate: /^adlacprate$/,
  minLinks: /^minlinks$/,
  vlanAware: /^vlanfiltering$/,
  vlans: /^(?:vids|vlanids)$/,
  stp: /^stpstate$/,
};

/** Accepts `vlan: 20`, and the keys and values that ifupdown, netplan and `ip link` have for a VLAN, bond or bridge. */
export function normalizeLink(kind: string, node: YamlTree, issues: Issue[]): YamlTree {
  const { source } = node;
  if (node.kind !== "map")
    return kind === "vlan" && /^\d+$/.test(textOf(node))
      ? { kind: "map", entries: [{ key: "id", source, value: node }], source }
      : node;
  const entries = node.entries.flatMap((each) =>
    /^(?:parameters|options)$/.test(each.key) && each.value.kind === "map" ? each.value.entries : each,
  );
  return rewriteEntries({ ...node, entries }, issues, (each) => {
    const key = canonicalKey(each.key.replace(/^(?:bond|bridge)[-_]/, ""), KEYS) ?? each.key;
    return [{ ...each, key, value: normalizeValue(key, each.value) }];
  });
}

function normalizeValue(key: string, value: YamlTree): YamlTree {
  const text = textOf(value);
  const orSame = (parsed: string | boolean | null = null): YamlTree =>
    parsed === null ? value : scalarAt(value, String(parsed));
  switch (key) {
    case "ports":
    case "vlans": {
      const words = itemsOf(value).flatMap(
        (item) =>
          textOf(item)
            .match(/[^\s,]+/g)
            ?.map((word) => scalarAt(item, word)) ?? item,
      );
      return { kind: "list", items: text === "none" ? [] : words, source: value.source };
    }
    case "mode":
      return orSame(ATTRIBUTE_RULES.get("bond.mode")?.read(text.replace(/^lacp$/i, "802.3ad")));
    case "lacpRate":
      return orSame(ATTRIBUTE_RULES.get("bond.ad_lacp_rate")?.read(text));
    case "move":
    case "stp":
    case "vlanAware":
      return orSame(/^[01]$/.test(text) ? text === "1" : parseSwitch(text));
    default:
      return value;
  }
}
