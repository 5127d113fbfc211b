import {
  type ConfigurationTree,
  configurationIn,
  err,
  type HostConfiguration,
  ok,
  type Result,
  type Source,
} from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { type Batch, countAdded, joinBatch, newBatch } from "./batch.js";
import { compareEdited } from "./compare-edited.js";
import { type FactDifference, fingerprint } from "./configuration-facts.js";
import { type DnsWriter, renumberDnsServers } from "./dns.js";
import {
  type ConfigurationEditor,
  type DhcpEdit,
  type Edit,
  type EditRefusal,
  type GatewayEdit,
  isFlagEdit,
  isItemEdit,
  isLengthEdit,
  isSettingEdit,
  type SettingEdit,
  type SysctlEdit,
  type ValueEdit,
} from "./edit.js";
import { mentionsLink, mtuOfLink } from "./facts.js";
import { familyOfEdit } from "./family.js";
import { gatewayRoutes } from "./gateway.js";
import { formatEdit } from "./keys.js";
import { lookUp } from "./look-up.js";
import { say } from "./messages.js";
import { changedFiles, overlayOf, type TreeOverlay, withProposal } from "./overlay.js";
import { reuseLines } from "./pairs.js";
import { applyRewrites, type EditObstacle, type Rewrites } from "./rewrites.js";
import { isSplice, type Proposal, type Splice } from "./text.js";

/** What a config format must provide to be editable. */
export interface EditableFormat {
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  /**
   * Candidate ways to make an edit, most natural first. Each is re-read, and the first that has exactly the intended effect is used. An
   * empty list or an obstacle results in a refusal.
   */
  readonly propose: (request: EditorRequest) => Proposed;
  readonly proposeDhcp?: (tree: ConfigurationTree, path: string, edit: DhcpEdit) => readonly Proposal[];
  readonly writeDns?: DnsWriter | undefined;
  readonly writeSysctl?: (tree: ConfigurationTree, path: string, edit: SysctlEdit) => Proposal;
  /** Whether a link can have DHCP and a static address at once. Otherwise it has neither while one replaces the other. */
  readonly mixesDhcp?: boolean;
  /** What to write by hand if the edit cannot be made, in sentence case. */
  readonly hint: (edit: ValueEdit) => string;
}

/** One edit that is to be made in the files as they are now. */
export interface EditorRequest {
  readonly tree: ConfigurationTree;
  readonly path: string;
  readonly configuration: HostConfiguration;
  readonly edit: ValueEdit;
  /** The location of the old value; null if there is none. */
  readonly place: Source | null;
  /** How many new items of the same list come before this one, but are not in the files yet. Defaults to none. */
  readonly pending?: number;
}

/** A config format's response to an edit request. */
export type Proposed = Iterable<Proposal> | EditObstacle;

interface Editing {
  readonly dialect: EditableFormat;
  readonly path: string;
  overlay: TreeOverlay;
  configuration: HostConfiguration;
  /** The splices that produced this overlay from the previous one. */
  last: Proposal;
}

/** Up to this many edits are re-read one by one. */
const FEW = 8;

/**
 * An editor that applies edits in sequence in memory. Each is re-read (in batches if there are many) and kept only if it has exactly
 * the requested effect. Returns the changed files, or the first refusal with its location in the original files.
 */
export function changeEditor(dialect: EditableFormat): ConfigurationEditor {
  return (tree, path, edits) => {
    const start = {
      dialect,
      path,
      overlay: overlayOf(tree, []),
      configuration: dialect.read(tree, path),
      last: [],
    };
    const editing: Editing = { ...start };
    const mtus = edits.filter((edit) => edit.subject === "mtu");
    for (const edit of leftByBatches(editing, orderForDhcp(reuseLines(edits), dialect))) {
      if (edit.subject === "mtu") setTogether(editing, mtus.splice(0));
      const refusal = carryOut(editing, edit);
      if (refusal === null) continue;
      const placed = editing.overlay === start.overlay ? refusal : carryOut(start, edit);
      return err(placed ?? { ...refusal, source: null });
    }
    return ok(changedFiles(editing.overlay));
  };
}

/** The files must be valid after each edit, and a gateway is edited only while its link is static. */
function orderForDhcp(edits: readonly Edit[], { mixesDhcp }: EditableFormat): readonly Edit[] {
  const switched = new Map<Edit["link"], boolean>(
    edits.flatMap(({ subject, link, to }) => (subject === "dhcp" ? [[link, to]] : [])),
  );
  const lastToFirst = mixesDhcp ? ["dhcp", "address"] : ["address", "dhcp"];
  const rank = ({ subject, link }: Edit): number =>
    switched.has(link) ? (lastToFirst.indexOf(subject) + 1) * (switched.get(link) ? 1 : -1) : 0;
  return edits.toSorted((a, b) => rank(a) - rank(b));
}

