import { readFileSync } from "node:fs";
import type { TrialBoot } from "#apply/engine/index.js";
import { packagePath } from "#disk/index.js";
import { NAMING_FILES } from "#formats/networkd/index.js";
import { askHost, inParallel } from "#hosts/probe/index.js";
import {
  grouped,
  type Host,
  type HostId,
  isDefaultRoute,
  ownerOfRoute,
  ownerOfRule,
  roleOfLink,
  type Snapshot,
  treeOf,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import { findRenamedNics, readFormat } from "#simulate/boot/index.js";
import { findUnstated, type UnstatedSetting } from "#simulate/live/index.js";
import { listUntestedAtBoot } from "../../program/trial-boots.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { changedHosts, failed, fine, warning } from "./finding.js";
import { bootFiles, NETWORK_FILES, readHostFiles, UNREADABLE, withOwnFiles } from "./host-files.js";
import { findLosingNames } from "./nic-names.js";
import { readRuntimeState } from "./runtime-state.js";

/** Some host boots with each file that only a boot reads. None that does needs a person to come back, or takes more with it than itself. */
export const reboots: PreflightRule = {
  name: "reboots",
  // A rollback reboots nothing.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const { boots = [] } = context.program;
    const ofFiles = [...findUntestedFiles(context), ...(await findLosingNames(context))];
    if (boots.length === 0) return ofFiles;
    const sources = await readLoginSources(context);
    const found = await inParallel(boots, 32, async (boot) => {
      const { host } = boot;
      const risks = [
        ...(await askForRisks(context, host)),
        ...(await compareWithFiles(context, host)),
        ...findDependants(context, host, sources),
        ...findLostQuorums(context, boot),
      ];
      return risks.map(({ name, why, hint }) => ({
        ...failed(why, hint, name && `reboot-${host}-${name}`),
        host,
      }));
    });
    const findings = [...ofFiles, ...found.flat(), ...noteThisMachine(context)];
    return findings.length === 0 ? [fine("The hosts can be rebooted unattended.")] : findings;
  },
};

/** Without a reboot, `rename` writes such a file only to keep a NIC's present name. */
const KEEPS_NAME = /^\/etc\/systemd\/network\/\d\d-pointsman-[^/]+\.link$/;

/** No gate sees what such a file does, so every host would get it, and fail long after its timer has ended. */
function findUntestedFiles({ program: { phases, boots = [] } }: CheckContext): readonly PreflightFinding[] {
  const all = grouped(listUntestedAtBoot(phases), ({ path }) => path);
  const isBooted = (host: HostId): boolean => boots.some((boot) => boot.host === host);
  return all.flatMap((same) => {
    const [{ path }] = same;
    if (KEEPS_NAME.test(path) || same.some(({ host }) => isBooted(host))) return [];
    return {
      outcome: "failed",
      detail: `Only a boot reads \`${path}\`, and this run reboots none of its hosts (${fewQuoted(same.map(({ host }) => host))}).`,
      hint: boots.length === 0 ? "To test it under a timer, pass `--reboot first`." : "",
      waiver: `boot-file:${path.replaceAll(/[^\w.:/-]+/g, "-")}`,
    };
  });
}

/** A reason not to reboot a host. Without a name, it cannot be accepted. */
interface Risk {
  readonly name: string | null;
  readonly why: string;
  readonly hint: string;
}

const SCRIPT = packagePath("host/read/boot-risks.sh");
const QUESTION_MS = 20_000;

/** By the first word of a line of that script. */
const RISKS: Readonly<Record<string, (value: string) => Risk>> = {
  "no-systemd": () => ({
    name: null,
    why: "The timer of a trial boot needs systemd.",
    hint: "Omit `--reboot`.",
  }),
  passphrase: (volume) => ({
    name: "passphrase",
    why: `Its boot may wait for the passphrase of \`${volume}\`, and no timer runs until then.`,
    hint: "Accept that only if it unlocks itself, or you are at its console.",
  }),
  guests: (count) => ({
    name: "guests",
    why: `A reboot would stop its running guests (${count}).`,
    hint: "Migrate or stop them first.",
  }),
  kernel: (version) => ({
    name: "kernel",
    why: `It may boot the kernel ${version}, which is not the running one. The timer cannot undo that.`,
    hint: "Reboot it into that kernel first, while you have its console.",
  }),
};

async function askForRisks({ sessionOf }: CheckContext, host: HostId): Promise<readonly Risk[]> {
  const script = readFileSync(SCRIPT, "utf8");
  const answer = await askHost(sessionOf, host, { script, words: [], timeoutMs: QUESTION_MS });
  if (!answer.ok)
    return [{ name: "unanswered", why: `It cannot be checked for a reboot: ${answer.error.why}`, hint: "" }];
  return answer.value.stdout.split("\n").flatMap((line) => {
    const [kind = "", value = ""] = line.split(" ");
    return RISKS[kind]?.(value) ?? [];
  });
}

