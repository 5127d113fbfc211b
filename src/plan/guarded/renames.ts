import { isNamingFile } from "#formats/networkd/index.js";
import type { Activation } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { type NameChange, type RenamedNic, withOldNames, wordOfLink } from "#simulate/boot/index.js";

/** The paths of a host's files in the config directory, apart from those that give NICs their names. */
export function listNameUsers({
  host,
  etc,
  tree,
}: Pick<NameChange, "host" | "etc" | "tree">): readonly string[] {
  const paths = new Set([...listHostFiles(host, tree).map(({ path }) => path), ...tree.list(etc)]);
  return [...paths].filter((path) => !isNamingFile(path));
}

/** The renamed NICs whose new names other files use. Those files fit the host only after a boot. */
export function findFollowedRenames(change: NameChange | null): readonly RenamedNic[] {
  if (change === null || change.renamed.length === 0) return [];
  const { old, tree, renamed } = change;
  const edited = listNameUsers(change).flatMap((path) => {
    const text = tree.read(path);
    return text === null || text === old.read(path) ? [] : text;
  });
  return renamed.filter(({ name }) => edited.some((text) => wordOfLink(name).test(text)));
}

/** A file of the host in which more changes than those names, or undefined. */
export function findOtherEdit(change: NameChange, followed: readonly RenamedNic[]): string | undefined {
  const { old, tree } = change;
  const paths = [...listNameUsers(change), ...listNameUsers({ ...change, tree: old })];
  return paths.find(
    (path) => withOldNames(tree.read(path), followed) !== withOldNames(old.read(path), followed),
  );
}

/** udev may have kept the old name as an alternative one. Linux before 6.2 renames only an interface that is down. */
const RENAME = [
  'ip link property del dev "$link" altname "$name" 2>/dev/null',
  'state=$(if [ -n "$(ip link show dev "$link" up)" ]; then echo up; else echo down; fi)',
  'ip link set dev "$link" down',
  'ip link set dev "$link" name "$name" || { ip link set dev "$link" "$state"; exit 1; }',
  'ip link set dev "$name" "$state"',
].join("; ");

/**
 * The boot activates the files, so their tools only undo. Before those do, a host that has booted gives each NIC its old name again, and
 * the VLANs that are named after it.
 */
export function activateByBoot(
  activations: readonly Activation[],
  followed: readonly RenamedNic[],
): Activation[] {
  const lines = followed.map(({ nic, name }) => {
    const [old, young] = [nic, name].map(shellQuote);
    return `for link in $(ls /sys/class/net); do case $link in ${young} | ${young}.*) name=${old}\${link#${young}}; ${RENAME} ;; esac; done`;
  });
  return [
    ...activations.map((each) => (each.tool === "command" ? each : { ...each, activate: "true" })),
    { tool: "command", activate: "true", undo: lines.join("; ") },
  ];
}
