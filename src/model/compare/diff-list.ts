import { type Link, vlansKey } from "../link.js";
import { isSameList } from "../lists.js";
import { groupBy } from "../maps.js";
import { counts, type Ignored, type ItemDifference, type Listed } from "./host-difference.js";
import { addressKey, routeSlot } from "./keys.js";
import { differingFields, hasSameFields, isSameValue } from "./same-value.js";

/** One list of a host in two states. */
export type Sides<T> = readonly [before: readonly T[], after: readonly T[]];

/** Added or changed items in the order of `after`, then removed ones. Order counts only if nothing else differs. */
export function diffList<Kind extends keyof Listed>(
  kind: Kind,
  [before, after]: Sides<Listed[Kind]>,
  ignored: Ignored,
): readonly (ItemDifference<Kind> | { readonly kind: "order"; readonly of: Kind })[] {
  if (isSameList(before, after) || !counts(kind, ignored)) return [];
  const skipped = new Set<string>(ignored.fields?.[kind]);
  const isInPlace = (item: object, index: number): boolean =>
    hasSameFields(item, after[index] ?? {}, skipped);
  if (before.length === after.length && before.every(isInPlace)) return [];
  const found = diffItems(kind, [before, after], skipped);
  if (found.length > 0 || !counts("order", ignored)) return found;
  return isSameValue(before.map(KEYS[kind]), after.map(KEYS[kind])) ? [] : [{ kind: "order", of: kind }];
}

/** Two items with one key are one thing in two states. */
const KEYS: { readonly [Kind in keyof Listed]: (item: Listed[Kind]) => string } = {
  link: ({ name }) => name,
  address: addressKey,
  route: (route) => `${routeSlot(route)} ${route.type} ${route.gateway} ${route.link}`,
  rule: (rule) => JSON.stringify(rule),
  neighbour: ({ link, ip, isProxy }) => `${link} ${ip} ${isProxy}`,
  fdb: ({ link, mac, remote, master, vlan }) => `${link} ${mac} ${remote} ${master} ${vlan}`,
};

/** The lists are sets: a duplicate item counts once. */
function diffItems<Kind extends keyof Listed>(
  kind: Kind,
  [before, after]: Sides<Listed[Kind]>,
  skipped: ReadonlySet<string>,
): readonly ItemDifference<Kind>[] {
  const keyOf = KEYS[kind];
  const unmatched = (
    items: readonly Listed[Kind][],
    others: readonly Listed[Kind][],
  ): readonly Listed[Kind][] => {
    // Two stages of a host share most of their items.
    const shared = new Set(others);
    const own = items.filter((item) => !shared.has(item));
    if (own.length === 0) return own;
    const byKey = groupBy(others, keyOf);
    return own.filter(
      (item) => !byKey.get(keyOf(item))?.some((one) => fieldsOf(item, one, skipped).length === 0),
    );
  };
  const going = new Set(unmatched(before, after));
  const candidates = groupBy([...going], keyOf);
  const coming = unmatched(after, before).map((item): ItemDifference<Kind> => {
    const old = candidates.get(keyOf(item))?.find((one) => going.has(one));
    if (old === undefined) return { kind, before: null, after: item, fields: [] };
    going.delete(old);
    return { kind, before: old, after: item, fields: fieldsOf(old, item, skipped) };
  });
  return [...coming, ...[...going].map((item) => ({ kind, before: item, after: null, fields: [] }))];
}

function fieldsOf(
  before: Listed[keyof Listed],
  after: Listed[keyof Listed],
  skipped: ReadonlySet<string>,
): readonly string[] {
  if (hasSameFields(before, after, skipped)) return [];
  if (!("mtu" in before && "mtu" in after)) return differingFields(before, after, skipped);
  const fields = differingFields(withVlansKey(before), withVlansKey(after), skipped);
  const isUnread = before.hasUnreadAttributes ?? after.hasUnreadAttributes;
  return isUnread
    ? fields.filter((field) => field !== "attributes" && field !== "hasUnreadAttributes")
    : fields;
}

function withVlansKey(link: Link): object {
  return link.bridgeVlans === undefined ? link : { ...link, bridgeVlans: vlansKey(link.bridgeVlans) };
}
