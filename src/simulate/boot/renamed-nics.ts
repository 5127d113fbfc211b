import { mentionsLink } from "#formats/editing/index.js";
import { listNicNames, type NicName } from "#formats/networkd/index.js";
import {
  type ConfigurationFile,
  type ConfigurationTree,
  emptyConfiguration,
  etcOf,
  type FleetHost,
  FORMAT_FACTS,
  type HostConfiguration,
  linkName,
  mergeConfigurations,
} from "#model/index.js";
import { say } from "./messages.js";

type Reader = (tree: ConfigurationTree, file: ConfigurationFile) => HostConfiguration;

/** A NIC that the next boot gives another name. */
export interface RenamedNic extends NicName {
  /** Which of its names the network files configure. `both`: they find it by something else, such as its MAC address. */
  readonly used: "old" | "new" | "both" | "none";
}

/**
 * A renamed NIC is the same card with the same cable, so it keeps the fleet's name in the model. Returns the files with that name in
 * place of the new one, and an issue for each NIC that a boot leaves unconfigured.
 */
export function readRenames(
  host: FleetHost,
  tree: ConfigurationTree,
  readFile: Reader,
): { readonly tree: ConfigurationTree; readonly configuration: HostConfiguration } {
  const etc = etcOf(host);
  const renamed = etc === null ? [] : findRenamedNics(host, { tree, etc }, readFile);
  const followed = renamed.filter(({ used, isCertain }) => used === "new" && isCertain);
  const issues = [
    ...renamed.filter(({ used }) => used === "old").map(say.lostName),
    ...followed.map(say.newName),
  ];
  const read = (path: string): string | null => withOldNames(tree.read(path), followed);
  return {
    tree: followed.length === 0 ? tree : { ...tree, read },
    configuration: { ...emptyConfiguration(), issues },
  };
}

/** A file's text with the names that these NICs have now. */
export function withOldNames(text: string | null, renamed: readonly NicName[]): string | null {
  return renamed.reduce((each, { nic, name }) => each?.replace(wordOfLink(name), nic) ?? null, text);
}

/** Matches an interface's name where it is a word, a part of a sysctl or of a path in /sys, or the parent in a VLAN's name. */
export function wordOfLink(name: string): RegExp {
  return new RegExp(
    `(?:(?<![\\w/-])|(?<=/(?:conf|neigh|net)/))${name.replace(/[^\w]/g, "\\$&")}(?![\\w-])`,
    "g",
  );
}

/** The NICs of a host that its copy of /etc renames. */
export function findRenamedNics(
  host: FleetHost,
  { tree, etc }: { readonly tree: ConfigurationTree; readonly etc: string },
  readFile: Reader,
): readonly RenamedNic[] {
  const files = host.configuration.filter(({ dialect }) => FORMAT_FACTS[dialect].setsInterfaces);
  const facts = host.configuration[0]?.host;
  if (facts === undefined) return [];
  const renamed = listNicNames(tree, etc, facts).filter(
    ({ name }) => !facts.ports.some((port) => port.name === name),
  );
  if (renamed.length === 0) return [];
  const asNow = mergeConfigurations(files.map((file) => readFile(tree, file)));
  return renamed.map((each) => {
    const name = linkName(each.name);
    const ports = facts.ports.map((port) => (port.name === each.nic ? { ...port, name } : port));
    const asThen = mergeConfigurations(
      files.map((file) => readFile(tree, { ...file, host: { ...facts, ports } })),
    );
    const usesNew = mentionsLink(asThen, name);
    if (mentionsLink(asNow, each.nic)) return { ...each, used: usesNew ? "both" : "old" };
    return { ...each, used: usesNew ? "new" : "none" };
  });
}
