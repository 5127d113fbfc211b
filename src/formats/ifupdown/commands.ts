import { familyOfCommand } from "#formats/commands/index.js";
import {
  baseName,
  dottedSysctl,
  isFollowedSysctl,
  reportIpv6Sysctl,
  splitSysctl,
} from "#formats/reading/index.js";
import { err, inFamily, MAIN_TABLE, type Operation, ok } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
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
  if (
    command.target !== null &&
    (isIpv6Command({ ...command, words: [] }) || !isHarmlessFile(command.target))
  )
    return name === "echo"
      ? readEcho(words, command.target, place)
      : err(`writing to \`${command.target}\` is not modelled`);
  if (name !== "sysctl" && isHarmlessCommand(command.words)) return ok([]);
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
      return readSysctl(words, place);
    default:
      return err(`\`${name}\` is not modelled`);
  }
}

/** Whether the command affects only IPv6. */
export function isIpv6Command({ words, target }: Pick<ShellCommand, "words" | "target">): boolean {
  const name = baseName(words[0] ?? "");
  if (target?.startsWith("/proc/sys/net/ipv6/") === true) return true;
  if (name === "sysctl") return words.slice(1).every((word) => /^-[wqen]+$|^net[./]ipv6[./]/.test(word));
  if (name === "ip" && words.slice(1, 3).includes("addrlabel")) return true;
  const isOfLink = words.slice(1, 3).some((word) => /^(?:l|link)$/.test(word));
  return /^(?:ip|route|ifconfig)$/.test(name) && !isOfLink && familyOfCommand(words) === IPV6;
}

function readEcho(words: readonly string[], target: string, place: CommandPlace): CommandReading {
  const [value = "", more] = words.filter((word) => word !== "-n");
  if (!/^\/proc\/sys\/net\/ipv[46]\//.test(target) || more !== undefined)
    return err(`writing to \`${target}\` is not modelled`);
  return readSetting(`${target.slice("/proc/sys/".length)}=${value}`, place);
}

function readSysctl(words: readonly string[], place: CommandPlace): CommandReading {
  const operations: Operation[] = [];
  for (const word of words.filter((candidate) => !/^-[wqen]+$/.test(candidate))) {
    if (!/^net.ipv6.*=/.test(word) && isHarmlessCommand(["sysctl", word])) continue;
    const read = readSetting(word, place);
    if (!read.ok) return read;
    operations.push(...read.value);
  }
  return ok(operations);
}

function readSetting(word: string, { draft, source }: CommandPlace): CommandReading {
  const [, name = "", text = ""] = /^([^=]*)=(.*)$/.exec(word) ?? [];
  const split = splitSysctl(dottedSysctl(name));
  if (split === null) return err(`sysctl \`${word}\` is not modelled`);
  const { family, key } = split;
  draft.issues.push(...reportIpv6Sysctl(name, text, source));
  if (family === IPV6 && !isFollowedSysctl(family, key)) return ok([]);
  const isKey = /^[\w./-]+$/.test(key);
  if (!isKey || !/^-?\d{1,10}$/.test(text)) return err(`sysctl \`${key}\` with \`${text}\` is not modelled`);
  return ok([inFamily({ kind: "sysctl", key, value: Number(text) }, family)]);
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
