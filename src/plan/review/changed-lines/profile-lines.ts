import { mentionsLink, stepsOfLink } from "#formats/editing/index.js";
import { isProfileFile } from "#formats/netplan/index.js";
import type { FileStatement } from "#formats/reading/index.js";
import { emptyConfiguration, type HostConfiguration } from "#model/index.js";
import { canonicalIps } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangedReading } from "./changed-readings.js";
import type { ChangedStatement } from "./compare-statements.js";

type Sides<T> = Readonly<Record<"before" | "after", T>>;

/** The changed lines of netplan that have no effect of their own, and are there because of the way NetworkManager stores a profile. */
export function findProfileLines<Changed extends ChangedStatement<FileStatement>>(
  changed: readonly Changed[],
  statements: Sides<readonly FileStatement[]>,
  readers: readonly ChangedReading[],
  networks: Sides<Network>,
): readonly Changed[] {
  const passed = { before: listPassed(statements.before), after: listPassed(statements.after) };
  return changed.filter(({ side, statement: { key, value, source } }) => {
    if (key.endsWith(".addresses")) return passed[side].has(`${key} ${canonicalIps(value)}`);
    return (
      HEADING.test(key) && readers.every((reader) => isOfOwnInterface(source.file, side, reader, networks))
    );
  });
}

const PASSED_ADDRESS = /^(.+?)(?:\.access-points\..+)?\.networkmanager\.passthrough\.ipv[46]\.address\d+$/s;

/** The items of `addresses` that `passthrough` repeats. It takes precedence, so its line is the one that the model must hold. */
function listPassed(statements: readonly FileStatement[]): ReadonlySet<string> {
  return new Set(
    statements.flatMap(({ key, value }) => {
      const definition = PASSED_ADDRESS.exec(key)?.[1];
      return definition === undefined
        ? []
        : `${definition}.addresses ${canonicalIps(value.replace(/,.*/s, ""))}`;
    }),
  );
}

/** The keys that only make a definition the profile of its interface. */
const HEADING =
  /\.(?:renderer|match\.name|networkmanager\.(?:uuid|passthrough\.connection\.autoconnect-priority))$/;

/** Whether a profile's file comes or goes with its interface, on a host that has other profiles. No daemon then hands anything over. */
function isOfOwnInterface(
  file: string,
  side: "before" | "after",
  reader: ChangedReading,
  networks: Sides<Network>,
): boolean {
  const other = side === "before" ? "after" : "before";
  const { texts } = reader[other];
  if (!isProfileFile(file) || texts.has(file) || !texts.keys().some(isProfileFile)) return false;
  const configurationOf = ({ configurations }: Network): HostConfiguration =>
    configurations.get(reader.host.id) ?? emptyConfiguration();
  const [own, others] = [configurationOf(networks[side]), configurationOf(networks[other])];
  const links = (networks[side].snapshot.hosts.get(reader.host.id)?.links ?? []).filter(({ name }) =>
    [...stepsOfLink(own, name), ...own.dynamicLinks.filter(({ link }) => link === name)].some(
      ({ source }) => source.file === file,
    ),
  );
  return links.length > 0 && links.every(({ name }) => !mentionsLink(others, name));
}
