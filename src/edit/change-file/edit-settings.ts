import type { Edit, EditRefusal } from "#formats/editing/index.js";
import { parseSysctlStatements, sysctlOperation } from "#formats/sysctl/index.js";
import type { ResolverFiles } from "#formats/systemd/index.js";
import { STOCK_UFW_SYSCTLS } from "#formats/ufw/index.js";
import {
  type ConfigurationTree,
  err,
  etcOf,
  type FileTexts,
  type FleetHost,
  hasNoLogin,
  hostEntries,
  ok,
  overlayTree,
  type Result,
  sysctlValue,
} from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { filesOfEntry, readFormat, readHost } from "#simulate/boot/index.js";
import { findDnsChanges } from "./edit-dns.js";
import { type EditedTexts, editHosts, type FileTools, type HostEdits, refuseEncoding } from "./edit-hosts.js";
import type { GrantedChange } from "./grant-change.js";
import type { HostAim } from "./host-aim.js";
import type { ConfigurationEdit } from "./listed-edits.js";
import { movePolicyRouting } from "./move-policy-routing.js";
import { proveEdits } from "./prove-edits.js";
import { givenUp } from "./renumber.js";
import { renumberDnsmasqFiles, renumberHostsFile } from "./renumber-names.js";
import { requestWork } from "./request-work.js";
import { say } from "./setting-messages.js";

/** What one host needs once its interfaces, addresses and routes are edited. `linked` has its renumbered policy routing. */
interface HostSettings extends HostEdits {
  readonly desired: HostAim;
  readonly resolverFiles: ResolverFiles;
}

/**
 * Edits DNS settings and sysctls on top of the edited texts, and lists what changed on each host. They are a second round of the same
 * editor and checker, because where they go depends on the edited network, and that may already have taken a DNS server along.
 */
export function editSettings(
  granted: GrantedChange,
  tree: ConfigurationTree,
  edited: EditedTexts,
  tools: FileTools,
): ReadonlyMap<FleetHost, readonly ConfigurationEdit[]> {
  const moves = findMoves(granted.aims);
  const start = overlayTree(tree, new Map(edited.texts));
  const refused = new Set(edited.refusals.map(({ host }) => host));
  const all = granted.aims.flatMap((desired) => {
    if (hasNoLogin(desired.host) || refused.has(desired.host.id)) return [];
    const found = findSettings(desired, start, moves);
    if (!found.ok) edited.refusals.push({ host: desired.host.id, ...found.error });
    return found.ok ? found.value : [];
  });
  const wanted = all.filter(({ edits, linked }) => edits.length + linked.size > 0);
  // nix is not asked for these settings, so evaluating the modules again would add nothing.
  const round = editHosts(start, wanted, { ...tools, read: readFormat });
  if (wanted.length > 0) proveSettings(granted, start, round, wanted);
  edited.refusals.push(...round.refusals);
  for (const [path, text] of round.texts) edited.texts.set(path, text);
  const result = overlayTree(start, round.texts);
  const listed = new Map<FleetHost, readonly ConfigurationEdit[]>();
  for (const settings of all) {
    if (round.refusals.some(({ host }) => host === settings.host.id)) continue;
    const edits: ConfigurationEdit[] = [];
    if (changesFiles(settings, result, round.texts)) {
      edits.push(...listSettings(settings.desired));
      requestRest(granted, settings);
    }
    if (settings.linked.size > 0) edits.push({ kind: "policy-renumber" });
    listed.set(settings.host, edits);
  }
  for (const host of moves.size === 0 ? [] : editNames(granted, result, edited, moves))
    listed.set(host, [...(listed.get(host) ?? []), { kind: "names-renumber" }]);
  return listed;
}

/**
 * Edits /etc/hosts and the files of dnsmasq, and returns the hosts of those that change. A plan finds them by comparing the two sides,
 * like files that were edited by hand. Only a change file that asks for guarded work must name all its files.
 */
function editNames(
  granted: GrantedChange,
  tree: ConfigurationTree,
  { texts }: EditedTexts,
  moves: ReadonlyMap<Ip, Ip>,
): readonly FleetHost[] {
  const namesItsFiles = granted.work.size > 0;
  const renumbering = { ...granted, moves };
  return granted.aims.flatMap((aim) => {
    const { host } = aim;
    const copied = (granted.work.get(host.id) ?? []).flatMap(({ files = [] }) => files.map(({ at }) => at));
    const ofHosts = copied.includes(HOSTS) ? null : renumberHostsFile(aim, tree, renumbering);
    const ofDnsmasq = renumberDnsmasqFiles(aim, tree, renumbering).filter(({ at }) => !copied.includes(at));
    for (const { path, text } of ofDnsmasq) texts.set(path, text);
    if (ofHosts !== null && namesItsFiles)
      requestWork(granted, host, { source: host.source, files: [{ at: HOSTS, text: ofHosts.text }] });
    else if (ofHosts !== null) texts.set(ofHosts.path, ofHosts.text);
    return ofHosts === null && ofDnsmasq.length === 0 ? [] : host;
  });
}

