import {
  changedFiles,
  type EditedFile,
  overlayOf,
  type Splice,
  type TreeOverlay,
  withProposal,
} from "#formats/editing/index.js";
import {
  bareOperation,
  type ConfigurationFile,
  type ConfigurationTree,
  isNetworkEntry,
  isSameButSource,
  MAIN_TABLE,
  type Operation,
} from "#model/index.js";
import { contains, findIps, formatIp, type Ip, networkPart, type Prefix, prefix } from "#model/ip/index.js";
import { filesOfEntry, readFormat } from "#simulate/boot/index.js";
import { type HostAim, isInSubnet } from "./host-aim.js";

/** The new value of each old one. No new value is also an old one. */
type Moves = ReadonlyMap<Ip, Ip>;

/** ifupdown runs these commands only when an interface goes down, so no boot step shows them. */
const TAKES_DOWN = /^\s*(?:pre-|post-)?down\s.*\bip\s.*\b(?:rule|table|src)\s/;

/**
 * Gives policy rules, routes of other tables than `main` and preferred sources the new addresses of a renumbering. Each old address in
 * the files is tried, and its replacement is kept only if the reader then finds just such a value changed. `gone`: the addresses that
 * move and that no host takes over.
 */
export function movePolicyRouting(
  desired: HostAim,
  tree: ConfigurationTree,
  gone: Moves,
): readonly EditedFile[] {
  const addresses = new Map([...gone].filter(([from]) => desired.moved.has(from)));
  if (addresses.size === 0) return [];
  let overlay = overlayOf(tree, []);
  for (const entry of desired.host.configuration.filter(isNetworkEntry))
    overlay = moveInEntry(desired, overlay, entry, addresses);
  return changedFiles(overlay);
}

function moveInEntry(
  desired: HostAim,
  start: TreeOverlay,
  entry: ConfigurationFile,
  addresses: Moves,
): TreeOverlay {
  let overlay = start;
  let current = readOperations(start, entry);
  const moves = new Map([...findLeftNetworks(desired, current), ...addresses]);
  const follow = (operations: readonly Operation[]): readonly Operation[] =>
    operations.map((operation) => withMoves(operation, moves));
  const wanted = follow(current);
  if (isSameButSource(current, wanted)) return start;
  for (const { splice, line } of findOldAddresses(start, entry, moves)) {
    const tree = withProposal(overlay, [splice]);
    if (tree === null) continue;
    const next = readOperations(tree, entry);
    const hasEffect = !isSameButSource(next, current) || TAKES_DOWN.test(line);
    if (!hasEffect || !isSameButSource(follow(next), wanted)) continue;
    overlay = tree;
    current = next;
  }
  return overlay;
}

function readOperations(tree: ConfigurationTree, entry: ConfigurationFile): readonly Operation[] {
  const { steps } = readFormat(tree, entry);
  return steps.flatMap(({ operation, habitOf }) => (habitOf === undefined ? bareOperation(operation) : []));
}

/** The prefixes of rules and tables that lie in a subnet which the host leaves, by their first address. */
function findLeftNetworks({ addresses }: HostAim, operations: readonly Operation[]): Moves {
  const moves = new Map<Ip, Ip>();
  for (const { address, length } of operations.flatMap(prefixesOf)) {
    if (addresses.some((own) => isInSubnet(own, address))) continue;
    const own = addresses.find(
      ({ was }) => was !== null && was.length <= length && contains(prefix(address, length), was.ip),
    );
    if (own !== undefined) moves.set(address, networkPart(own.ip, length));
  }
  return moves;
}

function prefixesOf(operation: Operation): readonly Prefix[] {
  if (operation.kind === "rule-add") return [operation.rule.from ?? [], operation.rule.to ?? []].flat();
  return "route" in operation && operation.route.table !== MAIN_TABLE ? [operation.route.destination] : [];
}

/** Next hops and destinations in `main` are left alone: they are edits of their own. */
function withMoves(operation: Operation, moves: Moves): Operation {
  const moveIp = (ip: Ip | null): Ip | null => (ip === null ? null : (moves.get(ip) ?? ip));
  const movePrefix = (old: Prefix): Prefix => prefix(moves.get(old.address) ?? old.address, old.length);
  if (operation.kind === "rule-add") {
    const { from, to } = operation.rule;
    return {
      ...operation,
      rule: { ...operation.rule, from: from && movePrefix(from), to: to && movePrefix(to) },
    };
  }
  if (!("route" in operation) || operation.kind === "route-delete") return operation;
  const route = { ...operation.route, preferredSource: moveIp(operation.route.preferredSource) };
  if (route.table === MAIN_TABLE) return { ...operation, route };
  const gateway = moveIp(route.gateway);
  return { ...operation, route: { ...route, gateway, destination: movePrefix(route.destination) } };
}

/** From the end of each file to its start, so that no replacement shifts a later one. */
function findOldAddresses(
  tree: ConfigurationTree,
  entry: ConfigurationFile,
  moves: Moves,
): readonly { readonly splice: Splice; readonly line: string }[] {
  return [...new Set(filesOfEntry(tree, entry))].flatMap((path) => {
    const text = tree.read(path) ?? "";
    return findIps(text)
      .toReversed()
      .flatMap(({ ip, start, text: written }) => {
        const to = moves.get(ip);
        if (to === undefined) return [];
        const [line = ""] = text.slice(text.lastIndexOf("\n", start) + 1).split("\n", 1);
        return { splice: { path, start, end: start + written.length, text: formatIp(to) }, line };
      });
  });
}
