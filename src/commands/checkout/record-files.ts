import { keepComments } from "#formats/editing/index.js";
import { carryMarks, maskAsConfig, maskSecrets, matchCopy, withSecretsOf } from "#formats/secrets/index.js";
import { copyOf, type HostSurvey } from "#hosts/discover/index.js";
import { inParallel, type SessionOf } from "#hosts/probe/index.js";
import {
  attempt,
  type ConfigurationTree,
  type Fleet,
  type FleetHost,
  FORMAT_FACTS,
  groupBy,
  type HostId,
  isNetworkEntry,
  ok,
  overlayTree,
} from "#model/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { findPathInTree, listPlacedFiles, type PlacedFile } from "#plan/guarded/index.js";
import { digestOfText, type HeldFile, listFoundFiles, maskedText, openTree } from "#workspace/index.js";
import { readFiles } from "./read-files.js";
import { keepCopied } from "./surveyed-copies.js";

/** Whose config files are read for a new snapshot, and what is known of them. */
export interface FilesRequest {
  readonly fleet: Fleet;
  readonly fleetFile: string;
  readonly sessionOf: SessionOf;
  /** The hosts that answer. */
  readonly hosts: readonly HostId[];
  /** They show the files that the checkout does not have. */
  readonly surveys: ReadonlyMap<HostId, HostSurvey>;
  /** What the last snapshot knew. It stands for each file that is not read now. */
  readonly earlier: readonly HeldFile[];
}

/** The config files that the hosts have. */
export interface RecordedFiles {
  readonly files: readonly HeldFile[];
  /** The files that were not read on a host that answers, as a login without root's permissions may not. Each has its path in the checkout. */
  readonly unread: readonly string[];
}

/** Reads the hosts' versions of the checkout's files, and the files that hosts have beside them. Secrets are masked here. */
export async function recordFiles(request: FilesRequest): Promise<RecordedFiles> {
  const { fleet, fleetFile, hosts, earlier } = request;
  const tree = openTree(fleetFile);
  const placed = tree.ok ? attempt(() => ok(listPlacedFiles(fleet, tree.value))) : tree;
  if (!tree.ok || !placed.ok) return { files: earlier, unread: [] };
  const [placesOf, earlierOf] = [groupBy(placed.value, hostOf), groupBy(earlier, hostOf)];
  // Only one colleague can read a workstation, and all must get the same answer.
  const asked = fleet.hosts.filter(({ id, isWorkstation }) => hosts.includes(id) && !isWorkstation);
  const surveys = keepCopied(request.surveys, fleet);
  const read = await inParallel(asked, 16, (host) =>
    recordHost(
      { ...request, surveys },
      {
        host,
        tree: tree.value,
        placed: placesOf.get(host.id) ?? [],
        earlier: earlierOf.get(host.id) ?? [],
      },
    ),
  );
  const ofOthers = earlier.filter(
    ({ host }) => !asked.some(({ id }) => id === host) && fleet.hosts.some(({ id }) => id === host),
  );
  const neverRead = placed.value.filter(({ host }) => !hosts.includes(host) && !earlierOf.has(host));
  const found = listFoundFiles(fleetFile, tree.value, neverRead);
  const isRead = new Set(read.flat().flatMap(({ host, path, isOld }) => (isOld ? [] : `${host} ${path}`)));
  const unread = asked
    .flatMap(({ id }) => placesOf.get(id) ?? [])
    .filter(({ host, path }) => !isRead.has(`${host} ${path}`));
  const hidden = asked.flatMap(({ id }) => listHidden(id, surveys.get(id), placesOf.get(id) ?? []));
  return {
    files: [...read.flat(), ...ofOthers, ...found],
    unread: [...new Set([...unread.map(({ path }) => path), ...hidden])],
  };
}

const NETWORK_FOLDERS = Object.values(FORMAT_FACTS).flatMap(({ setsInterfaces, directory }) =>
  setsInterfaces && directory !== null ? directory : [],
);

/** The network files that a survey could not read, and that the checkout lacks. */
function listHidden(
  host: HostId,
  survey: HostSurvey | undefined,
  placed: readonly PlacedFile[],
): readonly string[] {
  return (survey?.unread ?? [])
    .filter((path) => NETWORK_FOLDERS.some((folder) => `${path}/`.startsWith(`${folder}/`)))
    .filter((path) => !placed.some(({ at }) => `${at}/`.startsWith(`${path}/`)))
    .map((path) => copyOf(host, path));
}

function hostOf({ host }: { readonly host: string }): string {
  return host;
}

