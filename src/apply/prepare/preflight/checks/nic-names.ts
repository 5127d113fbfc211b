import { readFileSync } from "node:fs";
import { filesOf } from "#apply/engine/index.js";
import { packagePath } from "#disk/index.js";
import {
  findComputingRule,
  findNamingFile,
  isNamingFile,
  type NamingFile,
  type RunningNic,
} from "#formats/networkd/index.js";
import { askHost, inParallel, TOOL_PATH } from "#hosts/probe/index.js";
import { type HostFacts, type HostId, linkName, overlayTree, treeOf } from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { wordOfLink } from "#simulate/boot/index.js";
import type { CheckContext, PreflightFinding } from "./check.js";
import { failed, nameOf, unanswered } from "./finding.js";
import { findNewTexts, parseHostFiles, UNREADABLE } from "./host-files.js";

const SCRIPT = packagePath("host/read/nic-names.sh");
const QUESTION_MS = 20_000;

/** netplan writes these anew at each boot, from files in which the plan replaces the old names. */
const OF_NETPLAN = /^run\/.*\/\d+-netplan-[^/]+$/;

/** A value of `name_assign_type`; include/uapi/linux/netdevice.h. */
const NET_NAME_RENAMED = "4";

/** Texts by their paths, without the leading slash. */
type Files = ReadonlyMap<string, string>;

interface NamingRun extends Pick<CheckContext, "program" | "fleet" | "sessionOf"> {
  readonly guardedSteps?: readonly Pick<GuardedStep, "host" | "renames">[];
}

/**
 * A checkout has only /etc, but udev also reads the files of installers and packages, and applies one of them all to a NIC. So each host
 * that gets such a file is asked: a new name must win there, and no setting may get lost by that.
 */
export async function findLosingNames(context: NamingRun): Promise<readonly PreflightFinding[]> {
  const steps = context.program.phases.flatMap((phase) => phase.steps);
  const naming = steps.filter((step) => filesOf(step).some(({ path }) => isNamingFile(path)));
  const found = await inParallel([...new Set(naming.map(({ host }) => host))], 32, async (host) =>
    (await inspectHost(context, host)).map((finding) => ({ ...finding, host })),
  );
  return found.flat();
}

async function inspectHost(context: NamingRun, id: HostId): Promise<readonly PreflightFinding[]> {
  const script = `${TOOL_PATH}\n${readFileSync(SCRIPT, "utf8")}`;
  const answer = await askHost(context.sessionOf, id, { script, words: ["/"], timeoutMs: QUESTION_MS });
  const unknown = (why: string): readonly PreflightFinding[] => [
    unanswered("reboots", id, `It is not known which files name its NICs: ${why}`),
  ];
  if (!answer.ok) return unknown(answer.error.why);
  const now = parseHostFiles(answer.value.stdout);
  const unread = [...now].find(([, text]) => text === UNREADABLE);
  if (unread !== undefined) return unknown(`\`/${unread[0]}\` cannot be read.`);
  const ports = parseNics(answer.value.stdout);
  const stated = context.fleet?.hosts.find((host) => host.id === id)?.configuration[0]?.host;
  const host: HostFacts = { id, os: "debian", versions: {}, ...stated, ports };
  const renames = (context.guardedSteps ?? []).flatMap((step) => (step.host === id && step.renames) || []);
  const written = findNewTexts(context.program, id);
  const then = overlayTree(treeOf(followInNetplan(now, renames)), written);
  // A plan lists only the names that other files use.
  const findNewName = (nic: RunningNic): string | undefined => {
    const alone = overlayTree(treeOf(new Map()), written);
    const name = findNamingFile(alone, host, { ...nic, applied: null })?.name ?? nic.name;
    return renames.find(({ from }) => from === nic.name)?.to ?? (name === nic.name ? undefined : name);
  };
  return ports.flatMap((nic) => {
    const name = findNewName(nic);
    const before = findNamingFile(treeOf(now), host, nic);
    // What udev has applied says nothing about a file that is generated anew.
    const applied = nic.applied ?? "";
    const isOutdated = OF_NETPLAN.test(applied) && then.read(applied) !== (now.get(applied) ?? null);
    const after = findNamingFile(then, host, isOutdated ? { ...nic, applied: null } : nic, name);
    if (name !== undefined && after?.name !== name) return refuseName(nic, name, after);
    const rule = findComputingRule(treeOf(now), host, nic);
    // A later rule may give the new name, and an edited one may leave the NIC alone.
    const isRuled = rule !== null && after?.settings !== null && then.read(rule) === now.get(rule);
    if (name !== undefined && isRuled) return objectToRule(id, nic, rule);
    const isDisplaced =
      before !== null && then.read(before.path) !== null && after !== null && !now.has(after.path);
    return isDisplaced ? findLostSettings(id, nic, before, after) : [];
  });
}

