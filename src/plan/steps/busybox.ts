import { operationCommands } from "#formats/iproute2/index.js";
import { type CommandWords, type Host, isDevice, linkOf, type Operation } from "#model/index.js";
import type { Action } from "./action.js";

/** The same action for the `ip` of busybox. iproute2 accepts these forms too. */
export function forBusybox(action: Action): Action {
  return action.kind === "shell" ? { ...action, commands: action.commands.map(translate) } : action;
}

const RULE_TYPES = new Set(["blackhole", "unreachable", "prohibit"]);

function translate(words: CommandWords): CommandWords {
  const [program, object, command, target = "", ...rest] = words;
  if (object === "-6") {
    const bare: CommandWords = [program, ...words.slice(2).filter((word) => word !== "nodad")];
    return [program, object, ...(command === "addr" ? bare : translate(bare)).slice(1)];
  }
  if (object === "rule")
    return [program, ...words.slice(1).flatMap((word) => (RULE_TYPES.has(word) ? ["type", word] : word))];
  if (command !== "del" || rest[0] !== "dev") return words;
  // Its `neigh` has only `show` and `flush`.
  if (object === "neigh") return [program, object, "flush", "to", target, ...rest, "nud", "all"];
  if (object !== "addr") return words;
  // It sends the prefix length only with a peer. Without it the kernel deletes the first address with that number, of any length.
  return [program, object, command, target.slice(0, target.indexOf("/")), "peer", target, ...rest];
}

/** What the `ip` of busybox 1.35 rejects, or accepts and ignores; networking/libiproute. The host program refuses some of these too. */
const BEYOND_BUSYBOX: readonly RegExp[] = [
  /^ip neigh (?:replace|del proxy) /,
  /^ip addr .* preferred_lft /,
  /^ip link set dev \S+ (?:type|txqueuelen|group|alias|promisc|allmulticast|broadcast) /,
  /^ip link add .* mtu (?!1500 )/,
  /^ip link add .* type (?!vlan id \d+$|vrf table \d+$)\S+ /,
  /^ip route .* (?:fastopen_no_cookie|hoplimit|initcwnd|initrwnd|quickack|window) \d/,
  /^ip rule \w+ (?:not |.* oif )/,
];

/** The first command of a host's change, or of its rollback, that the `ip` of busybox cannot run; null if there is none. */
export function findBeyondBusybox(start: Host, operations: readonly Operation[]): string | null {
  if (isDevice(start)) return null;
  const recreated = operations.flatMap((operation): readonly Operation[] => {
    const link = operation.kind === "link-delete" ? linkOf(start, operation.link) : null;
    return link === null ? [] : [{ kind: "link-add", link }];
  });
  const lines = [...operations, ...recreated].flatMap(operationCommands).map((words) => words.join(" "));
  const isBeyond = (line: string): boolean =>
    BEYOND_BUSYBOX.some((form) => form.test(line.replace("ip -6 ", "ip ")));
  return lines.find(isBeyond) ?? null;
}
