import type { NicName } from "#formats/networkd/index.js";
import { type ConfigurationFile, type FleetHost, fails, formatSource, type Issue } from "#model/index.js";

/** What is wrong with the configuration files that a fleet names. */
export const say = {
  /** A reader's error without its message, which may quote the secret. */
  inSecret: (issue: Issue): Issue => ({
    ...issue,
    message: "A secret on this line is not valid. It is not shown.",
    hint: "Check its length, and put it in quotes if it has special characters.",
  }),
  lostName: ({ nic, name, source, isCertain }: NicName): Issue => ({
    code: "udev/lost-name",
    severity: "warning",
    about: isCertain ? [nic] : [],
    message: `The next boot ${isCertain ? "renames" : "may rename"} \`${nic}\` to \`${name}\`, and the network files do not use that name. The NIC would stay unconfigured.`,
    source,
    hint: `Use \`${name}\` in the network files too, or remove the name here. If the initramfs has a copy of this file, rebuild it.`,
  }),
  newName: ({ nic, name, source }: NicName): Issue => ({
    code: "udev/new-name",
    severity: "warning",
    message: `A boot renames \`${nic}\` to \`${name}\`, but the fleet file has the old name. Using the old name.`,
    source,
    hint: "Do not reload the network before that boot. Afterwards, `pointsman sync` or `init` puts the new name in the fleet file.",
  }),
  missingConfiguration: fails("usage", (host: string, file: ConfigurationFile) => ({
    message: `Cannot find \`${file.path}\`, the ${file.dialect} config of \`${host}\`.`,
    where: formatSource(file.source),
    topic: "a-file-is-missing",
    hint: "Correct the path in the fleet file, or pass the config directory (`--tree`, `--from`, `--to`). If the change adds or removes hosts, pass `--own-fleets`.",
  })),
  tooManyLinks: fails("unreadable", (host: FleetHost, limit: number) => ({
    message: `The config files of \`${host.id}\` define too many interfaces (limit: ${limit}).`,
    where: formatSource(host.source),
    topic: "an-input-is-too-large",
    hint: "Use config files without the interfaces that the fleet does not need.",
  })),
  tooManyRoutes: fails("unreadable", (host: FleetHost, limit: number) => ({
    message: `The config files of \`${host.id}\` define too many routes (limit: ${limit}).`,
    where: formatSource(host.source),
    topic: "an-input-is-too-large",
    hint: "Use config files without the routes that the fleet does not need.",
  })),
  declare: (subject: string, names: readonly string[]): string => {
    const items = names.map((name) => (/^[a-z_/<][\w./<>+-]*$/i.test(name) ? name : JSON.stringify(name)));
    return `If ${subject} no network settings, say so in the fleet file: \`noNetworkSettings: [${items.join(", ")}]\`. Otherwise install \`nix\`, or read the live state with \`pointsman collect\`.`;
  },
  noAddress: (host: FleetHost): Issue => ({
    code: "fleet/no-address",
    severity: "warning",
    message: `The config files of \`${host.id}\` give it no address.`,
    source: host.source,
    hint: "List the file that sets its addresses under `configuration`.",
  }),
  noConfiguration: (host: FleetHost): Issue => ({
    code: "fleet/no-configuration",
    severity: "unmodelled",
    message: `The fleet file lists no config files for \`${host.id}\`.`,
    source: host.source,
    hint: "List them under `configuration`. Until then, results that depend on this host are unknown.",
  }),
} as const;