interface HostFiles {
  readonly host: FleetHost;
  readonly tree: ConfigurationTree;
  readonly placed: readonly PlacedFile[];
  readonly earlier: readonly HeldFile[];
}

async function recordHost(
  { sessionOf, surveys }: FilesRequest,
  files: HostFiles,
): Promise<readonly HeldFile[]> {
  const { host, tree, placed, earlier } = files;
  const survey = surveys.get(host.id);
  const places = new Map([
    ...earlier.flatMap(({ path, at }) => (at === undefined ? [] : [[path, at] as const])),
    ...findNewPlaces(files, survey),
    ...placed.map(({ path, at }) => [path, at] as const),
  ]);
  const texts = await readFiles(sessionOf, host.id, [...new Set(places.values())]);
  const read = [...places].flatMap(([path, at]) => {
    const own = texts.get(at);
    const last = earlier.find((file) => file.path === path);
    const isSecret = [own, tree.read(path)].some((text) => text && maskAsConfig(at, text) === null);
    if (own === undefined || isSecret) return [];
    const file = describeFile({ host: host.id, path, at }, own, { tree, last });
    const stock = survey
      ? survey.stock?.get(at)
      : last?.stock && (last.text === file.text ? last.stock : "changed");
    return [{ ...file, ...(stock && { stock }) }];
  });
  const network = listNetworkFiles(
    host,
    overlayTree(tree, new Map(read.map(({ path, text }) => [path, text]))),
  );
  // A repository may name its files otherwise than the host does. Their absence is then no news.
  const isLocated = read.some(({ path }) => network.has(path)) || listNetworkFiles(host, tree).size === 0;
  const kept = read.flatMap((file): readonly HeldFile[] => {
    const isListed = tree.read(file.path) !== null;
    if (file.text === null) return isListed && isLocated ? [file] : [];
    return [isListed || network.has(file.path) ? file : { ...file, isUnlisted: true }];
  });
  return [...kept, ...earlier.filter(({ path }) => !read.some((file) => file.path === path))];
}

/** Where the checkout would have the files of a survey that it lacks: beside their like, or where `init` copies them. */
function findNewPlaces(
  { host, tree, placed }: HostFiles,
  survey: HostSurvey | undefined,
): readonly (readonly [path: string, at: string])[] {
  const known = new Set(placed.map(({ at }) => at));
  return [...(survey?.files ?? [])].flatMap(([at, text]) => {
    const copy = copyOf(host.id, at);
    if (known.has(at) || tree.read(copy) !== null) return [];
    return [[findPathInTree(host, tree, { at, text }) ?? copy, at] as const];
  });
}

function listNetworkFiles(host: FleetHost, tree: ConfigurationTree): ReadonlySet<string> {
  const files = listHostFiles(host, tree).filter((file) => isNetworkEntry(file) && file.at !== null);
  return new Set(files.map(({ path }) => path));
}

/** A run keeps the host's own comments and secrets, so a file that differs only in those is recorded as the text that is known. */
function describeFile(
  place: PlacedFile,
  own: string | null,
  { tree, last }: { readonly tree: ConfigurationTree; readonly last: HeldFile | undefined },
): HeldFile {
  const { path, at } = place;
  const masked = own === null ? null : maskSecrets(path, maskSecrets(at, own));
  const isSame = (copy: string | null): boolean =>
    own === null || masked === null || copy === null
      ? own === copy
      : matchCopy(path, own, copy) !== null ||
        [own, masked].some((text) => keepComments(path, { copy, own: text, planned: copy }) !== null);
  const [copy, wanted] = [tree.read(path), maskedText(tree, path)];
  if (isSame(copy)) return { ...place, text: wanted, agreed: digestOfText(wanted) };
  const agreed = last?.agreed === undefined ? {} : { agreed: last.agreed };
  const isAsLast = last !== undefined && isSame(last.text);
  const known = isAsLast ? last.text : masked;
  const text = known && carryMarks(path, known, [wanted ?? "", last?.text ?? ""]);
  if (isSame(wanted) || (text === null && known !== null))
    return { ...place, text: wanted, ...agreed, hasOtherSecret: true };
  const withOwnSecrets = text && copy && copy !== wanted ? withSecretsOf(path, copy, text) : null;
  return {
    ...place,
    text,
    ...agreed,
    ...(isAsLast && last.run !== undefined && { run: last.run }),
    ...(withOwnSecrets !== null && !isSame(withOwnSecrets) && { hasOtherSecret: true }),
  };
}
