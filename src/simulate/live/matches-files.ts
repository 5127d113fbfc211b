import { EMPTY_PART, type Host, linkOf, MAIN_TABLE, roleOfLink, withOwnedPart } from "#model/index.js";
import { type BootedFiles, findUnloaded } from "./find-unloaded.js";
import { findUnstated, type UnstatedSetting } from "./find-unstated.js";

/** Why a host cannot be said to have its files: what they set and it lacks, another MTU, and a default route where they have none. */
export function listMismatches(host: Host, files: BootedFiles): readonly string[] {
  const unloaded = findUnloaded(host, files);
  const isContrary = (each: UnstatedSetting): boolean => {
    if (each.kind === "mtu")
      return (
        each.link.source !== null &&
        !unloaded.some(({ subject: [kind, link] }) => kind === "mtu" && link === each.link.name)
      );
    return (
      each.kind === "route" &&
      each.route.table === MAIN_TABLE &&
      each.route.destination.length === 0 &&
      !each.booted.routes.some(({ destination }) => destination.length === 0)
    );
  };
  return [
    ...unloaded.map(({ setting }) => `its config files set ${setting}, but that is not active`),
    ...findUnstated(host, files.booted)
      .filter(isContrary)
      .map(({ text }) => `it has \`${text}\`, but its config files do not`),
  ];
}

/** Whether a host has all that its files set, and no other rule, MTU, address or route, except on the interfaces of known software. */
export function matchesFiles(host: Host, files: BootedFiles): boolean {
  const own = withOwnedPart(files.booted, EMPTY_PART);
  const links = new Set(
    [...own.links, ...host.links.filter(({ name }) => roleOfLink(name) === null)].map(({ name }) => name),
  );
  const hasMore = findUnstated(host, files.booted).some((each) => {
    if (each.kind === "rule" || each.kind === "mtu") return true;
    const { link } = each.kind === "address" ? each.address : each.route;
    return link === null || links.has(link);
  });
  return (
    files.booted.addresses.every(({ link, source }) => source === null || linkOf(host, link) !== null) &&
    findUnloaded(host, files).length === 0 &&
    !hasMore
  );
}