const BOOT_FILES = [...NETWORK_FILES, ...NAMING_FILES];

/** The timer falls back to the files that the host has now, so they must give it what it has now. */
async function compareWithFiles(context: CheckContext, id: HostId): Promise<readonly Risk[]> {
  const { sessionOf, fleet, reloads } = context;
  const read = await readHostFiles(sessionOf, id, BOOT_FILES);
  const tree = treeOf(read.ok && ![...read.value.values()].includes(UNREADABLE) ? read.value : new Map());
  const host = withOwnFiles(tree, id, fleet);
  const [live, planned] = [reloads?.live.hosts.get(id), reloads?.start.hosts.get(id)];
  const now = live &&
    planned && { ...planned, addresses: live.addresses, routes: live.routes, rules: live.rules };
  const booted = reloads && bootFiles(tree, id, fleet, reloads.live)?.booted;
  const runtime = await readRuntimeState(context, id, booted);
  const lost = new Map(runtime.ok ? runtime.value : []);
  const risks: Risk[] = runtime.ok
    ? []
    : [{ name: "runtime", why: `It is not known what it has only at run time: ${runtime.error}.`, hint: "" }];
  if (host === null || now === undefined || booted === undefined) {
    const why = "Its network files cannot be read, so it is not known whether it can boot from them.";
    risks.push({ name: "files", why, hint: "Log in as root, and pass the fleet file with `--fleet`." });
  } else {
    lost.set("files", [
      ...findRenamedNics(host, { tree, etc: "etc" }, readFormat).flatMap(({ nic, used, source }) =>
        used === "old" ? `the name \`${nic}\` (see \`/${source.file}\`)` : [],
      ),
      ...findUnstated(now, booted).flatMap((each) => describeOwn(each) ?? []),
      ...(lost.get("files") ?? []),
    ]);
  }
  const hint = "Put that in its files, or remove it. Accept it only if something else sets it up at boot.";
  for (const [name, facts] of lost) {
    const why = `Any reboot would take ${few(facts)} from it, even with the files that it has now.`;
    if (facts.length > 0) risks.push({ name, why, hint });
  }
  return risks;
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

/** For each host, the address from which Pointsman's login arrives. */
async function readLoginSources({ program, sessionOf }: CheckContext): Promise<ReadonlyMap<HostId, string>> {
  const question = { script: 'echo "$SSH_CONNECTION"', words: [], timeoutMs: QUESTION_MS };
  const sources = await inParallel(program.hosts, 32, async (host) => {
    const answer = await askHost(sessionOf, host, question);
    return [host, answer.ok ? (answer.value.stdout.split(" ")[0] ?? "") : ""] as const;
  });
  return new Map(sources);
}

/** The hosts whose jump host or gateway this one is. */
function findDependants(
  { reloads }: CheckContext,
  id: HostId,
  sources: ReadonlyMap<HostId, string>,
): readonly Risk[] {
  const hosts: Snapshot["hosts"] = reloads?.end.hosts ?? new Map();
  const own = new Set(
    hosts.get(id)?.addresses.flatMap(({ ip, scope }) => (scope === "global" ? formatIp(ip) : [])),
  );
  const isBehind = ({ id: other, routes }: Host): boolean =>
    own.has(sources.get(other) ?? "") ||
    routes.some(
      (route) => isDefaultRoute(route) && route.gateway !== null && own.has(formatIp(route.gateway)),
    );
  const behind = [...hosts.values()].filter((host) => host.id !== id && isBehind(host));
  if (behind.length === 0) return [];
  const why = `It is the way in to ${few(behind.map((host) => `\`${host.id}\``))}, as their gateway or jump host.`;
  return [{ name: "way-in", why, hint: "They are cut off for as long as it is down." }];
}

function findLostQuorums({ program }: CheckContext, { host, turn }: TrialBoot): readonly Risk[] {
  const isServer = turn?.servers.some((server) => server.host === host) === true;
  const { members = [], servers = [] } = turn ?? {};
  const isNeeded = members.includes(host) ? members.length < 3 : servers.length < 2;
  const names = [
    ...(isServer && isNeeded ? ["Kubernetes"] : []),
    ...(program.quorums ?? [])
      .filter(({ hosts, votes, down }) => hosts.includes(host) && (votes < 3 || down.length > 0))
      .map(({ kind }) => kind),
  ];
  if (names.length === 0) return [];
  return [
    {
      name: "quorum",
      why: `${few(names)} may have no quorum while it is down.`,
      hint: "Add members first, or accept the outage.",
    },
  ];
}

function noteThisMachine(context: CheckContext): readonly PreflightFinding[] {
  const own = changedHosts(context).find((host) => host === context.thisMachine);
  return own === undefined ? [] : [warning(`\`${own}\` runs Pointsman, so it is not rebooted.`, "")];
}