/** Applies the edits that can be batched, and yields each of the others in order. A batch that fails is halved. */
function* leftByBatches(editing: Editing, all: readonly Edit[]): Generator<Edit> {
  const lastOfLinks = new Set(
    new Map(all.map((edit) => [edit.subject !== "gateway" && edit.link, edit])).values(),
  );
  let most = all.length > FEW ? all.length : 0;
  for (let at = 0; at < all.length;) {
    const { edits, splices } = gatherBatch(editing, most < 2 ? [] : all.slice(at, at + most), lastOfLinks);
    if (edits.length < 2) {
      yield* all.slice(at, at + 1);
      at += 1;
      most = most === 1 ? 2 : most;
    } else if (keep(editing, tryProposal(editing, splices, edits))) {
      at += edits.length;
      most = Math.min(2 * most, all.length);
    } else most = edits.length >> 1;
  }
}

/** The leading edits that need only the splices of their most natural proposal. */
function gatherBatch(editing: Editing, edits: readonly Edit[], lastOfLinks: ReadonlySet<Edit>): Batch {
  const batch = newBatch(editing.last);
  for (const edit of edits) {
    if (!isItemEdit(edit) && edit.subject !== "mtu") break;
    const request = requestFor(editing, edit);
    if (!request.ok || request.value === null) break;
    const splices = firstSplices(editing.dialect, { ...request.value, pending: countAdded(batch, edit) });
    if (splices === null || !joinBatch(batch, request.value.edit, splices, lastOfLinks.has(edit))) break;
  }
  return batch;
}

/** The MTUs of a stack limit and follow each other, so its files may be right only with all of them. What is left is tried one by one. */
function setTogether(editing: Editing, edits: readonly ValueEdit[]): void {
  const requests = edits.flatMap((edit) => {
    const request = requestFor(editing, edit);
    return (request.ok && request.value) || [];
  });
  if (requests.length < 2) return;
  const splices = requests.flatMap((request) => firstSplices(editing.dialect, request) ?? []);
  keep(
    editing,
    tryProposal(
      editing,
      splices,
      requests.map(({ edit }) => edit),
    ),
  );
}

function firstSplices({ propose }: EditableFormat, request: EditorRequest): readonly Splice[] | null {
  const proposed = propose(request);
  const [first] = "found" in proposed ? [] : proposed;
  if (!first?.every(isSplice)) return null;
  return first.filter(({ path, start, end, text }) => request.tree.read(path)?.slice(start, end) !== text);
}

function carryOut(editing: Editing, edit: Edit): EditRefusal | null {
  if (isFlagEdit(edit)) return say.foreignEdit(editing.path, edit);
  if (isSettingEdit(edit)) {
    const refusal = setSetting(editing, edit);
    // A renumbering goes on without a line that cannot be edited: its plan lists the old addresses that are left.
    return edit.subject === "dns-renumber" ? null : refusal;
  }
  if (edit.subject === "gateway") return setGateway(editing, edit);
  if (edit.subject === "dhcp") return setDhcp(editing, edit);
  const request = requestFor(editing, edit);
  if (!request.ok) return request.error;
  return request.value === null ? null : tryProposals(editing, request.value, editing.dialect.hint(edit));
}

function setSetting(editing: Editing, edit: SettingEdit): EditRefusal | null {
  const written = applyRewrites(editing.overlay, (now) => writeSetting(editing, edit, now));
  if (!written.ok) return say.settingObstacle(edit, written.error);
  const configuration = editing.dialect.read(written.value, editing.path);
  const differences = compareEdited(editing.configuration, [edit], configuration);
  if (differences.length > 0) return say.otherSettings(edit, differences);
  Object.assign(editing, { overlay: written.value, configuration, last: [] });
  return null;
}

/** A config format without a writer changes nothing, and the comparison then finds the setting missing. */
function* writeSetting(
  { dialect: { writeDns, writeSysctl }, path, configuration }: Editing,
  edit: SettingEdit,
  now: () => ConfigurationTree,
): Rewrites {
  if (edit.subject === "sysctl") yield writeSysctl?.(now(), path, edit) ?? [];
  else if (edit.subject === "dns-renumber") yield renumberDnsServers(now(), configuration.dns ?? [], edit.to);
  else for (const share of edit.to.links) yield writeDns?.(now(), path, share) ?? [];
}

