import type { CommandWords } from "#model/index.js";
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
