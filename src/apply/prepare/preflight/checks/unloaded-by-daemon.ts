import { filesOf, HostClient, type HostStep, textOf } from "#apply/engine/index.js";
import { err, type HostId, ok, type Result, type Source } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { UnloadedSetting } from "#simulate/live/index.js";
import type { CheckContext } from "./check.js";

/** A host's config files by path, without the first slash. */
export interface HostTexts {
  readonly now: ReadonlyMap<string, string>;
  /** What the run writes; null if it removes the file. */
  readonly written: ReadonlyMap<string, string | null>;
}

/** A line of the answer to the host program's `unloaded`. `-` stands for none. */
interface DaemonLine {
  readonly tool: string;
  readonly path: string;
  readonly link: string;
  readonly name: string;
  readonly value: string;
}

/** What a reload would change. */
export interface HeldSetting extends UnloadedSetting {
  /** NetworkManager has it on this device, and not in the device's profile. So the run would lose it, rather than load it. */
  readonly device?: string;
}

/** A second networkd may have to start and settle. */
const TRIAL_MS = 20_000;

const REARRANGING = /^bridge vlan |^ip link (add|del|set .* (nomaster|master|type|address))/;

/** Asks a host what its network daemon has not loaded, whether or not it is modelled. The error says why there is no answer. */
export async function askDaemon(
  { program, reach, hostProgram, firstStatusOf, isRollback, guardedSteps = [], reloads }: CheckContext,
  host: HostId,
  texts: HostTexts,
): Promise<Result<readonly HeldSetting[], string>> {
  if (hostProgram === undefined) return ok([]);
  // This installs the host program.
  const status = await firstStatusOf(host);
  if (!status.ok) return status;
  const requestTimeoutMs = program.policy.requestTimeoutMs + TRIAL_MS;
  const client = new HostClient({ host, reach, hostProgram, requestTimeoutMs });
  const reply = await client.look(["unloaded"]);
  await client.renew();
  if (reply.kind !== "done") return err(reply.why);
  const lines = parseLines(reply.value);
  const steps = program.phases.flatMap((phase) => phase.steps.filter((step) => step.host === host));
  const ofFiles = lines.filter((line) => line.tool !== "device" && (isRollback || isReloaded(line, texts)));
  const guarded = guardedSteps.filter((step) => step.host === host).flatMap(({ files }) => files);
  // Putting a setting back turns IPv6 off and on.
  const addresses = reloads?.live.hosts.get(host)?.ipv6?.addresses ?? [];
  const isLost = ({ path, link }: DaemonLine): boolean =>
    steps.some(releasesDevices) ||
    guarded.some(({ at }) => isSourceOf(path, at)) ||
    addresses.some((address) => address.link === link && address.scope === "global");
  const ofDevices = lines.filter((line) => line.tool === "device" && isLost(line));
  return ok([
    ...ofFiles.flatMap((line) => toSetting(line, host, texts)),
    ...ofDevices.map((line) => toDeviceSetting(line, host)),
  ]);
}

function parseLines(answer: string): readonly DaemonLine[] {
  return answer.split("\n").flatMap((line) => {
    const [word, tool = "", path = "", link = "", name = "", value = ""] = line.split("\t");
    return word === "unloaded" ? { tool, path, link, name, value } : [];
  });
}

/** NetworkManager reapplies only the profiles that the run writes, directly or through netplan. */
function isReloaded({ tool, path }: DaemonLine, { written }: HostTexts): boolean {
  return tool !== "networkmanager" || !path.startsWith("/etc/") || written.has(path.slice(1));
}

/**
 * The host puts a device's own settings back after a proved step has reapplied its profile. It cannot if NetworkManager lets go of all
 * devices, as for new links or profiles (`changes_profiles` in host/6-profiles.sh).
 */
function releasesDevices(step: HostStep): boolean {
  const profiles = filesOf(step).filter(({ path }) => path.includes("/system-connections/"));
  return (
    profiles.some((file) => file.before === null || textOf(file) === null) ||
    step.forward.some((words) => REARRANGING.test(words.join(" ")))
  );
}

/** Whether a change of the file activates the profile again. */
function isSourceOf(profile: string, file: string): boolean {
  return file === profile || (file.includes("/netplan/") && profile.includes("/netplan-"));
}

function toDeviceSetting(line: DaemonLine, host: HostId): HeldSetting {
  const { link, name, value } = line;
  const setting = describeValue(line);
  const subject = [name, link, value].filter((word) => word !== "-");
  return { host, setting, subject, source: null, operations: [], device: link };
}

/** A setting that the run removes from its file does not count. An address may stand on several lines, as for a gateway that serves DNS. */
function toSetting(line: DaemonLine, host: HostId, { now, written }: HostTexts): readonly UnloadedSetting[] {
  const { link, name, value, path } = line;
  const words = value.match(/[\w:-]*[.:][\w.:-]+/g) ?? [];
  const sources = findLines(words, now);
  const later = new Map(
    sources.map(({ file }) => [file, (written.has(file) ? written : now).get(file) ?? ""]),
  );
  if (sources.length > 0 && findLines(words, later).length === 0) return [];
  const setting = `${describeValue(line)}${link === "-" || link === "all" ? "" : ` for \`${link}\``}`;
  const [source = null] = sources.length === 1 ? sources : [];
  const subject = [name, link, value].filter((word) => word !== "-");
  return [
    { host, setting: setting + (source ? "" : namePlaces(sources, path)), subject, source, operations: [] },
  ];
}

function describeValue({ name, value }: DaemonLine): string {
  if (name === "refused") return "something that the kernel refuses";
  return value === "-" ? `no \`${name}\`` : `\`${name} ${value}\``;
}

function namePlaces(sources: readonly Source[], path: string): string {
  if (sources.length > 0)
    return ` (one of ${fewQuoted(sources.map(({ file, line }) => `/${file}:${line}`))})`;
  return path === "-" ? "" : ` (in \`${path}\` or its drop-ins)`;
}

/** A daemon does not say which line has a value. An address or a domain is distinct enough to search for. */
function findLines(words: readonly string[], texts: ReadonlyMap<string, string>): readonly Source[] {
  const linesWith = (word: string): readonly Source[] =>
    [...texts].flatMap(([file, text]) =>
      text
        .toLowerCase()
        .split("\n")
        .flatMap((row, index) =>
          !/^\s*[#;]/.test(row) && row.split(/[^\w.:-]+/).includes(word.toLowerCase())
            ? { file, line: index + 1, column: 1 }
            : [],
        ),
    );
  return words.map(linesWith).findLast((found) => found.length > 0) ?? [];
}
