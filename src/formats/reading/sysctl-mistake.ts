import { findMeantSysctl } from "./misspelt-sysctls.js";
import { FOLLOWED_SYSCTLS } from "./sysctl-names.js";

/** Why any kernel would reject a sysctl. */
interface SysctlMistake {
  readonly expected: string;
  readonly found: string;
  readonly hint: string;
}

/** The mistake in a dotted key or its value; null if there is none. A key that is merely not known here passes. */
export function findSysctlMistake(key: string, value: string): SysctlMistake | null {
  const meant = findMeantSysctl(key);
  if (meant !== null)
    return { expected: "the name of a sysctl", found: key, hint: `Did you mean \`${meant}\`?` };
  const { form, expected } = formOf(key, value);
  if (form.test(value)) return null;
  const number = asNumber(value);
  const hint =
    number === null ? `Correct the value of \`${key}\`.` : `Did you mean \`${number}\` for \`${key}\`?`;
  return { expected, found: value, hint };
}

/** Where nearly every key takes numbers, and the keys there that take text; Documentation/admin-guide/sysctl. */
const NUMERIC_TREES =
  /^(?:net\.(?:core|ipv[46]|netfilter|bridge|unix|nf_conntrack_max)|vm|user)\b|^fs\.(?:inotify|file-max|nr_open|aio-max-nr)|^kernel\.(?:pid_max|threads-max|panic|panic_on_oops|shm\w+)$/;
const TEXT_KEYS =
  /(?:_congestion_control|_qdisc|_reserved_ports|mask|_bitmap|_key|_cpulist|_zonelist_order)$|\.nf_log\./;

/** proc_get_long in kernel/sysctl.c reads decimal, octal and hexadecimal numbers, and no unit. */
const NUMBERS = /^(?:-?(?:0x[\da-f]+|\d+)(?: |$))+$/i;

const ONE_LINE = /^[ -~]{1,1000}$/;

function formOf(key: string, value: string): { readonly form: RegExp; readonly expected: string } {
  if (key.endsWith(".rp_filter")) return { form: /^[012]$/, expected: "0 (off), 1 (strict) or 2 (loose)" };
  if (FOLLOWED_SYSCTLS.test(key.replace(/^net\.ipv4\./, "")))
    return { form: /^(?:-1|0|[1-9]\d{0,8})$/, expected: "a whole number" };
  if (NUMERIC_TREES.test(key) && !TEXT_KEYS.test(key) && ONE_LINE.test(value))
    return { form: NUMBERS, expected: value.includes(" ") ? "whole numbers" : "a whole number" };
  return { form: ONE_LINE, expected: "one line of text" };
}

/** The number that a size or a word for a switch stands for; null for any other text. */
function asNumber(value: string): string | null {
  if (/^(?:en|dis)abled?$/i.test(value)) return /^en/i.test(value) ? "1" : "0";
  const [, digits, unit] = /^(\d{1,6}) ?([kmg])(?:i?b?)$/i.exec(value) ?? [];
  if (digits === undefined || unit === undefined) return null;
  return String(Number(digits) * 1024 ** ("kmg".indexOf(unit.toLowerCase()) + 1));
}
