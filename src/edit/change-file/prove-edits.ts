import { compareEdited, type FactDifference, splitEdits } from "#formats/editing/index.js";
import type { ConfigurationTree, HostConfiguration, HostId } from "#model/index.js";
import { isUnreadModule, overlayTree } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { type FileReader, readHost, recordingTree } from "#simulate/boot/index.js";
import type { EditedTexts, HostEdits } from "./edit-hosts.js";
import type { HostAim } from "./host-aim.js";
import { refusal } from "./refusal-messages.js";

/** The maximum number of differences reported per host. */
const MOST_TOLD = 4;

/** The hosts' previous configurations and the requested edits. */
interface Asked {
  /** Their configurations include the changes to VLANs, bonds and bridges, which are already checked. */
  readonly aims: readonly (Pick<HostAim, "host" | "configuration"> & Partial<Pick<HostAim, "dns">>)[];
  readonly before: ReadonlyMap<HostId, HostConfiguration>;
  readonly wanted: readonly HostEdits[];
  readonly read: FileReader;
  /** Whether every host must keep the DNS settings and sysctls that were not requested. */
  readonly comparesSettings?: boolean;
  /** The renumbered addresses. A DNS server at one of them may follow it. */
  readonly moves?: ReadonlyMap<Ip, Ip>;
}

/**
 * Rereads every host of the fleet and compares it with its previous configuration plus the requested edits. If a host differs, the
 * edits to its files are reverted and the reason is reported. The rest is checked again until all remaining edits pass.
 */
export function proveEdits(tree: ConfigurationTree, edited: EditedTexts, given: Asked): void {
  const editsOf = new Map(given.wanted.map(({ host, edits }) => [host.id, splitEdits(edits)]));
  for (let isSettled = false; !isSettled;) {
    isSettled = true;
    for (const aim of given.aims)
      if (!proveHost(tree, edited, { ...given, aim, asked: editsOf.get(aim.host.id) ?? [] }))
        isSettled = false;
  }
}

/** Returns false if edits were reverted: earlier results for other hosts may then be stale. */
function proveHost(
  tree: ConfigurationTree,
  edited: EditedTexts,
  given: Asked & { readonly aim: Asked["aims"][number]; readonly asked: HostEdits["edits"] },
): boolean {
  const { aim, asked, read, comparesSettings = false, moves = new Map() } = given;
  const { host } = aim;
  const before = given.before.get(host.id);
  if (before === undefined || host.configuration.length === 0) return true;
  const recording = recordingTree(overlayTree(tree, edited.texts));
  const after = readHost(host, recording, read);
  const isRefused = edited.refusals.some((each) => each.host === host.id);
  const edits = isRefused ? [] : asked;
  const expected = isRefused ? before : aim.configuration;
  const differences = describeDifferences([
    ...compareEdited(expected, edits, after, { comparesSettings }),
    ...(comparesSettings || aim.dns?.some(({ servers }) => servers !== null)
      ? []
      : findMovedServers(expected, after, moves)),
  ]);
  if (differences.length === 0) return true;
  // A deleted file is only opened in the old file tree.
  const old = recordingTree(tree);
  if ([...edited.texts.values()].includes(null)) readHost(host, old, read);
  const paths = [...edited.texts.keys()].filter((path) => recording.opened.has(path) || old.opened.has(path));
  const editors = [...new Set(paths.flatMap((path) => edited.editors.get(path) ?? []))].filter(
    (editor) => editor !== host.id,
  );
  if (edits.length > 0 && editors.length === 0)
    edited.refusals.push({ ...refusal.otherMeaning(host.id, differences), host: host.id });
  const alsoChanges = refusal.alsoChanges({ editors, host: host.id, differences, paths });
  for (const editor of editors) edited.refusals.push({ ...alsoChanges, host: editor });
  for (const path of paths) {
    edited.texts.delete(path);
    edited.editors.delete(path);
  }
  return paths.length === 0;
}

/**
 * The DNS servers that were replaced although nobody asked for it, as when one variable of Nix also names the gateway. Servers that
 * only come or go do so with their interface.
 */
function findMovedServers(
  before: HostConfiguration,
  after: HostConfiguration,
  moves: ReadonlyMap<Ip, Ip>,
): readonly FactDifference[] {
  const serversOf = ({ dns = [] }: HostConfiguration): readonly Ip[] =>
    dns.flatMap(({ servers }) => servers.map(({ ip }) => moves.get(ip) ?? ip));
  const [old, young] = [serversOf(before), serversOf(after)];
  return [...new Set(old.length === young.length ? old : [])]
    .filter((ip) => !young.includes(ip))
    .map((ip) => ({ kind: "missing", about: "edit", text: `DNS server ${formatIp(ip)}` }));
}

/**
 * The hosts that may take a value from a file that was edited for others, without showing it: their modules or values are not all
 * known. A system that was not found may import any module.
 */
export function findUncheckedHosts(
  tree: ConfigurationTree,
  { texts, editors }: EditedTexts,
  { aims, read }: Pick<Asked, "aims" | "read">,
): readonly HostId[] {
  return aims.flatMap(({ host, configuration: { issues } }) => {
    if (!issues.some((issue) => isUnreadModule(issue) || issue.code === "nixos/unknown-value")) return [];
    const recording = recordingTree(tree);
    readHost(host, recording, read);
    const isLost = issues.some(({ code }) => code === "nixos/host-not-found");
    const mayRead = (path: string): boolean =>
      recording.opened.has(path) || (isLost && path.endsWith(".nix"));
    const ofOthers = [...texts.keys()].filter((path) => !editors.get(path)?.includes(host.id));
    return ofOthers.some(mayRead) ? host.id : [];
  });
}

/** The first differences, for a message. */
export function describeDifferences(differences: readonly FactDifference[]): readonly string[] {
  return differences
    .slice(0, MOST_TOLD)
    .map(({ kind, text }) => `${kind === "missing" ? "no longer" : "now"} \`${text}\``);
}
