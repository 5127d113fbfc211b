import type { DhcpReservation } from "#model/index.js";
import { bitsOf, type IPv4, ipv4, parseIPv4, prefix } from "#model/ip/index.js";
import { type ExportDocument, enabledIn, type Item, listOf, textOf } from "./document.js";

type Routes = NonNullable<DhcpReservation["routes"]>;

/** The classless routes of the first holder that has some; null where none has. An own mask or router as an option is not read. */
export function routesOf(
  document: ExportDocument,
  holders: readonly Item[],
  gateway: IPv4 | null,
): Routes | null {
  const named = (menu: string, name: string): readonly Item[] =>
    enabledIn(document, menu).filter((item) => textOf(item, "name") === name);
  const options = holders
    .flatMap((holder) => [
      ...listOf(holder, "dhcp-option"),
      ...named("ip dhcp-server option sets", textOf(holder, "dhcp-option-set")).flatMap((set) =>
        listOf(set, "options"),
      ),
    ])
    .flatMap((name) => named("ip dhcp-server option", name));
  if (options.some((item) => /^[13]$/.test(textOf(item, "code")))) return "unread";
  const classless = options.find((item) => textOf(item, "code") === "121");
  return classless === undefined ? null : parseRoutes(toHex(textOf(classless, "value"), gateway));
}

/** A value is a row of `0x0a00`, `'10.0.0.1'` and `$(NETWORK_GATEWAY)`; anything else leaves a sign that is no digit. */
function toHex(value: string, gateway: IPv4 | null): string {
  const digits = (ip: IPv4 | null): string => (ip === null ? "?" : bitsOf(ip).toString(16).padStart(8, "0"));
  return value.replace(
    /0x((?:(?!0x)[\da-f]{2})+)|'([\d.]+)'|(\$\(NETWORK_GATEWAY\))|./gis,
    (_, hex, dotted, own) => String(hex ?? digits(own === undefined ? parseIPv4(String(dotted)) : gateway)),
  );
}

/** RFC 3442: the length, the bytes of the destination that count, and the router, which is 0 for the link itself. */
function parseRoutes(hex: string): Routes {
  if (!/^(?:[\da-f]{2})+$/i.test(hex)) return "unread";
  const routes: Exclude<Routes, "unread">[number][] = [];
  const numberAt = (start: number, end: number): IPv4 =>
    ipv4(Number.parseInt(hex.slice(start, end).padEnd(8, "0"), 16));
  for (let at = 0; at < hex.length; ) {
    const length = Number.parseInt(hex.slice(at, at + 2), 16);
    const router = at + 2 + 2 * Math.ceil(length / 8);
    if (length > 32 || router + 8 > hex.length) return "unread";
    routes.push({
      destination: prefix(numberAt(at + 2, router), length),
      gateway: numberAt(router, router + 8) || null,
    });
    at = router + 8;
  }
  return routes;
}