function parseNics(output: string): readonly RunningNic[] {
  const [list = ""] = output.split("\u0001");
  return [...list.matchAll(/^(\S+) (\S+) (\S+) (\S+) (\S+) (\S.*)$/gm)].map(
    ([, name = "", mac = "", driver = "", assigned, policies = "", file = ""]) => ({
      name: linkName(name),
      mac: parseMac(mac),
      driver: driver === "-" ? null : driver,
      applied: file === "-" ? null : file.slice(1),
      isRenamed: assigned === NET_NAME_RENAMED,
      policyNames: new Map(
        [...policies.matchAll(/([A-Z]+)=([^,-][^,]*)/g)].map(([, key = "", value = ""]) => [
          key.toLowerCase(),
          value,
        ]),
      ),
    }),
  );
}

function followInNetplan(files: Files, renames: readonly { from: string; to: string }[]): Files {
  const follow = (text: string): string =>
    renames.reduce((each, { from, to }) => each.replace(wordOfLink(from), to), text);
  return new Map([...files].map(([path, text]) => [path, OF_NETPLAN.test(path) ? follow(text) : text]));
}

function refuseName({ name, mac }: RunningNic, next: string, winner: NamingFile | null): PreflightFinding {
  const why = `\`${name}\` would not get the name \`${next}\``;
  if (winner === null)
    return failed(
      `${why}: no file matches it. Its permanent MAC address is ${mac ?? "not known"}.`,
      "Correct the address in the fleet file or in the NIC's own file. Then plan again.",
      null,
    );
  return failed(`${why}: udev applies \`/${winner.path}\` to it.`, adviseCopy(winner), null);
}

function objectToRule(host: HostId, { name, mac }: RunningNic, rule: string): PreflightFinding {
  const own = `SUBSYSTEM=="net", ACTION=="add", ATTR{address}=="${mac ?? "MAC"}", NAME="${name}"`;
  return failed(
    `\`${name}\` would keep its name, because the udev rule in \`/${rule}\` computes it, and wins over a \`.link\` file.`,
    `Put \`${own}\` in \`/etc/udev/rules.d/99-${name}.rules\` on the host and in your checkout, and plan again.`,
    nameOf("nic-rule", host, name),
  );
}

function findLostSettings(
  host: HostId,
  nic: RunningNic,
  before: NamingFile,
  after: NamingFile,
): readonly PreflightFinding[] {
  if (copyOf(before) === copyOf(after) || after.settings === null) return [];
  // netplan also has networkd set the MTU.
  const kept = [...after.settings, ...(OF_NETPLAN.test(before.path) ? ["MTUBytes"] : [])];
  const lost = [
    ...(before.name === nic.name && after.name === null ? ["Name"] : []),
    ...(before.settings ?? []).filter((key) => !kept.includes(key)),
  ];
  if (lost.length === 0) return [];
  const keys = fewQuoted(lost.map((key) => `${key}=`));
  const why = `udev would apply \`/${after.path}\` to \`${nic.name}\` in place of \`/${before.path}\`, so a boot loses ${keys}.`;
  return [failed(why, adviseCopy(before), nameOf("nic-settings", host, nic.name))];
}

function adviseCopy(file: NamingFile): string {
  if (OF_NETPLAN.test(file.path)) return "Give the NIC its name and settings in netplan, with `set-name`.";
  return `Make the edit in that file: keep it as \`${copyOf(file)}\` on the host and in your checkout, and plan again.`;
}

/** A file of the same name in /etc replaces it. */
function copyOf({ path }: NamingFile): string {
  return path.replace(/^.*?\/(?=(?:systemd|udev)\/)/, "/etc/");
}
