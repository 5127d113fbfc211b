import { type Firewall, type Hook, memoized } from "#model/index.js";
import type { Station } from "../walk/held.js";
import type { Base } from "./chain.js";

/** One function that the kernel calls at a hook. */
export type HookStep = { readonly priority: number } & (
  | ({ readonly kind: "chain" } & Base)
  | { readonly kind: "conntrack" | "ipvs" }
  /** All chains of type `nat` run here, whatever priority they name; net/netfilter/nf_nat_core.c, nf_nat_register_fn. */
  | { readonly kind: "nat"; readonly ranks: readonly Rank[] }
);

/** Every possible order of the steps with one priority. The last registered runs first, and only nft shows which that was. */
export type Rank = readonly (readonly HookStep[])[];

type Orders = Record<Station["family"], Partial<Record<Hook, readonly Rank[]>>>;

const ordersOf = memoized((_firewall: Firewall): Orders => ({ ip: {}, bridge: {}, netdev: {}, arp: {} }));

/** What a host does at a hook, in order. */
export function ranksAt(
  firewall: Firewall,
  { family, hook }: Pick<Station, "family" | "hook">,
): readonly Rank[] {
  const orders = ordersOf(firewall);
  orders[family][hook] ??= buildRanks(firewall, family, hook);
  return orders[family][hook];
}

function buildRanks(firewall: Firewall, family: Station["family"], hook: Hook): readonly Rank[] {
  const chains = firewall.tables
    .filter((table) => table.family === family || hook === "ingress")
    .flatMap((table) =>
      table.bases.map((chain) => ({ kind: "chain", priority: chain.priority, table, chain }) as const),
    )
    .filter(({ chain }) => chain.hook === hook)
    .reverse();
  const nat = chains.filter(({ chain }) => chain.type === "nat");
  const builtIn = family === "ip" ? builtInSteps(firewall, hook, rank(nat)) : [];
  return rank([...chains.filter(({ chain }) => chain.type !== "nat"), ...builtIn]);
}

/** include/uapi/linux/netfilter_ipv4.h and net/netfilter/ipvs/ip_vs_core.c, ip_vs_ops4. */
function builtInSteps(
  { isTracking, virtualServers }: Firewall,
  hook: Hook,
  ranks: readonly Rank[],
): readonly HookStep[] {
  if (!isTracking && (virtualServers ?? []).length === 0) return [];
  const first: readonly HookStep[] = [
    { kind: "conntrack", priority: -200 },
    { kind: "nat", priority: -100, ranks },
  ];
  const last: HookStep = { kind: "nat", priority: 100, ranks };
  switch (hook) {
    case "prerouting":
      return first;
    case "output":
      return [...first, { kind: "ipvs", priority: -98 }];
    case "input":
      return [{ kind: "ipvs", priority: 99 }, last];
    case "postrouting":
      return [last];
    default:
      return [];
  }
}

function rank(steps: readonly HookStep[]): readonly Rank[] {
  const isPlaced = (step: HookStep): boolean =>
    step.kind === "chain" && step.table.backEnd !== "iptables-legacy";
  return [...new Set(steps.map(({ priority }) => priority))]
    .sort((a, b) => a - b)
    .map((priority) => {
      const equal = steps.filter((step) => step.priority === priority);
      return equal.filter((step) => !isPlaced(step)).reduce<Rank>(insertAnywhere, [equal.filter(isPlaced)]);
    });
}

function insertAnywhere(orders: Rank, step: HookStep): Rank {
  return orders.flatMap((order) => [...order, step].map((_, place) => order.toSpliced(place, 0, step)));
}
