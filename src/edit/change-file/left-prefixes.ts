import { DNS_WRITERS } from "#formats/index.js";
import type { ConfigurationTree } from "#model/index.js";
import { contains, findIps, formatPrefix, type Ip } from "#model/ip/index.js";
import { filesOfEntry } from "#plan/review/index.js";
import type { GrantedChange } from "./grant-change.js";
import { note } from "./messages.js";

/** Names the lines of the edited network files that still have an IPv6 prefix which all hosts leave, such as one that a router advertises. */
export function findLeftPrefixes(
  { aims, oldPrefixes }: GrantedChange,
  edited: ConfigurationTree,
): readonly string[] {
  return oldPrefixes.flatMap((old) => {
    const isInside = ({ ip }: { readonly ip: Ip }): boolean => contains(old, ip);
    if (aims.some(({ addresses }) => addresses.some(isInside))) return [];
    const paths = aims
      .flatMap(({ host }) => host.configuration)
      .filter(({ dialect }) => dialect in DNS_WRITERS)
      .flatMap((entry) => filesOfEntry(edited, entry));
    const places = [...new Set(paths)].flatMap((path) =>
      (edited.read(path) ?? "")
        .split("\n")
        .flatMap((line, at) => (findIps(line.replace(/#.*/, "")).some(isInside) ? `${path}:${at + 1}` : [])),
    );
    return places.length === 0 ? [] : note.leftPrefix(formatPrefix(old), places);
  });
}
