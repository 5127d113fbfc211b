import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const { error, warning, unmodelled } = issuesOf("k3s", printable);

/** The messages about k3s files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `Expected a k3s \`config.yaml\`, a folder with it, or a systemd unit, found none of them at \`${path}\``,
    hint: "Correct the path in the fleet file.",
  })),
  yamlSyntax: error("yaml-syntax", (message: string) => ({
    message,
    hint: "Correct the file: k3s does not start with it as it is.",
  })),
  yamlSize: error("yaml-size", (message: string) => ({
    message,
    hint: "Split the file; nothing of it was read.",
  })),
  duplicateKey: warning("duplicate-key", (problem: string) => ({
    message: `${problem}: the later one is taken`,
    hint: "Remove one of the two.",
  })),
  noMapping: error("no-mapping", (found: string) => ({
    message: `Expected \`key: value\` lines, found ${found}`,
    hint: "Write one flag of k3s on each line.",
  })),
  wrongKind: unmodelled("wrong-kind", (key: string, found: string) => ({
    message: `Expected a value or a list for \`${key}\`, found ${found}`,
    hint: "Write the value as k3s's flag takes it.",
  })),
  unknownKey: warning("unknown-key", (key: string) => ({
    message: `Expected a flag of k3s, found \`${key}\`, which k3s skips`,
    hint: "Correct the spelling, or remove the line.",
  })),
  noCommand: unmodelled("no-command", (found: string) => ({
    message: `Expected \`ExecStart=\` with the command \`k3s\`, found ${found}`,
    hint: "Give the unit that starts k3s; flags that a script adds are not known.",
  })),
  malformedLine: warning("malformed-line", (line: string) => ({
    message: `Expected \`Key=value\`, found \`${line}\`, which systemd ignores`,
    hint: "Correct or remove the line.",
  })),
  environmentNotRead: warning("environment-not-read", (path: string) => ({
    message: `Expected all settings of k3s in the files, found \`EnvironmentFile=${path}\`, which is not among them`,
    hint: "Put the file beside the unit in the configuration tree if it sets `K3S_` variables.",
  })),
  configNotRead: warning("config-not-read", (path: string) => ({
    message: `k3s reads its settings from \`${path}\`, which is not among the files`,
    hint: "Put the file beside the unit, or name it in the fleet file as `{ k3s: PATH, at: PATH_ON_HOST }`.",
  })),
  textTooLong: error("text-too-long", (most: number) => ({
    message: `Expected at most \`${most}\` characters, found more: the rest was not read`,
    hint: "Split the file.",
  })),
  /** An edit that the files of k3s have no words for. */
  notOfK3s: (path: string, kind: string): { message: string; hint: string; source: null } => ({
    message: `Expected an edit of the flags of k3s in \`${path}\`, found \`${kind}\`.`,
    hint: "Give the edit to the file that configures the network of the host.",
    source: null,
  }),
} as const;