const HOSTS = "/etc/hosts";

/** The renumbered addresses. One that another host takes over is left alone: the service may be meant to stay at it. */
export function findMoves(aims: readonly HostAim[]): ReadonlyMap<Ip, Ip> {
  const gone = givenUp(aims);
  const moves = aims.flatMap(({ addresses }) =>
    addresses.flatMap(({ ip, was }) => (was === null ? [] : [[was.ip, ip] as const])),
  );
  return new Map(moves.filter(([from]) => gone.has(formatIp(from))));
}

function findSettings(
  desired: HostAim,
  tree: ConfigurationTree,
  moves: ReadonlyMap<Ip, Ip>,
): Result<HostSettings, EditRefusal> {
  const dns = findDnsChanges(desired, tree, moves);
  if (!dns.ok) return dns;
  const policies = movePolicyRouting(desired, tree, moves);
  const [unwritable = null] = policies.flatMap((file) => refuseEncoding(tree, file) ?? []);
  const refusal = unwritable ?? refuseSysctls(desired, tree);
  if (refusal !== null) return err(refusal);
  const sysctls = [...desired.sysctls].map(
    ([key, to]): Edit => ({ subject: "sysctl", link: null, key, from: null, to }),
  );
  return ok({
    desired,
    host: desired.host,
    linkEdits: [],
    linked: new Map(policies.map(({ path, text }) => [path, text])),
    edits: [...sysctls, ...dns.value.edits],
    resolverFiles: dns.value.resolverFiles,
  });
}

function refuseSysctls({ host, sysctls }: HostAim, tree: ConfigurationTree): EditRefusal | null {
  if (sysctls.size === 0) return null;
  if (!hostEntries(host).some(({ dialect }) => dialect === "sysctl" || dialect === "nixos"))
    return say.noFile("sysctls");
  // ufw loads a sysctl file of its own whenever it starts, which is after sysctl.d.
  const etc = etcOf(host);
  if (etc === null || !/^ENABLED=.*yes/im.test(tree.read(`${etc}/ufw/ufw.conf`) ?? "")) return null;
  const path = `${etc}/ufw/sysctl.conf`;
  const copy = tree.read(path);
  const line = parseSysctlStatements(copy ?? STOCK_UFW_SYSCTLS, path).find(
    ({ key, value }) => (sysctls.get(key) ?? value) !== value,
  );
  return line === undefined ? null : say.setByUfw(line.key, copy === null ? null : line.source);
}

/** All hosts are read again, since one that asked for nothing may share an edited file. */
function proveSettings(
  { fleet }: GrantedChange,
  start: ConfigurationTree,
  round: EditedTexts,
  wanted: readonly HostEdits[],
): void {
  const linked = new Map(wanted.map((each) => [each.host.id, each.linked]));
  const before = new Map(fleet.hosts.map((host) => [host.id, readHost(host, start, readFormat)]));
  const aims = fleet.hosts.map((host) => ({
    host,
    configuration: readHost(host, overlayTree(start, linked.get(host.id) ?? new Map()), readFormat),
  }));
  proveEdits(start, round, { aims, before, wanted, read: readFormat, comparesSettings: true });
}

/** Whether a host's settings change any of its files, even if another host has made the edit in a file that they share. */
function changesFiles(
  { host, edits, linked, resolverFiles }: HostSettings,
  result: ConfigurationTree,
  texts: FileTexts,
): boolean {
  if (resolverFiles.size > 0) return true;
  const paths = edits.length === 0 ? [] : hostEntries(host).flatMap((entry) => filesOfEntry(result, entry));
  return paths.some((path) => texts.get(path) !== linked.get(path));
}

function listSettings({ dns, sysctls }: HostAim): readonly ConfigurationEdit[] {
  const asked: readonly ConfigurationEdit[] = [
    ...dns.map(({ servers, search }) => ({ kind: "dns", servers, search }) as const),
    ...[...sysctls].map(([key, value]) => ({ kind: "sysctl", key, value }) as const),
  ];
  return asked.length > 0 ? asked : [{ kind: "dns-renumber" }];
}

/** A proved phase builds a NixOS system only for a host whose kernel it changes, and sets only the keys that the model knows. */
function requestRest(
  granted: GrantedChange,
  { desired: { host, sysctls, live, booted }, resolverFiles }: HostSettings,
): void {
  const { source } = host;
  const operations = [...sysctls].map(([key, value]) => sysctlOperation(key, value));
  const isProved =
    !operations.includes(null) &&
    operations.some((each) => each && sysctlValue(live ?? booted, each.key) !== each.value);
  if (sysctls.size > 0 && etcOf(host) === null && !isProved)
    requestWork(granted, host, { source, isUnproved: true });
  if (resolverFiles.size > 0)
    requestWork(granted, host, { source, files: [...resolverFiles].map(([at, text]) => ({ at, text })) });
}
