import type { Ipv6Operation, Ipv6Setting, LinkName } from "#model/index.js";

type Address = Extract<Ipv6Setting, { readonly kind: "address" }>;
type Route = Extract<Ipv6Setting, { readonly kind: "route" }>;

/** What one host's files say of IPv6, with the links that the host has then. */
export interface Ipv6Side {
  readonly settings: readonly Ipv6Setting[];
  readonly links: ReadonlySet<LinkName>;
}

/**
 * The operations from one side to the other, make before break: new addresses, routes, then removals. Swapping the sides gives the
 * rollback. Anything the kernel removes with a link needs no command.
 */
export function findIpv6Difference(before: Ipv6Side, after: Ipv6Side): readonly Ipv6Operation[] {
  const [old, now] = [heldOf(before), heldOf(after)];
  const [had, has] = [new Set(old.map(textOf)), new Set(now.map(textOf))];
  const fresh = now.filter((setting) => !had.has(textOf(setting)));
  const gone = old.filter((setting) => !has.has(textOf(setting)) && after.links.has(setting.link));
  const addresses = changeAddresses(gone.filter(isAddress), fresh.filter(isAddress));
  const sysctls = fresh.flatMap((setting) =>
    setting.kind === "sysctl" ? [{ kind: setting.kind, setting }] : [],
  );
  return [
    ...sysctls.filter(({ setting }) => setting.key === "disable_ipv6"),
    ...addresses.made,
    ...changeRoutes(old.filter(isRoute), now.filter(isRoute), after.links),
    ...addresses.unmade,
    ...sysctls.filter(({ setting }) => setting.key !== "disable_ipv6"),
  ];
}

function heldOf({ settings, links }: Ipv6Side): readonly Ipv6Setting[] {
  return settings.filter(({ link }) => links.has(link));
}

function textOf(setting: Ipv6Setting): string {
  return JSON.stringify(Object.entries(setting).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function isAddress(setting: Ipv6Setting): setting is Address {
  return setting.kind === "address";
}

function isRoute(setting: Ipv6Setting): setting is Route {
  return setting.kind === "route";
}

interface ChangedAddresses {
  readonly made: readonly Ipv6Operation[];
  readonly unmade: readonly Ipv6Operation[];
}

/**
 * A link can have an address only once: a new prefix length is accepted only after the old one is gone (net/ipv6/addrconf.c,
 * ipv6_add_addr).
 */
function changeAddresses(gone: readonly Address[], fresh: readonly Address[]): ChangedAddresses {
  const key = ({ link, address }: Address): string => `${link} ${address}`;
  const old = new Map(gone.map((setting) => [key(setting), setting]));
  const made = fresh.flatMap((setting): readonly Ipv6Operation[] => {
    const other = old.get(key(setting));
    old.delete(key(setting));
    const add = { kind: "address-add", setting } as const;
    return other === undefined ? [add] : [{ kind: "address-delete", setting: other }, add];
  });
  return { made, unmade: [...old.values()].map((setting) => ({ kind: "address-delete", setting })) };
}

/**
 * `replace` replaces all routes of one network, metric and table at once, whatever their links; if several are needed, they are
 * appended.
 */
function changeRoutes(
  old: readonly Route[],
  now: readonly Route[],
  links: ReadonlySet<LinkName>,
): readonly Ipv6Operation[] {
  const made: Ipv6Operation[] = [];
  const unmade: Ipv6Operation[] = [];
  for (const slot of new Set([...now, ...old].map(slotOf))) {
    const isHere = (route: Route): boolean => slotOf(route) === slot;
    const [were, are] = [old.filter(isHere), now.filter(isHere)];
    const [had, has] = [new Set(were.map(textOf)), new Set(are.map(textOf))];
    const fresh = are.filter((route) => !had.has(textOf(route)));
    const isExchanged = fresh.length > 0 && are.length === 1 && were.length <= 1;
    const kind = isExchanged ? "route-replace" : "route-append";
    made.push(...fresh.map((setting) => ({ kind, setting }) as const));
    if (isExchanged) continue;
    const gone = were.filter((route) => !has.has(textOf(route)) && links.has(route.link));
    unmade.push(...gone.map((setting) => ({ kind: "route-delete", setting }) as const));
  }
  return [...made, ...unmade];
}

function slotOf({ destination, metric, table }: Route): string {
  return `${destination} ${metric} ${table ?? ""}`;
}
