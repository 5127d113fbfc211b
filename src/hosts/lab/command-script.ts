import { shellCommand } from "#model/text/index.js";

type Words = readonly string[];

/** Arguments that `ip -batch` takes literally. It interprets quotes, backslashes and `#` itself (lib/utils.c, makeargs and getcmdline). */
const PLAIN = /^[A-Za-z0-9_@%+=:,./-]+$/;

/**
 * A shell script, to be sourced, that runs commands in order. At the first one that the kernel refuses, it reports the failure on
 * standard error and returns 1. Consecutive `ip` commands share one process; sysctls are written without starting any.
 *
 * @param namespace the namespace for `ip` and `bridge`; null: the one in which the script runs.
 */
export function commandScript(commands: readonly Words[], namespace: string | null = null): string {
  const lines: string[] = [];
  const batch: string[] = [];
  const place = namespace === null ? [] : ["-n", namespace];
  const endBatch = (): void => {
    if (batch.length > 0)
      lines.push(`${shellCommand(["ip", ...place])} -batch - <<'END' || return 1`, ...batch.splice(0), "END");
  };
  for (const words of commands) {
    const [program = "", ...rest] = words;
    // An option such as `-6` is for the whole batch.
    const isObject = rest[0]?.startsWith("-") === false;
    if (program === "ip" && isObject && rest.every((word) => PLAIN.test(word))) {
      batch.push(rest.join(" "));
      continue;
    }
    endBatch();
    const isIproute2 = program === "ip" || program === "bridge";
    lines.push(
      `${isIproute2 ? shellCommand([program, ...place, ...rest]) : writtenAlone(words)} || return 1`,
    );
  }
  endBatch();
  return `${lines.join("\n")}\n`;
}

function writtenAlone(words: Words): string {
  const [program, option, setting = ""] = words;
  if (program !== "sysctl" || option !== "-w") return shellCommand(words);
  const equals = setting.lastIndexOf("=");
  return `${shellCommand(["echo", setting.slice(equals + 1)])} >${shellCommand([sysctlPath(setting.slice(0, equals))])}`;
}

/** sysctl(8) exchanges the two separators, so that a link's name may have a dot. */
function sysctlPath(key: string): string {
  return `/proc/sys/${key.replaceAll(/[./]/g, (separator) => (separator === "." ? "/" : "."))}`;
}