function setDhcp(editing: Editing, edit: DhcpEdit): EditRefusal | null {
  const proposals = editing.dialect.proposeDhcp?.(editing.overlay, editing.path, edit) ?? [];
  return keepBest(editing, proposals, edit) === "kept" ? null : say.noDhcpSwitch(edit);
}

function setGateway(editing: Editing, edit: GatewayEdit): EditRefusal | null {
  const unknown = linkRefusal(editing, edit, "Add the interface to the config files first.");
  if (unknown !== null) return unknown;
  const routes = gatewayRoutes(configurationIn(editing.configuration, familyOfEdit(edit) ?? IPV4), edit);
  if (!routes.ok) return routes.error;
  return routes.value.reduce<EditRefusal | null>(
    (refusal, route) => refusal ?? carryOut(editing, route),
    null,
  );
}

/** What the format's editor must write for an edit; null if the files already contain it. */
function requestFor(editing: Editing, asked: ValueEdit): Result<EditorRequest | null, EditRefusal> {
  const { configuration, dialect, overlay: tree, path } = editing;
  const hint = dialect.hint(asked);
  const unknown = linkRefusal(editing, asked, hint);
  if (unknown !== null) return err(unknown);
  const { edit, places, isThere } = lookUp(configuration, asked);
  if (isThere) return ok(null);
  const [place = null] = places;
  const old = formatEdit(asked.subject === "mtu" ? asked : { ...asked, to: null });
  if (place === null && isLengthEdit(asked)) return err(say.notFound(old, hint));
  if (place !== null && places.length > 1) return err(say.severalPlaces(old, places.length, place));
  return ok({ tree, path, configuration, edit, place });
}

function tryProposals(editing: Editing, request: EditorRequest, hint: string): EditRefusal | null {
  const { edit, place } = request;
  const what = formatEdit(edit);
  const proposed = editing.dialect.propose(request);
  if ("found" in proposed) return say.obstacle(what, { ...proposed, hint });
  const first = keepBest(editing, proposed, edit);
  if (first === "kept") return null;
  const difference = first?.difference
    ? say.effect(edit, first.state.configuration, first.difference)
    : "cannot be written there";
  return say.otherMeaning(what, { difference, source: place, hint });
}

/** Keeps a proposal that has exactly the edit's effect. If none has, returns the first attempt. */
function keepBest(
  editing: Editing,
  proposals: Iterable<Proposal>,
  edit: ValueEdit | DhcpEdit,
): "kept" | Attempt | null {
  let first: Attempt | null = null;
  let fallback: Attempt | null = null;
  for (const proposal of proposals) {
    const tried = tryProposal(editing, proposal, [edit]);
    if (keep(editing, tried)) return "kept";
    first ??= tried;
    if (tried?.difference === null) fallback ??= tried;
  }
  if (fallback === null) return first;
  Object.assign(editing, fallback.state);
  return "kept";
}

/** The files after a proposal, and their first deviation from the requested edits. */
interface Attempt {
  readonly state: Pick<Editing, "overlay" | "configuration" | "last">;
  readonly difference: Pick<FactDifference, "kind" | "about"> | null;
}

/** null if the proposal cannot be carried out. */
function tryProposal(
  editing: Editing,
  proposal: Proposal,
  edits: readonly (ValueEdit | DhcpEdit)[],
): Attempt | null {
  const overlay = withProposal(editing.overlay, proposal);
  if (overlay === null) return null;
  const after = editing.dialect.read(overlay, editing.path);
  const state = { overlay, configuration: after, last: proposal };
  // The platform's tool may override an MTU in one place and respect it in another.
  if (edits.some(({ subject, link, to }) => subject === "mtu" && mtuOfLink(after, link) !== to))
    return { state, difference: { kind: "missing", about: "edit" } };
  return { state, difference: compareEdited(editing.configuration, edits, after)[0] ?? null };
}

/** Prefers texts that leave the flags of k3s on their lines: saved plans hold the digests of those texts. */
function keep(editing: Editing, tried: Attempt | null): boolean {
  if (tried?.difference !== null) return false;
  if (fingerprint(tried.state.configuration.k3s) !== fingerprint(editing.configuration.k3s)) return false;
  Object.assign(editing, tried.state);
  return true;
}

/** The reader must know links by name: settings for a pattern may apply to other links too. */
function linkRefusal(
  { configuration }: Editing,
  edit: ValueEdit | GatewayEdit,
  hint: string,
): EditRefusal | null {
  const hasNoLink = edit.subject === "route" && edit.from?.type !== undefined;
  if (hasNoLink || mentionsLink(configuration, edit.link)) return null;
  const pattern = configuration.issues.find(({ code }) => code.endsWith("/unknown-link-name"));
  return say.unknownLink(edit.link, pattern?.source ?? null, hint);
}
