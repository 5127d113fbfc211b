import { holdsTarget } from "#model/difference/index.js";
import { type CommandWords, type Host, isDefaultRoute, type Route } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";

/** Renews the lease of each link whose leased routes differ. Each command lists the routes to wait for, as `ip route` prints them. */
export function leaseCommands(held: readonly Route[], desired: readonly Route[]): readonly CommandWords[] {
  const links = new Set([...held, ...desired].flatMap(({ link }) => link ?? []));
  return [...links].flatMap((link): readonly CommandWords[] => {
    const words = leasedWords(desired, link);
    return String(words) === String(leasedWords(held, link)) ? [] : [["lease-renew", link, ...words]];
  });
}

function leasedWords(routes: readonly Route[], name: string): readonly string[] {
  return routes.flatMap(({ protocol, link, destination, gateway }) => {
    if (protocol !== "dhcp" || link !== name || gateway === null) return [];
    const to = destination.length === 0 ? "default" : formatPrefix(destination).replace(/\/32$/, "");
    return [to, formatIp(gateway)];
  });
}

/**
 * If a host changes only a gateway that dhclient or udhcpc may have set, the command that checks the new one against the lease. Otherwise
 * null. Such a change lasts without a config file. A snapshot cannot tell these routes from manual ones, so the host looks for the client.
 */
export function findGatewayCheck(stages: readonly Host[]): CommandWords | null {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return null;
  for (const old of first.routes.filter(mayBeLeased)) {
    const { link, gateway } =
      last.routes.find((route) => mayBeLeased(route) && route.link === old.link) ?? old;
    if (link === null || gateway === null || gateway === old.gateway) continue;
    const routes = first.routes.map((route) => (route === old ? { ...old, gateway } : route));
    if (holdsTarget({ ...first, routes }, last)) return ["lease-gateway", link, formatIp(gateway)];
  }
  return null;
}

/** A static gateway has `onlink` with ifupdown, and the protocol `static` with other tools. */
function mayBeLeased(route: Route): boolean {
  return isDefaultRoute(route) && route.protocol === "boot" && !route.isOnlink;
}
