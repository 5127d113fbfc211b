import { changedFiles, type EditRefusal, overlayOf } from "#formats/editing/index.js";
import { writeNixosSysctl } from "#formats/nixos/index.js";
import { editSysctls, parseSysctlStatements, sysctlOperation } from "#formats/sysctl/index.js";
import {
  type ConfigurationTree,
  etcOf,
  type FileTexts,
  type FleetHost,
  groupBy,
  hasNoLogin,
  hostEntries,
  overlayTree,
  sysctlValue,
} from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { filesOfEntry } from "#plan/review/index.js";
import { moveDnsServers, writeDns } from "./edit-dns.js";
import { type EditedTexts, refuseEncoding } from "./edit-hosts.js";
import type { GrantedChange } from "./grant-change.js";
import type { HostAim } from "./host-aim.js";
import { type HostDraft, propose } from "./host-draft.js";
import type { ConfigurationEdit } from "./listed-edits.js";
import { movePolicyRouting } from "./move-policy-routing.js";
import { givenUp } from "./renumber.js";
import { requestWork } from "./request-work.js";
import { say } from "./setting-messages.js";

/**
 * Writes DNS settings and sysctls on top of the edited texts, and lists what changed on each host. The model holds few of them, so each
 * host is edited by itself, and all readers of a shared file must arrive at the same text.
 */
export function editSettings(
  granted: GrantedChange,
  tree: ConfigurationTree,
  edited: EditedTexts,
): ReadonlyMap<FleetHost, readonly ConfigurationEdit[]> {
  const moved = findMoves(granted.aims);
  const start = overlayTree(tree, new Map(edited.texts));
  const listed = new Map<FleetHost, readonly ConfigurationEdit[]>();
  const texts = new Map<HostAim, FileTexts>();
  for (const aim of granted.aims) {
    const { host } = aim;
    if (hasNoLogin(host) || edited.refusals.some((each) => each.host === host.id)) continue;
    const draft: HostDraft = {
      aim,
      tree: overlayOf(start, []),
      resolver: new Map(),
    };
    const refusal = editHost(draft, moved);
    const hasSettings = changedFiles(draft.tree).length + draft.resolver.size > 0;
    const policies = refusal === null ? movePolicyRouting(draft, moved) : [];
    const files = changedFiles(draft.tree);
    if (refusal !== null) edited.refusals.push({ host: host.id, ...refusal });
    else if (files.length + draft.resolver.size > 0) {
      texts.set(aim, new Map(files.map(({ path, text }) => [path, text])));
      listed.set(host, [...(hasSettings ? listSettings(aim) : []), ...policies]);
      requestRest(granted, draft);
    }
  }
  if (texts.size > 0) keepUnshared(texts, { aims: granted.aims, start, edited });
  return listed;
}

/** An address that another host takes over is left alone: the service may be meant to stay at it. */
function findMoves(aims: readonly HostAim[]): ReadonlyMap<Ip, Ip> {
  const gone = givenUp(aims);
  const moves = aims.flatMap(({ addresses }) =>
    addresses.flatMap(({ ip, was }) => (was === null ? [] : [[was.ip, ip] as const])),
  );
  return new Map(moves.filter(([from]) => gone.has(formatIp(from))));
}

function editHost(draft: HostDraft, moved: ReadonlyMap<Ip, Ip>): EditRefusal | null {
  const { dns } = draft.aim;
  const refusal = dns.reduce((found, each) => found ?? writeDns(draft, each), writeSysctls(draft));
  if (moved.size > 0) moveDnsServers(draft, moved);
  return changedFiles(draft.tree).reduce(
    (found, file) => found ?? refuseEncoding(draft.tree.below, file),
    refusal,
  );
}

function writeSysctls(draft: HostDraft): EditRefusal | null {
  const { host, sysctls } = draft.aim;
  if (sysctls.size === 0) return null;
  const etc = etcOf(host);
  if (etc !== null) {
    draft.tree = overlayOf(
      draft.tree.below,
      editSysctls({ ...draft.tree, host: host.configuration[0]?.host }, etc, sysctls),
    );
    return refuseUfwSysctls(draft, etc);
  }
  const modules = host.configuration.filter(({ dialect }) => dialect === "nixos");
  for (const [key, value] of sysctls) {
    const hasKey = (path: string): boolean => draft.tree.read(path)?.includes(`"${key}"`) === true;
    const entry = modules.find((each) => filesOfEntry(draft.tree, each).some(hasKey)) ?? modules[0];
    const proposal = entry
      ? writeNixosSysctl({ ...draft.tree, host: entry.host }, entry.path, key, value)
      : [];
    if (entry === undefined || proposal.length === 0) return say.noFile(`\`${key}\``);
    const obstacle = propose(draft, entry, proposal);
    if (obstacle !== null) return say.obstacle(`\`${key}\``, obstacle);
  }
  return null;
}

/** ufw loads a sysctl file of its own whenever it starts, which is after sysctl.d. */
function refuseUfwSysctls({ tree, aim: { sysctls } }: HostDraft, etc: string): EditRefusal | null {
  if (!/^ENABLED=.*yes/im.test(tree.read(`${etc}/ufw/ufw.conf`) ?? "")) return null;
  const path = `${etc}/ufw/sysctl.conf`;
  const line = parseSysctlStatements(tree.read(path) ?? "", path).find(
    ({ key, value }) => (sysctls.get(key) ?? value) !== value,
  );
  return line
    ? say.obstacle(`\`${line.key}\``, {
        found: "another value that ufw sets at each start",
        source: line.source,
      })
    : null;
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
  { aim: { host, sysctls, live, booted }, resolver }: HostDraft,
): void {
  const { source } = host;
  const operations = [...sysctls].map(([key, value]) => sysctlOperation(key, value));
  const isProved =
    !operations.includes(null) &&
    operations.some((each) => each && sysctlValue(live ?? booted, each.key) !== each.value);
  if (sysctls.size > 0 && etcOf(host) === null && !isProved)
    requestWork(granted, host, { source, isUnproved: true });
  if (resolver.size > 0)
    requestWork(granted, host, { source, files: [...resolver].map(([at, text]) => ({ at, text })) });
}

function keepUnshared(
  texts: ReadonlyMap<HostAim, FileTexts>,
  {
    aims,
    start,
    edited,
  }: { readonly aims: readonly HostAim[]; readonly start: ConfigurationTree; readonly edited: EditedTexts },
): void {
  const all = overlayTree(start, new Map([...texts.values()].flatMap((own) => [...own])));
  const reads = aims.flatMap((aim) =>
    hostEntries(aim.host).flatMap((entry) => filesOfEntry(all, entry).map((path) => ({ aim, path }))),
  );
  const readers = groupBy(reads, ({ path }) => path);
  for (const [{ host }, own] of texts) {
    const [shared] = [...own].flatMap(([path, text]) => {
      const others = (readers.get(path) ?? []).filter(({ aim }) => texts.get(aim)?.get(path) !== text);
      return others.length === 0
        ? []
        : say.shared(
            path,
            others.map(({ aim }) => aim.host.id),
          );
    });
    if (shared !== undefined) edited.refusals.push({ host: host.id, ...shared });
    else for (const [path, text] of own) edited.texts.set(path, text);
  }
}
