import {
  baseName,
  dottedSysctl,
  filesIn,
  isFollowedSysctl,
  isPattern,
  replaceLines,
  reportIpv6Sysctl,
  splitSysctl,
  WHOLE_LINE,
  type WrittenStatement,
} from "#formats/reading/index.js";
import {
  type BootStep,
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  inFamily,
  isContainerNetworkLink,
  issuesOf,
  isTransientLink,
  linkOfSysctl,
  type Operation,
} from "#model/index.js";

const markedLine = issuesOf("sysctl").error("byte-order-mark", () => ({
  message: "The file starts with a byte-order mark, which `sysctl` takes for part of the first key.",
  hint: "Save it as plain UTF-8.",
}));

/** Reads `sysctl.d` and `sysctl.conf` in the copy of a host's /etc. */
export function readSysctlFiles(tree: ConfigurationTree, etc: string): HostConfiguration {
  const statements = listSettings(tree, etc);
  const steps = statements.flatMap(({ key, value, source }): readonly BootStep[] => {
    const operation = settingOperation(key, value);
    return operation === null ? [] : [{ operation, source, unit: "sysctl", onRefusal: "continue" }];
  });
  const marked = statements.filter(
    ({ source }) => source.line === 1 && tree.read(source.file)?.startsWith("\ufeff"),
  );
  const issues = [
    ...marked.map(({ source }) => markedLine(source)),
    ...statements.flatMap(({ key, value, source }) => reportIpv6Sysctl(key, value, source)),
  ];
  const statedSysctls = statements.map(({ key, value, source }) => ({ key, value, source }));
  return { ...emptyConfiguration(), steps, statedSysctls, issues };
}

/** The lines of all files, in boot order. systemd reads sysctl.conf through the link `99-sysctl.conf`, and OpenWrt reads it last. */
export function listSettings(tree: ConfigurationTree, etc: string): readonly WrittenStatement[] {
  const files = filesIn(tree, `${etc}/sysctl.d`, /\.conf$/);
  const early = files.filter((file) => tree.host?.os === "openwrt" || baseName(file) < "99-sysctl.conf");
  return files
    .toSpliced(early.length, 0, `${etc}/sysctl.conf`)
    .flatMap((file) => parseSysctlStatements(tree.read(file) ?? "", file));
}

/** Each line is a statement. A `-` before a key only silences errors, and a `#` after a value is part of it. */
export function parseSysctlStatements(text: string, file: string): readonly WrittenStatement[] {
  const lines = text.split("\n");
  return lines.flatMap((written, index): readonly WrittenStatement[] => {
    const line = written.trim().replace(/\s+/g, " ");
    if (/^(?:$|[#;])/.test(line)) return [];
    const [, name, value = line] = /^-?([^ =]+) ?= ?(.*)$/.exec(line) ?? [];
    const key = name === undefined ? WHOLE_LINE : dottedSysctl(name);
    const source = { file, line: index + 1, column: 1 };
    const write = (other: string | null): string =>
      replaceLines(
        lines,
        [source.line, source.line],
        other && written.replace(/(=[ \t]*).*/, (_, sign) => sign + other),
      );
    return [{ scope: file, block: 0, key, value, source, effect: "open", write }];
  });
}

/** What a setting does in the model. Null for other keys, for patterns, and for interfaces that no plan commands. */
export function settingOperation(name: string, value: string): Operation | null {
  const { family, key = "" } = splitSysctl(name) ?? {};
  const link = linkOfSysctl(key) ?? "";
  if (!family || isPattern(link) || isContainerNetworkLink(link) || isTransientLink(link)) return null;
  return isFollowedSysctl(family, key) && /^(?:0|-?[1-9]\d{0,8})$/.test(value)
    ? inFamily({ kind: "sysctl", key, value: Number(value) }, family)
    : null;
}

/** The same for IPv4, which every fleet simulates. */
export function sysctlOperation(name: string, value: string): Extract<Operation, { kind: "sysctl" }> | null {
  const operation = settingOperation(name, value);
  return operation?.kind === "sysctl" ? operation : null;
}
