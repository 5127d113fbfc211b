import { readFileSync } from "node:fs";
import type { TrialBoot } from "#apply/engine/index.js";
import { packagePath } from "#disk/index.js";
import { askAsRoot, askHost, inParallel, type RootReading } from "#hosts/probe/index.js";
import {
  grouped,
  type Host,
  type HostId,
  isDefaultRoute,
  isFileOfRename,
  type Snapshot,
} from "#model/index.js";
import { type Ip, parseIp } from "#model/ip/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import { listUntestedAtBoot } from "../../program/trial-boots.js";
import { findBootLosses, type Login, type Risk } from "./boot-losses.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { changedHosts, failed, fine, warning } from "./finding.js";
import { findLosingNames } from "./nic-names.js";

/**
 * Some host boots with each file that only a boot reads. None that does needs a person to come back, or takes more with it than itself.
 *
 * @preflight `reboots`: A reboot tests each file that only a boot reads (`boot-file:PATH`), and is safe
 * (`reboot-HOST-REASON`). No `.link` file displaces a NIC's settings (`nic-settings:HOST:NIC`), and no udev rule
 * computes the name of a renamed NIC (`nic-rule:HOST:NIC`).
 */
export const reboots: PreflightRule = {
  name: "reboots",
  // A rollback reboots nothing.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const { boots = [] } = context.program;
    const ofFiles = [...findUntestedFiles(context), ...(await findLosingNames(context))];
    if (boots.length === 0) return ofFiles;
    const logins = await readLogins(context);
    const found = await inParallel(boots, 32, async (boot) => {
      const { host } = boot;
      const risks = [
        ...(await askForRisks(context, host)),
        ...(await findBootLosses(context, host, logins.get(host))),
        ...findDependants(context, host, logins),
        ...findLostQuorums(context, boot),
      ];
      return risks.map(({ name, why, hint, isNote }) => ({
        ...(isNote ? warning(why, hint) : failed(why, hint, name && `reboot-${host}-${name}`)),
        host,
      }));
    });
    const findings = [...ofFiles, ...found.flat(), ...noteThisMachine(context)];
    return findings.length === 0 ? [fine("The hosts can be rebooted unattended.")] : findings;
  },
};

/** No gate sees what such a file does, so every host would get it, and fail long after its timer has ended. */
function findUntestedFiles({ program: { phases, boots = [] } }: CheckContext): readonly PreflightFinding[] {
  const all = grouped(listUntestedAtBoot(phases), ({ path }) => path);
  const isBooted = (host: HostId): boolean => boots.some((boot) => boot.host === host);
  return all.flatMap((same) => {
    const [{ path }] = same;
    if (isFileOfRename(path) || same.some(({ host }) => isBooted(host))) return [];
    return {
      outcome: "failed",
      detail: `Only a boot reads \`${path}\`, and this run reboots none of its hosts (${fewQuoted(same.map(({ host }) => host))}).`,
      hint: boots.length === 0 ? "To test it under a timer, pass `--reboot first`." : "",
      waiver: `boot-file:${path.replaceAll(/[^\w.:/-]+/g, "-")}`,
    };
  });
}

const SCRIPT = packagePath("host/read/boot-risks.sh");
const QUESTION_MS = 20_000;

/** Only root may read /etc/crypttab on some systems. */
export const BOOT_RISKS_READING: RootReading = {
  name: "boot-risks",
  script: () => readFileSync(SCRIPT, "utf8"),
};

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
  const answer = await askAsRoot(sessionOf, host, BOOT_RISKS_READING, { timeoutMs: QUESTION_MS });
  if (!answer.ok)
    return [{ name: "unanswered", why: `It cannot be checked for a reboot: ${answer.error.why}`, hint: "" }];
  return answer.value.stdout.split("\n").flatMap((line) => {
    const [kind = "", value = ""] = line.split(" ");
    return RISKS[kind]?.(value) ?? [];
  });
}

/** The addresses of Pointsman's login, for each host that knows them. */
async function readLogins({ program, sessionOf }: CheckContext): Promise<ReadonlyMap<HostId, Login>> {
  const question = { script: 'echo "$SSH_CONNECTION"', words: [], timeoutMs: QUESTION_MS };
  const logins = await inParallel(program.hosts, 32, async (host) => {
    const answer = await askHost(sessionOf, host, question);
    const [from, , to] = answer.ok ? answer.value.stdout.split(" ").map((word) => parseIp(word)) : [];
    return from === undefined || from === null ? [] : [[host, { from, to: to ?? null }] as const];
  });
  return new Map(logins.flat());
}

/** The hosts whose jump host or gateway this one is. */
function findDependants(
  { reloads }: CheckContext,
  id: HostId,
  logins: ReadonlyMap<HostId, Login>,
): readonly Risk[] {
  const hosts: Snapshot["hosts"] = reloads?.end.hosts ?? new Map();
  const own = new Set<Ip | null | undefined>(
    hosts.get(id)?.addresses.flatMap(({ ip, scope }) => (scope === "global" ? [ip] : [])),
  );
  const isBehind = ({ id: other, routes }: Host): boolean =>
    own.has(logins.get(other)?.from) ||
    routes.some((route) => isDefaultRoute(route) && own.has(route.gateway));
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
