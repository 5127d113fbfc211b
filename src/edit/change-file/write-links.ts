import {
  bootLinks,
  changedFiles,
  compareLinks,
  configurationFacts,
  type EditedFile,
  type EditRefusal,
  editLinks,
  type LinkEdit,
  mentionsLink,
  overlayOf,
  withoutSysctls,
} from "#formats/editing/index.js";
import { deviceConfiguration } from "#formats/fleet/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import {
  type ConfigurationFile,
  cached,
  err,
  type HostConfiguration,
  type Issue,
  type LinkName,
  linkOf,
  type Result,
} from "#model/index.js";
import { readFormat, readHost } from "#simulate/boot/index.js";
import { withVlanEdit } from "./device-aims.js";
import { editFile, refuseEncoding } from "./edit-hosts.js";
import type { ChangeContext } from "./granting.js";
import type { HostAim } from "./host-aim.js";
import type { LinkDraft } from "./link-draft.js";
import { linkMistake, linkRefusal } from "./link-messages.js";
import { moveUsers } from "./link-users.js";
import { describeDifferences } from "./prove-edits.js";
import { refusal } from "./refusal-messages.js";

/**
 * Writes a draft into the host's own copy of the files, and lets its aim go on from there. So later requests see the new interfaces as if
 * they had always been there. Returns false after an issue or a refusal.
 */
export function writeLinks(context: ChangeContext, draft: LinkDraft): boolean {
  const issues = draft.issues.length > 0 ? draft.issues : checkNames(draft);
  context.issues.push(...issues);
  if (issues.length > 0 || draft.edits.length === 0) return issues.length === 0;
  const refused = refuseWired(context, draft) ?? write(context, draft);
  if (refused !== null) context.refusals.push({ host: draft.aim.host.id, ...refused });
  return refused === null;
}

/** The kernel has these names itself, and `none` is an empty list of ports. */
const RESERVED_NAME = /^(?:all|default|lo|none)$/;

/** Several tools take a name with a dot, or `vlanID`, for that VLAN. */
function checkNames({ aim: { host, booted }, edits, source }: LinkDraft): readonly Issue[] {
  return edits.flatMap((edit) => {
    if (edit.subject !== "add" || edit.type.kind === "ethernet") return [];
    const { link, type } = edit;
    const old = linkOf(booted, link)?.type;
    if (old?.kind === "vlan" && type.kind === "vlan" && old.id !== type.id)
      return linkMistake.otherId(source, host.id, link, old.id);
    if (old !== undefined) return linkMistake.nameTaken(source, host.id, link);
    if (RESERVED_NAME.test(link)) return linkMistake.reservedName(source, link);
    const own = type.kind === "vlan" ? [`${type.lower}.${type.id}`, `vlan${type.id}`] : [];
    return /\.|^vlan\d+$/.test(link) && !own.includes(link) ? linkMistake.misleadingName(source, link) : [];
  });
}

/** The fleet file is not edited, and would be left with a port that does not exist. */
function refuseWired({ fleet }: ChangeContext, { aim, edits, source }: LinkDraft): EditRefusal | null {
  for (const edit of edits.filter(({ subject }) => subject === "remove")) {
    const wired = fleet.segments.find(({ ports }) =>
      ports.some(({ host, link }) => host === aim.host.id && link === edit.link),
    );
    if (wired !== undefined) return { ...linkRefusal.wired(edit.link, wired.id), source };
  }
  return null;
}

function write(context: ChangeContext, draft: LinkDraft): EditRefusal | null {
  const { aim } = draft;
  if (aim.device !== null) {
    aim.device = draft.edits.reduce((device, edit) => withVlanEdit(device, edit, draft.source), aim.device);
    continueAim(aim, deviceConfiguration(aim.device, aim.host.source), draft.edits);
    return null;
  }
  const entry = findEntry(context, draft);
  if (entry === undefined) return linkRefusal.noFormat(draft.source);
  const edits = draft.edits.map((edit) =>
    edit.subject === "add" && edit.mac !== null && isShared(context, entry) ? { ...edit, mac: null } : edit,
  );
  const files = editEntry({ ...draft, edits }, entry);
  if (!files.ok) return files.error;
  const tree = overlayOf(aim.tree.below, [...aim.tree.files, ...files.value]);
  if (files.value.length === 0) return null;
  const [unwritable] = changedFiles(tree).flatMap((file) => refuseEncoding(tree.below, file) ?? []);
  if (unwritable !== undefined) return unwritable;
  const configuration = readHost(aim.host, tree, context.read);
  const hasOthers = aim.host.configuration.some((other) => other !== entry && other.dialect !== "k3s");
  // The sysctls of sysctl.d come and go with their interface.
  const differences = hasOthers
    ? compareLinks(withoutSysctls(aim.configuration), edits, withoutSysctls(configuration))
    : [];
  if (differences.length > 0) return refusal.otherMeaning(aim.host.id, describeDifferences(differences));
  moveUsers({ ...draft, edits }, entry);
  aim.tree = tree;
  continueAim(aim, configuration, edits);
  return null;
}

