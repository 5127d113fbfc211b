import { NAMING_FILES } from "#formats/networkd/index.js";
import {
  type ConfigurationTree,
  grouped,
  type Host,
  type HostId,
  overlayTree,
  ownerOfRoute,
  ownerOfRule,
  roleOfLink,
  treeOf,
  viewOf,
} from "#model/index.js";
import { familyOf, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { few } from "#model/text/index.js";
import { findRenamedNics, readFormat } from "#simulate/boot/index.js";
import { compileHost, lookupOwnRoute } from "#simulate/dataplane/index.js";
import { findUnstated, type UnstatedSetting } from "#simulate/live/index.js";
import type { CheckContext } from "./check.js";
import {
  bootFiles,
  findNewTexts,
  NETWORK_FILES,
  readHostFiles,
  UNREADABLE,
  withOwnFiles,
} from "./host-files.js";
import { type BootLoss, type HostBoots, readRuntimeState } from "./runtime-state.js";

/** A reason not to reboot a host. Without a name, it cannot be accepted. */
export interface Risk {
  readonly name: string | null;
  readonly why: string;
  readonly hint: string;
  /** It stops nothing. */
  readonly isNote?: true;
}

/** The two ends of Pointsman's connection to a host. */
export interface Login {
  readonly from: Ip;
  readonly to: Ip | null;
}

const BOOT_FILES = [...NETWORK_FILES, ...NAMING_FILES];
const ADVICE = "Put that in its files, or remove it. Accept it only if something else sets it up at boot.";

/**
 * What the host has only at run time. Its trial boots from the files that the run leaves, so they must give it all that it has then. The
 * timer falls back to its present files, which must at least let Pointsman in again.
 */
export async function findBootLosses(
  context: CheckContext,
  id: HostId,
  login: Login | undefined,
): Promise<readonly Risk[]> {
  const boots = await simulateBoots(context, id);
  const runtime = await readRuntimeState(context, id, boots);
  const risks: Risk[] = runtime.ok
    ? []
    : [{ name: "runtime", why: `It is not known what it has only at run time: ${runtime.error}.`, hint: "" }];
  if (boots === null) {
    const why = "Its network files cannot be read, so it is not known whether it can boot from them.";
    risks.push({ name: "files", why, hint: "Log in as root, and pass the fleet file with `--fleet`." });
  }
  const losses = [...(boots === null ? [] : compareWithFiles(boots)), ...(runtime.ok ? runtime.value : [])];
  const isReached = boots !== null && login !== undefined && keepsLogin(boots, login);
  const alike = grouped(losses, ({ name, isSettled }) => `${name} ${isSettled}`);
  return [...risks, ...alike.map((same) => judge(same[0], few(same.map(({ what }) => what)), isReached))];
}

function judge({ name, isSettled }: BootLoss, what: string, isReached: boolean): Risk {
  if (!isSettled) return { name, why: `A reboot would take ${what} from it.`, hint: ADVICE };
  const why = `If its trial fails, it boots from its present files, which lack ${what}.`;
  if (isReached || name !== "files") return { name, why, hint: "", isNote: true };
  const hint = "Apply this plan without `--reboot`, or accept that while you have its console.";
  return { name, why: `${why} Pointsman might then not reach it.`, hint };
}

/** null if its files cannot be read. */
async function simulateBoots(context: CheckContext, id: HostId): Promise<HostBoots | null> {
  const { sessionOf, fleet, reloads, program } = context;
  const read = await readHostFiles(sessionOf, id, BOOT_FILES);
  if (reloads === undefined || !read.ok || [...read.value.values()].includes(UNREADABLE)) return null;
  const tree = treeOf(read.value);
  const host = withOwnFiles(tree, id, fleet);
  const [live, start, end] = [reloads.live, reloads.start, reloads.end].map(({ hosts }) => hosts.get(id));
  const old = bootFiles(tree, id, fleet, reloads.live);
  if (host === null || old === null || live === undefined || start === undefined) return null;
  const nextTree = overlayTree(tree, findNewTexts(program, id));
  const listRenamed = (files: ConfigurationTree) =>
    findRenamedNics(host, { tree: files, etc: "etc" }, readFormat).filter(({ used }) => used === "old");
  return {
    now: { ...start, addresses: live.addresses, routes: live.routes, rules: live.rules },
    start,
    end: end ?? start,
    old,
    next: bootFiles(nextTree, id, fleet, reloads.live) ?? old,
    renamed: listRenamed(tree).map(({ nic, source }) => ({
      name: "files",
      what: `the name \`${nic}\` (see \`/${source.file}\`)`,
      isSettled: !listRenamed(nextTree).some((each) => each.nic === nic),
    })),
  };
}

/**
 * What the host has at run time and its files lack.
 *
 * A setting is lost by the reboot if neither the present files nor the new ones state it, and the host will have it
 * when it reboots: either it has it now and the plan does not remove it, or the plan adds it. A setting that only the
 * present files state is no loss, because the run removes it on purpose.
 *
 * Whatever else the present files lack is settled, such as a typed route that this run writes to a file. Only the
 * fallback after a failed trial would miss it.
 */
function compareWithFiles({ now, start, end, old, next, renamed }: HostBoots): readonly BootLoss[] {
  const lacking = (host: Host, { booted }: HostBoots["old"]): ReadonlySet<string> =>
    new Set(findUnstated(host, booted).flatMap((each) => describeOwn(each) ?? []));
  const inNeither = (host: Host): ReadonlySet<string> => lacking(host, old).intersection(lacking(host, next));
  const [first, last] = [inNeither(start), inNeither(end)];
  const lost = inNeither(now).difference(first.difference(last)).union(last.difference(first));
  return [
    ...renamed,
    ...[...lost.union(lacking(now, old))].map((what) => ({
      name: "files",
      what,
      isSettled: !lost.has(what),
    })),
  ];
}

/** null for what a lease or other software accounts for. */
function describeOwn(unstated: UnstatedSetting): string | null {
  const { live, text } = unstated;
  const isOwn = (link: string | null): boolean => link === null || roleOfLink(link) === null;
  switch (unstated.kind) {
    case "address": {
      const { ip, link } = unstated.address;
      const isLeased = live.routes.some((route) => route.link === link && route.protocol === "dhcp");
      const isElected = live.elected?.some((each) => each.ip === ip);
      return isOwn(link) && !isLeased && !isElected ? `the address ${formatIp(ip)}` : null;
    }
    case "route": {
      const { route } = unstated;
      const isStatic = ["boot", "static"].includes(route.protocol) && ownerOfRoute(route, live) === null;
      return isOwn(route.link) && isStatic && route.gateway !== null ? `the route \`${text}\`` : null;
    }
    case "rule":
      return ownerOfRule(unstated.rule, live) === null ? `the rule \`${text}\`` : null;
    case "mtu":
      return null;
  }
}

/** Whether the present files give the host the address of the login, and the same way back. */
function keepsLogin({ now, old: { booted }, renamed }: HostBoots, { from, to }: Login): boolean {
  const wayOf = (host: Host): string | null => {
    if (isIPv6(from) && host.ipv6 === undefined) return null;
    const view = viewOf(host, familyOf(from));
    const way = lookupOwnRoute(compileHost(view), from);
    const isThere = way.kind === "found" && view.addresses.some(({ ip }) => ip === to);
    return isThere ? `${way.route.link} ${way.route.gateway}` : null;
  };
  // A NIC loses its settings with its name.
  return renamed.length === 0 && wayOf(booted) !== null && wayOf(booted) === wayOf(now);
}
