import { fixedAddresses, holdsIp, isWrittenFormat, networkOf, tryRead } from "#model/index.js";
import { contains, findIps, formatIp, type Ip } from "#model/ip/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { AccountedLines } from "./account-for-lines.js";
import type { ChangedLine } from "./changed-line.js";
import { findChangedReadings, listStatements } from "./changed-readings.js";
import { compareStatements } from "./compare-statements.js";

/** What a plan should say of the files of dnsmasq. Without `hasSteps`, that includes that it does not write them. */
export function findDnsmasqCaveats(
  ends: NetworkEnds,
  { dns }: AccountedLines,
  hasSteps: boolean,
): readonly Caveat[] {
  const strays = dns
    .filter(({ dialect }) => !isWrittenFormat(dialect))
    .flatMap((line) => findStrays(ends, line));
  const files = hasSteps ? [] : listEdited(ends).filter((path) => !dns.some(({ file }) => file === path));
  const caveats: readonly (Caveat | false)[] = [
    strays.length > 0 && {
      kind: "dns",
      message: `Clients are sent to an address that no known machine has: ${few(strays)}. Check it for a typo.`,
      notCovered: `whether any machine has ${few(strays)}`,
    },
    files.length > 0 && {
      kind: "dns",
      message: `Settings change in ${fewQuoted(files)}. \`pointsman apply\` does not write these files: deploy them yourself.`,
    },
  ];
  return caveats.filter((each) => each !== false);
}

function listEdited({ before, after }: NetworkEnds): readonly string[] {
  return findChangedReadings(before, after)
    .filter(({ dialect }) => dialect === "dnsmasq")
    .filter(
      (each) => compareStatements(listStatements(each, "before"), listStatements(each, "after")).length > 0,
    )
    .flatMap(({ paths }) => paths);
}

/** The addresses in the fleet's subnets that a line gets, and that nothing else knows. A new record is mostly for a new machine. */
function findStrays(
  { before, after }: NetworkEnds,
  { file, line, key, change }: ChangedLine,
): readonly string[] {
  if (change !== "changed" && (change !== "added" || key !== "dhcp-option")) return [];
  if (key === "dhcp-range") return [];
  const [old = "", next = ""] = [before, after].map(
    ({ tree }) => tryRead(() => tree?.readOriginal(file)) ?? "",
  );
  const hosts = [...after.snapshot.hosts.values()];
  const reserved = [...after.configurations.values()].flatMap(
    ({ dhcpReservations = [] }) => dhcpReservations,
  );
  const named = new Set([...findIps(old), ...reserved].map(({ ip }) => ip));
  const isStray = (ip: Ip): boolean =>
    !named.has(ip) &&
    !hosts.some((host) => holdsIp(host, ip)) &&
    hosts.flatMap((host) => fixedAddresses(host)).some((own) => contains(networkOf(own), ip));
  return findIps(next.split("\n")[line - 1] ?? "").flatMap(({ ip }) =>
    isStray(ip) ? `\`${formatIp(ip)}\` (${file}:${line})` : [],
  );
}