/** The entry of the fleet file that has the interfaces in question, else any that configures one. */
function findEntry({ read }: ChangeContext, { aim, edits }: LinkDraft): ConfigurationFile | undefined {
  const entries = aim.host.configuration.filter(
    ({ dialect }) => CONFIG_FORMATS[dialect].writeLinks !== undefined,
  );
  if (entries.length < 2) return entries[0];
  const names = edits.map((edit) =>
    edit.subject === "add" && edit.type.kind === "vlan" ? edit.type.lower : edit.link,
  );
  return (
    [...names, ...aim.addresses.map(({ link }) => link)]
      .map((name) => entries.find((entry) => mentionsLink(read(aim.tree, entry), name)))
      .find(Boolean) ?? entries[0]
  );
}

function isShared({ fleet }: ChangeContext, { path }: ConfigurationFile): boolean {
  return (
    fleet.hosts.filter(({ configuration }) => configuration.some((entry) => entry.path === path)).length > 1
  );
}

function editEntry(
  { aim, edits, source }: LinkDraft,
  entry: ConfigurationFile,
): Result<readonly EditedFile[], EditRefusal> {
  const writer = CONFIG_FORMATS[entry.dialect].writeLinks;
  if (writer === undefined) return err(linkRefusal.noFormat(source));
  return editFile(aim.tree, entry, (tree) =>
    editLinks({ read: (each) => readFormat(each, entry), write: writer }, tree, entry.path, edits),
  );
}

function continueAim(aim: HostAim, configuration: HostConfiguration, edits: readonly LinkEdit[]): void {
  const asked = [...aim.mtus].filter(([link, mtu]) => aim.facts.mtus.get(link) !== mtu);
  const nics = aim.booted.links.filter(
    ({ type, name }) => type.kind === "ethernet" && !mentionsLink(configuration, name),
  );
  const links = bootLinks(configuration).map((link) => ({
    ...link,
    mac: link.mac ?? linkOf(aim.booted, link.name)?.mac ?? null,
  }));
  aim.configuration = configuration;
  aim.facts = configurationFacts(configuration);
  aim.booted = {
    ...aim.booted,
    links: [...links, ...nics.map((nic) => ({ ...nic, master: null, isUp: false }))],
  };
  aim.mtus = new Map([...aim.facts.mtus, ...asked]);
  aim.linkEdits.push(...edits);
  for (const edit of edits) {
    if (edit.subject === "move") relink(aim, edit.link, edit.to);
    if (edit.subject !== "remove") continue;
    relink(aim, edit.link, null);
    aim.mtus.delete(edit.link);
    aim.keptMtus.delete(edit.link);
  }
}

/** Gives the values of one interface to another, or drops them. Values that were the same object stay so. */
function relink(aim: HostAim, from: LinkName, to: LinkName | null): void {
  const all = <T extends { readonly link: LinkName | null }>(values: readonly T[]): readonly T[] =>
    values.flatMap((value) => (value.link !== from ? value : to === null ? [] : { ...value, link: to }));
  const copies = new Map<HostAim["original"][number], HostAim["original"]>();
  const same = (route: HostAim["original"][number]): HostAim["original"] =>
    cached(copies, route, () => all([route]));
  aim.addresses = all(aim.addresses);
  aim.originalAddresses = all(aim.originalAddresses);
  aim.defaults = all(aim.defaults).map((each) => ({
    ...each,
    was: each.was && (all([each.was])[0] ?? null),
  }));
  aim.original = aim.original.flatMap(same);
  aim.routes = aim.routes.flatMap(({ route, was }) =>
    same(route).map((own) => ({ route: own, was: was && (same(was)[0] ?? null) })),
  );
  aim.booted = { ...aim.booted, addresses: all(aim.booted.addresses), routes: all(aim.booted.routes) };
  aim.dns = aim.dns.map((each) => ({ ...each, links: all(each.links.filter(({ link }) => link !== to)) }));
  aim.dhcp = new Map(
    all([...aim.dhcp].map(([link, isOn]) => ({ link, isOn }))).map(({ link, isOn }) => [link, isOn]),
  );
}
