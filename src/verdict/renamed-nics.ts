import { FORMAT_FACTS, formatSource, type HostId, type Issue } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { findFollowedRenames, findOtherEdit, listNameUsers } from "#plan/guarded/index.js";
import { about, type RefusedOutcome, refused, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import {
  findEndedNames,
  findNameChange,
  type NameChange,
  type OpenedChange,
  type RenamedNic,
  wordOfLink,
} from "#simulate/boot/index.js";

/** The NICs that would lose a name at the next boot, although a file still uses it. No gate can see that. */
export function refuseLostNames(ends: OpenedChange): readonly RefusedOutcome[] {
  return listNameChanges(ends).flatMap((change) => {
    const lost = [
      ...change.renamed
        .filter(({ isCertain }) => isCertain)
        .map(({ nic, name, source, used }) => ({
          nic,
          name,
          cause: `\`${formatSource(source)}\` renames it to \`${name}\``,
          isFoundAnyway: used === "both",
        })),
      ...findEndedNames(change).map(({ nic, source }) => ({
        nic,
        name: "",
        cause: `\`${source.file}\` no longer names it`,
        isFoundAnyway: false,
      })),
    ];
    return lost.flatMap(({ nic, name, cause, isFoundAnyway }) => {
      const users = findUsers(change, (text) => fitsOnlyOld(text, nic, name), isFoundAnyway);
      const why = `\`${nic}\` on \`${change.host.id}\` would lose its name at the next boot, because ${cause}. That name, or a pattern for it, is still in ${fewQuoted(users)}.`;
      return users.length === 0 ? [] : about([`${change.host.id}:${nic}`], refused(why));
    });
  });
}

/** Files that use a new name take effect only at a boot. So the NIC must be certain, and they may change nothing else. */
export function refuseMixedRenames(ends: OpenedChange): readonly RefusedOutcome[] {
  return listNameChanges(ends).flatMap((change) => {
    const followed = findFollowedRenames(change);
    const [first, uncertain] = [followed[0], followed.find(({ isCertain }) => !isCertain)];
    if (first === undefined) return [];
    if (uncertain !== undefined) return refused(`${describeRename(change, uncertain)}. ${MATCH_BY_MAC}`);
    const other = findOtherEdit(change, followed);
    const why = `${describeRename(change, first)} at the next boot, and \`${other}\` has other edits too. Plan those separately.`;
    return other === undefined ? [] : refused(why);
  });
}

/** netplan would rename a NIC while it runs, under files and programs that know only the old name. That is a job for a trial boot. */
export function refuseLiveRenames({ before, after }: OpenedChange): readonly RefusedOutcome[] {
  const listIn = ({ configurations }: OpenedChange["after"], host: HostId): readonly Issue[] =>
    configurations.get(host)?.issues.filter(({ code }) => code === "netplan/renamed") ?? [];
  return [...after.configurations.keys()].flatMap((host) => {
    const known = new Set(listIn(before, host).map(({ message }) => message));
    const issue = listIn(after, host).find(({ message }) => !known.has(message));
    if (issue === undefined) return [];
    const place = issue.source === null ? "" : ` in \`${formatSource(after.placeOf(issue.source))}\``;
    const why = `\`set-name\`${place} would rename a NIC of \`${host}\` while it is in use. Use \`rename\` in a change file instead, which edits all files that have the name. \`pointsman apply --reboot first\` then tests them.`;
    return about([host], refused(why));
  });
}

/** The files that may take a name from a NIC, if they are about that NIC. */
export function doubtLostNames(ends: OpenedChange): readonly UnknownOutcome[] {
  return listNameChanges(ends).flatMap((change) =>
    change.renamed
      .filter(({ used, isCertain }) => used === "old" && !isCertain)
      .map((each) => unproved(`${describeRename(change, each)}. ${MATCH_BY_MAC}`)),
  );
}

/** The renames that only a guarded step can write. */
export function doubtFollowedRenames(ends: OpenedChange): readonly UnknownOutcome[] {
  return listNameChanges(ends).flatMap((change) =>
    findFollowedRenames(change).map((each) =>
      unproved(`${describeRename(change, each)}, and only a boot can test that.`),
    ),
  );
}

const MATCH_BY_MAC = "Match the NIC by its MAC address, and list that under `macs` in the fleet file.";

function describeRename({ host }: NameChange, { nic, name, source, isCertain }: RenamedNic): string {
  return `\`${source.file}\` ${isCertain ? "renames" : "may rename"} \`${nic}\` on \`${host.id}\` to \`${name}\``;
}

function listNameChanges(ends: OpenedChange): readonly NameChange[] {
  return (ends.after.fleet?.hosts ?? []).flatMap((host) => findNameChange(ends, host) ?? []);
}

/** The host's files that have a name outside a comment. Network files that find the NIC by other means may keep it as a label. */
function findUsers(
  change: NameChange,
  isUser: (text: string) => boolean,
  isFoundAnyway: boolean,
): readonly string[] {
  const ofNetwork = listHostFiles(change.host, change.tree)
    .filter(({ dialect }) => FORMAT_FACTS[dialect].setsInterfaces)
    .map(({ path }) => path);
  return listNameUsers(change)
    .filter((path) => !(isFoundAnyway && ofNetwork.includes(path)))
    .filter((path) => isUser(change.tree.read(path)?.replace(/#.*/g, "") ?? ""));
}

/** Whether a text has the old name, or a pattern such as `enp*` or iptables' `enp+` that the new one does not fit. */
export function fitsOnlyOld(text: string, old: string, young: string): boolean {
  const starts = [...text.matchAll(/(?<![\w/.-])([a-z][\w.-]*)[*+]/g)].map(([, start = ""]) => start);
  return (
    wordOfLink(old).test(text) || starts.some((start) => old.startsWith(start) && !young.startsWith(start))
  );
}
