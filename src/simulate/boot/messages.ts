import { type ConfigurationFile, type FleetHost, fails, formatSource, type Issue } from "#model/index.js";

/** What is wrong with the configuration files that a fleet names. */
export const say = {
  /** An error of a reader without its message, which may quote the secret. */
  inSecret: (issue: Issue): Issue => ({
    ...issue,
    message: "A secret on this line is not valid. It is not shown.",
    hint: "Check its length, and put it in quotes if it has special characters.",
  }),
  missingConfiguration: fails("usage", (host: string, file: ConfigurationFile) => ({
    message: `Expected the ${file.dialect} configuration of \`${host}\` at \`${file.path}\` of the tree, found no such file.`,
    where: formatSource(file.source),
    topic: "a-file-is-missing",
    hint: "Correct the path in the fleet file, or name the tree that holds the file (`--tree`, `--from`, `--to`). If the two sides of a plan have other hosts, add `--own-fleets`.",
  })),
  tooManyLinks: fails("unreadable", (host: FleetHost, limit: number) => ({
    message: `Expected at most \`${limit}\` links of a host, found more in the files of \`${host.id}\`.`,
    where: formatSource(host.source),
    topic: "an-input-is-too-large",
    hint: "Name files for this host that leave out the links which the fleet does not use.",
  })),
  tooManyRoutes: fails("unreadable", (host: FleetHost, limit: number) => ({
    message: `Expected at most \`${limit}\` routes of a host, found more in the files of \`${host.id}\`.`,
    where: formatSource(host.source),
    topic: "an-input-is-too-large",
    hint: "Name files for this host that leave out the routes which the fleet does not use.",
  })),
  noConfiguration: (host: FleetHost): Issue => ({
    code: "fleet/no-configuration",
    severity: "unmodelled",
    message: `Expected configuration files of \`${host.id}\`, found none in the fleet file.`,
    source: host.source,
    hint: "Name them under `configuration`; verdicts that depend on this host are unknown until then.",
  }),
} as const;
