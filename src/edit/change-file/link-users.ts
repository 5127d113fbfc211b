import type { EditRefusal, LinkEditOf } from "#formats/editing/index.js";
import { findMissingHelpers } from "#formats/ifupdown/index.js";
import { listSettings } from "#formats/sysctl/index.js";
import {
  addressesOfLink,
  bareOperation,
  type ConfigurationFile,
  etcOf,
  homesOf,
  linkSysctlKey,
  roleOf,
  viewOf,
} from "#model/index.js";
import { type Family, formatIp, IPV4, IPV6 } from "#model/ip/index.js";
import type { ChangeContext } from "./granting.js";
import { type HostAim, isDynamic, isInSubnet } from "./host-aim.js";
import type { LinkDraft } from "./link-draft.js";
import { linkCaveat, linkRefusal } from "./link-messages.js";

type Move = LinkEditOf<"move">;

/** The first thing that is tied to an interface's name and cannot follow its addresses, or null. */
export function findFixedUser(
  { fleet }: ChangeContext,
  { aim, edits, source }: LinkDraft,
): EditRefusal | null {
  const [first = null] = edits.flatMap((edit) => {
    if (edit.subject === "move")
      return findRule(aim, edit) ?? findHolder(aim, edit) ?? findUnlisted(aim, edit) ?? [];
    if (edit.subject !== "remove") return [];
    const wired = fleet.segments.find(({ ports }) =>
      ports.some(({ host, link }) => host === aim.host.id && link === edit.link),
    );
    return wired === undefined ? [] : linkRefusal.wired(edit.link, wired.id);
  });
  return first && { ...first, source: first.source ?? source };
}

function names(text: string, link: string): boolean {
  return text.includes(link) && text.split(/[^\w.-]+/).includes(link);
}

/** A firewall that also names the new interface has been prepared for the move. */
function findRule({ configuration, live }: HostAim, move: Move): EditRefusal | null {
  const loaded = [...(live?.firewall?.files ?? []), ...(live?.ipv6?.firewall?.files ?? [])].flatMap(
    ([name, text]) => (/^(?:ip6?tables|nft)/.test(name) ? { text, source: null } : []),
  );
  const [rule] = [configuration.rules ?? [], loaded].flatMap((rules) =>
    rules.some(({ text }) => names(text, move.to))
      ? []
      : (rules.find(({ text }) => names(text, move.link)) ?? []),
  );
  return rule === undefined ? null : linkRefusal.rule(move, rule.source);
}

function findHolder({ host, tree }: HostAim, move: Move): EditRefusal | null {
  for (const file of homesOf(host).flatMap((home) => tree.list(home))) {
    const program = /keepalived(?=.*\.conf$)|kube-vip(?=.*\.ya?ml$)/.exec(file)?.[0];
    if (program === undefined) continue;
    const line =
      (tree.read(file) ?? "").split("\n").findIndex((text) => names(text.replace(/[#!].*/, ""), move.link)) +
      1;
    if (line > 0) return linkRefusal.holder(move, program, { file, line, column: 1 });
  }
  return null;
}

function findUnlisted(aim: HostAim, move: Move): EditRefusal | null {
  const unlisted = (family: Family) =>
    (aim.live === null ? [] : addressesOfLink(viewOf(aim.live, family), move.link)).filter(
      ({ ip, scope }) =>
        scope === "global" && ![...aim.facts.addresses, ...aim.addresses].some((own) => own.ip === ip),
    );
  // OpenWrt derives static addresses from `ip6assign`, and those move with their interface.
  const other =
    unlisted(IPV4)[Number(isDynamic(aim, move.link, IPV4))] ??
    unlisted(IPV6).find(({ origin }) => origin === undefined && aim.host.os !== "openwrt");
  return other === undefined ? null : linkRefusal.unlisted(move, formatIp(other.ip));
}

/** Lets `flannel-iface` and sysctls follow the addresses, and notes what only the operator can check. */
export function moveUsers(
  { fleet, caveats }: ChangeContext,
  { aim, edits }: LinkDraft,
  entry: ConfigurationFile,
): void {
  const added = edits.filter((edit) => edit.subject === "add");
  if (entry.dialect === "ifupdown")
    caveats.push(
      ...findMissingHelpers({ ...aim.tree, host: entry.host }, entry.path, added).map(linkCaveat.helper),
    );
  for (const move of edits.filter((edit) => edit.subject === "move")) {
    if (aim.flannelLink === move.link) aim.flannelLink = move.to;
    copySysctls(aim, move, entry);
    if (
      added.some(
        ({ link, type, mac }) =>
          link === move.to && mac === null && (type.kind === "bond" || type.kind === "bridge"),
      ) &&
      aim.live === null
    )
      caveats.push(linkCaveat.unknownMac(move.link, move.to));
    if (isDynamic(aim, move.link, IPV4)) caveats.push(linkCaveat.lease(move.to));
    const vip = fleet.clusters.find((cluster) => roleOf(cluster, aim.host.id) === "server")?.vip ?? null;
    if (vip !== null && addressesOfLink(aim.booted, move.link).some((own) => isInSubnet(own, vip)))
      caveats.push(linkCaveat.vip(formatIp(vip), move));
  }
}

/** The writers move the sysctls of the network files, but for NixOS's `boot.kernel.sysctl`. */
function copySysctls(
  { host, tree, sysctls, configuration }: HostAim,
  { link, to }: Move,
  { dialect }: ConfigurationFile,
): void {
  const etc = etcOf(host);
  const stated = [
    ...(etc === null ? [] : listSettings(tree, etc).map(({ key, value }) => [key, value] as const)),
    ...(dialect === "nixos" ? configuration.steps : []).flatMap(({ operation, habitOf }) => {
      const [bare, { sysctlPrefix }] = [bareOperation(operation), operation.kind === "ipv6" ? IPV6 : IPV4];
      return bare.kind === "sysctl" && habitOf === undefined
        ? [[`${sysctlPrefix}${bare.key}`, String(bare.value)] as const]
        : [];
    }),
  ];
  const [old = "", young = ""] = [link, to].map((name) => linkSysctlKey(name, "").slice("conf".length));
  for (const [key, value] of [...stated, ...sysctls])
    if (/^net\.\w+\.(?:conf|neigh)\./.test(key) && key.includes(old))
      sysctls.set(key.replace(old, young), value);
}
