import { dottedSysctl, findSysctlMistake } from "#formats/reading/index.js";
import type { Activation } from "#model/index.js";
import { shellCommand } from "#model/text/index.js";
import type { ActivatedFile } from "./activated-file.js";
import { fail, inTurn, needs } from "./shell-lines.js";

/** One line of sysctl.d(5). */
interface Assignment {
  readonly key: string;
  readonly value: string;
  /** Whether `sysctl -w` can set it: it is no pattern, no secret, and not marked as optional. */
  readonly isPlain: boolean;
}

/**
 * Sets only the keys that change: `sysctl --system` would also reset what k3s has set since the boot, such as `ip_forward`. Then those keys
 * are set as at boot, which shows whether another file overrides them, and gives a removed key the value of another file.
 */
export function systemdSysctl(files: readonly ActivatedFile[]): Activation {
  const added = onlyIn(files, "after", "before");
  const keys = [...added, ...onlyIn(files, "before", "after")].map(({ key }) => key);
  const prefixes = new Set(keys.map((key) => `--prefix=${key.replace(/[./][^./]*[*?[].*/, "")}`));
  const asAtBoot = keys.length === 0 ? "" : shellCommand(["/lib/systemd/systemd-sysctl", ...prefixes]);
  const plain = added.filter(({ isPlain }) => isPlain);
  if (plain.length === 0) return activation(asAtBoot);
  const read = `$(${shellCommand(["sysctl", ...plain.map(({ key }) => key)])})`;
  const compare = `if [ "$new" != "${read}" ]; then ${fail("another sysctl file overrides this at boot")}; fi`;
  return activation(inTurn(write(plain), `new=${read}`, asAtBoot, compare));
}

/** Sets the keys that change. A file with a line that `sysctl -w` cannot set is loaded whole, as at boot. */
export function busyboxSysctl(files: readonly ActivatedFile[]): Activation {
  const commands = files.map((file) => {
    const added = onlyIn([file], "after", "before");
    return added.every(({ isPlain }) => isPlain)
      ? write(added)
      : shellCommand(["sysctl", "-qe", "-p", file.at]);
  });
  return activation(inTurn(...commands));
}

function onlyIn(
  files: readonly ActivatedFile[],
  side: "before" | "after",
  other: "before" | "after",
): readonly Assignment[] {
  return files.flatMap((file) => {
    const others = assignmentsOf(file[other]);
    return [...assignmentsOf(file[side]).values()].filter(
      ({ key, value }) => others.get(key)?.value !== value,
    );
  });
}

const ASSIGNMENT = /^[ \t]*(-?)(\w[^\s=]*)[ \t]*=(.*)$/;

function assignmentsOf(text: ActivatedFile["before"]): ReadonlyMap<string, Assignment> {
  const assignments = new Map<string, Assignment>();
  for (const line of linesOf(text)) {
    const [, mark, key, value = ""] = ASSIGNMENT.exec(line) ?? [];
    if (key === undefined) continue;
    const isPlain = mark === "" && value.trim() !== "" && !/[*?[]|_(secret|key)$/.test(key);
    assignments.set(key, { key, value: value.trim(), isPlain });
  }
  return assignments;
}

function linesOf(text: ActivatedFile["before"]): readonly string[] {
  return (text ?? "").split(/\r?\n/);
}

function write(assignments: readonly Assignment[]): string {
  const words = assignments.map(({ key, value }) => `${key}=${value}`);
  return words.length === 0 ? "" : shellCommand(["sysctl", "-w", ...words]);
}

function activation(line: string): Activation {
  return {
    tool: "sysctl",
    save: needs("sysctl"),
    activate: line || ": no value to set",
    undo: ": the host restores the saved values",
  };
}

/** Names the new lines that set nothing. */
export function findBadLines(files: readonly ActivatedFile[]): readonly string[] {
  return files.flatMap(({ at, before, after }) => {
    const old = new Set(linesOf(before));
    return linesOf(after).flatMap((line, index) => {
      const fault = old.has(line) || /^\s*([#;-]|$)/.test(line) ? null : describeFault(line);
      return fault === null ? [] : [`Line ${index + 1} of \`${at}\` ${fault}`];
    });
  });
}

/** The kernel stops reading after the numbers that it needs, so a comment behind them does no harm. */
function describeFault(line: string): string | null {
  if (!ASSIGNMENT.test(line)) return "is not `KEY = VALUE`.";
  const [own] = assignmentsOf(line.replace(/\s[#;].*/, "")).values();
  const value = own?.isPlain ? own.value.replace(/\s+/g, " ") : "";
  const mistake = own === undefined || value === "" ? null : findSysctlMistake(dottedSysctl(own.key), value);
  return mistake && `has \`${mistake.found}\` in place of ${mistake.expected}. ${mistake.hint}`;
}

/** The files that sysctl.d(5) reads in /etc. */
export const SYSCTL_FILES = /^\/etc\/sysctl(\.d\/[^/]+)?\.conf$/;

/** Whether a host's changed files, given as unified diffs, stop setting some sysctl. */
export function removesSysctl(
  files: readonly { readonly at: string; readonly source: unknown; readonly diff: readonly string[] }[],
): boolean {
  const own = files.filter(({ at }) => SYSCTL_FILES.test(at));
  const marked = (sign: string) =>
    assignmentsOf(
      own.flatMap(({ diff }) => diff.flatMap((line) => (line[0] === sign ? line.slice(1) : []))).join("\n"),
    );
  const added = marked("+");
  const isUnread = own.some(({ source, diff }) => source === null && diff.length === 0);
  return isUnread || [...marked("-").keys()].some((key) => !added.has(key));
}
