import { contains, formatIp, parseIPv4 } from "#model/ip/index.js";
import { confirmOnBusybox, OPENWRT_BRIDGE } from "./busybox.js";
import { FAULTS, faultIn } from "./catalog/faults.js";
import type { Evidence } from "./paste/evidence.js";
import { kindOfLink } from "./paste/links.js";
import { ownerOf } from "./paste/owners.js";
import type { WeighedCause } from "./rank.js";
import { distinct, hostOf } from "./rules/rule.js";

/** A cause with the command that confirms it, and the hosts on which that command runs as written. */
export interface ConfirmableCause extends WeighedCause {
  readonly command: string;
  readonly runOn: readonly string[];
}

const MAX_HOSTS = 8;
/** Only values that a shell takes literally are copied from a paste into a command. */
const LITERAL = /^\w[\w.:-]*$/;

/** Names the hosts of a cause and fills in its command. A value that is not in the paste remains a placeholder. */
export function withCommand(cause: WeighedCause, evidence: Evidence): ConfirmableCause {
  const { fault, suspicion } = cause;
  const nameOf = (host: string): string => ownerOf(evidence, parseIPv4(host)) ?? host;
  const hosts = distinct(cause.hosts.map(nameOf));
  const quoted = suspicion.lines.map(({ piece }) => piece.host);
  const candidates = distinct(suspicion.runOn?.map(nameOf) ?? (hosts.length > 0 ? hosts : quoted));
  const given = (name: string): string | undefined => {
    const value = suspicion.values?.[name];
    return value == null ? undefined : typeof value === "string" ? value : formatIp(value);
  };
  const commands = candidates.slice(0, MAX_HOSTS).map((host) =>
    commandFor(host, suspicion.command ?? faultIn(FAULTS[fault]).decide[0], evidence).replace(
      /\b[A-Z][A-Z-]+\b/g,
      (name) => {
        const value =
          given(name) ??
          findInterfaces(name, given("ADDRESS"), evidence).find((each) => hostOf(each) === host)?.link;
        return value !== undefined && LITERAL.test(value) ? value : name;
      },
    ),
  );
  const [command = faultIn(FAULTS[fault]).decide[0]] = commands;
  return { ...cause, hosts, command, runOn: candidates.filter((_, at) => commands[at] === command) };
}

function commandFor(host: string, command: string, { links, wired, routes, neighbours }: Evidence): string {
  const isOpenWrt = [links, wired, routes, neighbours].some((facts) =>
    facts.some((each) => each.link === OPENWRT_BRIDGE && hostOf(each) === host),
  );
  return isOpenWrt ? confirmOnBusybox(command) : command;
}

/** The interfaces, of any host, that a placeholder can stand for. */
function findInterfaces(
  placeholder: string,
  address: string | undefined,
  { wired, neighbours, routes, links }: Evidence,
): readonly Pick<Evidence["links"][number], "line" | "link">[] {
  if (placeholder === "DEFAULT-INTERFACE")
    return routes.filter(({ to, table }) => to.length === 0 && table === "main");
  if (placeholder === "TUNNEL")
    return [...links, ...routes].filter(({ link }) => kindOfLink(link) === "tunnel");
  const ip = parseIPv4(address ?? "");
  if (placeholder !== "INTERFACE" || ip === null) return [];
  return [
    ...wired.filter(({ prefix }) => contains(prefix, ip)),
    ...neighbours.filter((each) => each.ip === ip),
  ];
}
