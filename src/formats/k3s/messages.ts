import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const { error, warning, unmodelled } = issuesOf("k3s", printable);

/** The messages about k3s files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `No k3s \`config.yaml\` or systemd unit at \`${path}\`.`,
    hint: "Fix the path in the fleet file.",
  })),
  ignoredFile: warning("ignored-file", (file: string) => ({
    message: `k3s skips \`${file}\`: by default, it reads only \`config.yaml\` and the files in \`config.yaml.d\`.`,
    hint: "Rename it. If k3s is started as `k3s server --config FILE`, list the file itself in the fleet file.",
  })),
  yamlSyntax: error("yaml-syntax", (message: string) => ({
    message,
    hint: "Fix the file. Until then, k3s does not start.",
  })),
  yamlSize: error("yaml-size", (message: string) => ({
    message,
    hint: "The file was not read. Split it into smaller files.",
  })),
  duplicateKey: warning("duplicate-key", (problem: string) => ({
    message: `${problem.replace(/\.$/, "")}. Using the last one.`,
    hint: "Remove one of them.",
  })),
  noMapping: error("no-mapping", (found: string) => ({
    message: `Expected \`key: value\` lines, found ${found}.`,
    hint: "Put one k3s flag on each line.",
  })),
  wrongKind: unmodelled("wrong-kind", (key: string, found: string) => ({
    message: `Expected a value or a list for \`${key}\`, found ${found}.`,
    hint: "Use the same value as for the k3s command-line flag.",
  })),
  unknownKey: warning("unknown-key", (key: string) => ({
    message: `Unknown flag \`${key}\`. k3s ignores it.`,
    hint: "Fix the spelling, or remove the line.",
  })),
  noCommand: unmodelled("no-command", (found: string) => ({
    message: `Expected \`ExecStart=\` to run \`k3s\`, found ${found}.`,
    hint: "List the unit that starts k3s in the fleet file. Pointsman cannot see flags that a wrapper script adds.",
  })),
  malformedLine: warning("malformed-line", (line: string) => ({
    message: `Expected \`Key=value\`, found \`${line}\`. systemd ignores this line.`,
    hint: "Fix or remove the line.",
  })),
  environmentNotRead: warning("environment-not-read", (path: string) => ({
    message: `\`EnvironmentFile=${path}\` is not in the config directory, so some k3s settings may be missing.`,
    hint: "If the file sets `K3S_` variables, copy it next to the unit.",
  })),
  configNotRead: warning("config-not-read", (path: string) => ({
    message: `k3s reads its settings from \`${path}\`, which is not in the config directory.`,
    hint: "Copy the file next to the unit, or list it in the fleet file as `{ k3s: PATH, at: PATH_ON_HOST }`.",
  })),
  textTooLong: error("text-too-long", (most: number) => ({
    message: `The file is longer than ${most} characters. The rest was not read.`,
    hint: "Split the file.",
  })),
  /** An edit that k3s files cannot express. */
  notOfK3s: (path: string, kind: string): { message: string; hint: string; source: null } => ({
    message: `Cannot change \`${kind}\` in \`${path}\`, which only holds k3s flags.`,
    hint: "Make this change in the host's network config file.",
    source: null,
  }),
} as const;
