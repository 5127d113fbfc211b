import { findSysctlMistake } from "#formats/reading/index.js";
import type { Issue } from "#model/index.js";
import type { Wish } from "./change.js";
import { say } from "./messages.js";

/** The mistakes in one sysctl of a change file. */
export function checkSysctl({ key, value, source }: Extract<Wish, { kind: "sysctl" }>): readonly Issue[] {
  if (!/^(?:abi|debug|dev|fs|kernel|net|sunrpc|user|vm)(?:\.[\w*][\w*@/-]*)+$/.test(key))
    return [
      say.wrongValue(
        source,
        "the full name of a sysctl",
        key,
        "Write it like `net.ipv4.conf.all.rp_filter`.",
      ),
    ];
  if (/(?:_secret|fastopen_key)$/.test(key)) return [say.secretSysctl(source, key)];
  const mistake = findSysctlMistake(key, value);
  return mistake === null ? [] : [say.wrongValue(source, mistake.expected, mistake.found, mistake.hint)];
}
