import { baseName } from "#formats/reading/index.js";
import { err, MAIN_TABLE, type Operation, ok } from "#model/index.js";
import { readArp } from "./arp.js";
import { readBridge } from "./bridge-command.js";
import { type CommandReading, withState } from "./command-context.js";
import type { IfupdownDraft } from "./draft.js";
import { isHarmlessCommand, isHarmlessFile } from "./harmless-commands.js";
import { type CommandPlace, readIp } from "./ip-line.js";
import { readBrctl, readIfconfig, readRoute, readVconfig } from "./net-tools.js";
import type { ShellCommand } from "./shell.js";

/** Converts one command of an `up` line into kernel operations that follow the draft's existing steps. */
export function readCommand(command: ShellCommand, place: CommandPlace): CommandReading {
  const [path = "", ...words] = command.words;
  const name = baseName(path);
  if (command.target !== null && !isHarmlessFile(command.target))
    return name === "echo"
      ? readEcho(words, command.target)
      : err(`writing to \`${command.target}\` is not modelled`);
  if (isHarmlessCommand(command.words)) return ok([]);
  switch (name) {
    case "ip":
      return dropLeasedDefault(place.draft, readIp(words, place));
    case "route":
      return dropLeasedDefault(place.draft, readRoute(words, place.draft));
    case "ifconfig":
      return readIfconfig(words, place.draft);
    case "arp":
      return readArp(words, place.draft);
    case "bridge":
      return readBridge(words);
    case "brctl":
      return readBrctl(words);
    case "vconfig":
      return readVconfig(words);
    case "sysctl":
      return readSysctl(words);
    default:
      return err(`\`${name}\` is not modelled`);
  }
}

/** Whether the command affects only IPv6. */
export function isIpv6Command(command: ShellCommand): boolean {
  const { words, target } = command;
  const name = baseName(words[0] ?? "");
  if (target?.startsWith("/proc/sys/net/ipv6/") === true) return true;
  if (name === "sysctl") return words.slice(1).every((word) => /^-[wqen]+$|^net[./]ipv6[./]/.test(word));
  if (name === "ip6tables") return true;
  if (name === "ifconfig") return words.includes("inet6");
  if (name !== "ip" && name !== "route") return false;
  const isLinkLayer =
    words.some((word) => /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(word)) || words[1] === "link";
  return (
    words.includes("-6") ||
    words.includes("inet6") ||
    (!isLinkLayer && words.some((word) => /^[0-9a-f]*:[0-9a-f:]*:/i.test(word)))
  );
}

function readEcho(words: readonly string[], target: string): CommandReading {
  const [value, more] = words.filter((word) => word !== "-n");
  if (!target.startsWith("/proc/sys/net/ipv4/") || more !== undefined)
    return err(`writing to \`${target}\` is not modelled`);
  return sysctlOperation(keyOfPath(target.slice("/proc/sys/net/ipv4/".length)), value ?? "");
}

/** sysctl(8) takes dots or slashes; in the form with dots a dot inside a link's name is a slash. */
function readSysctl(words: readonly string[]): CommandReading {
  const operations: Operation[] = [];
  for (const word of words.filter((candidate) => !/^-[wqen]+$/.test(candidate))) {
    if (isHarmlessCommand(["sysctl", word])) continue;
    const equals = word.indexOf("=");
    const key = word.slice(0, equals === -1 ? word.length : equals);
    if (!/^net[./]ipv4[./]/.test(key) || equals === -1) return err(`sysctl \`${word}\` is not modelled`);
    const below = key.slice("net.ipv4.".length);
    const read = sysctlOperation(key[3] === "/" ? keyOfPath(below) : below, word.slice(equals + 1));
    if (!read.ok) return read;
    operations.push(...read.value);
  }
  return ok(operations);
}

function keyOfPath(path: string): string {
  return path
    .split("/")
    .map((part) => part.replaceAll(".", "/"))
    .join(".");
}

function sysctlOperation(key: string, text: string): CommandReading {
  const isKey = /^[\w./-]+$/.test(key);
  if (!isKey || !/^-?\d{1,10}$/.test(text)) return err(`sysctl \`${key}\` with \`${text}\` is not modelled`);
  return ok([{ kind: "sysctl", key, value: Number(text) }]);
}

/**
 * A command that deletes a default route that no line added targets a lease's route, as Vagrant's `route del default dev $IFACE` does.
 * It yields no step; the lease loses its default route instead. Any other result is returned unchanged.
 */
function dropLeasedDefault(draft: IfupdownDraft, read: CommandReading): CommandReading {
  const [first] = read.ok ? read.value : [];
  if (first?.kind !== "route-delete") return read;
  const { destination, table, link, gateway, metric } = first.route;
  if (destination.length > 0 || table !== MAIN_TABLE) return read;
  const fits = (name: string | null): boolean => link === null || link === name;
  const [lease, other] = draft.dynamicLinks.filter(
    (each) => each.protocol === "dhcp" && each.hasNoDefault !== true && fits(each.link),
  );
  if (lease === undefined) return read;
  return withState(draft, ({ routes }) => {
    const defaults = routes.filter((route) => route.table === table && route.destination.length === 0);
    if (defaults.some((route) => fits(route.link) && (gateway === null || gateway === route.gateway)))
      return read;
    if (other !== undefined || gateway !== null || (metric ?? 0) !== 0)
      return err("the default route that it deletes depends on DHCP leases");
    draft.dynamicLinks[draft.dynamicLinks.indexOf(lease)] = { ...lease, hasNoDefault: true };
    return ok([]);
  });
}
