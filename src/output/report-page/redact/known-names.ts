import { hostId } from "#model/index.js";
import { parseIPv4, parseIPv6 } from "#model/ip/index.js";
import { splitValues } from "#output/results/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { findHosts } from "../flows/hosts.js";
import type { StoredCause } from "../subjects/parse-diagnosis.js";
import type { Subjects } from "../subjects/subjects.js";

const KINDS = ["host", "fleet", "cluster", "segment", "zone", "user", "domain", "path", "name"] as const;

/** What a name refers to. Its placeholder shows this kind. */
export type NameKind = (typeof KINDS)[number];

/** Names that appear only in free text: in log lines, in notes, and in the events and diagnoses of older releases. */
const TOLD = {
  host: /(?<=^\w{3} +\d+ [\d:]{8} |^\d{4}-\d\d-\d\dT\S+ )[\w.-]+(?= \S+: )|(?<=\b(?:node|nodeName|hostname)(?:=| |": ?)\\?")[\w.-]+/gi,
  fleet: /(?<=\b(?:fleet|hosts? of) `)[^`]+/gi,
  cluster: /(?<=\bcluster `)[^`]+/gi,
} as const;

/** All names from the subjects' fields and the page's texts, each with its kind, hosts first. */
export function listNames(
  subjects: Subjects,
  texts: readonly string[],
  more: readonly string[],
): readonly (readonly [NameKind, string])[] {
  const { network, plan, run, diagnosis, watch, sources } = subjects;
  const [fleet, file, causes] = [network?.fleet, plan?.plan, diagnosis?.causes ?? []];
  const evidence = causes.flatMap((cause) => cause.evidence);
  const logins = [
    ...[...(fleet?.hosts ?? []), ...(file?.hosts ?? [])].flatMap(({ ssh }) => ssh ?? []),
    ...(run?.entries ?? []).flatMap((entry) => ("by" in entry ? [entry.by] : [])),
  ].map((login) => /^(?:ssh:\/\/)?(?:([^@]*)@)?([^:]*)/.exec(login) ?? []);
  const told = (kind: keyof typeof TOLD): readonly string[] =>
    texts.flatMap((text) => text.match(TOLD[kind]) ?? []);
  const states = [network?.snapshot, plan?.before, plan?.after];
  const names: Readonly<Record<NameKind, readonly (string | undefined)[]>> = {
    host: [
      ...findHosts(subjects).names.filter((host) => !isWiringHost(hostId(host))),
      ...causes.flatMap(listCauseHosts),
      ...listOtherHosts(file),
      ...told("host"),
      ...logins.map(([, , machine]) => (parseIPv4(machine ?? "") === null ? machine?.split(".")[0] : "")),
    ],
    fleet: [
      fleet?.name,
      file?.fleet,
      run?.program.fleet,
      ...(watch ?? []).map((event) => event.fleet),
      ...told("fleet"),
    ],
    cluster: [
      ...[...(fleet?.clusters ?? []), ...(file?.clusters ?? [])].map(({ name }) => name),
      ...causes.map(({ cluster }) => cluster),
      ...(run?.program.tightClusters ?? []),
      ...told("cluster"),
    ],
    name: more,
    segment: states.flatMap((state) => state?.segments.map(({ id }) => id) ?? []),
    zone: (fleet?.zones ?? []).map(({ name }) => name),
    user: logins.map(([, user]) => user),
    domain: [
      ...logins.map(([, , machine = ""]) => /^[^.]+\.(.*[a-z])$/i.exec(machine)?.[1]),
      ...listApiNames(file),
    ],
    path: [
      ...sources.map(({ path }) => path),
      ...evidence.flatMap(({ file: path, line }) => (line > 0 ? [path] : [])),
      ...[file?.from, file?.to, network?.directory],
      ...(file?.files ?? []).map(({ path }) => path),
    ],
  };
  return KINDS.flatMap((kind) =>
    names[kind].flatMap((name) => (isName(name) ? [[kind, name] as const] : [])),
  );
}

function listCauseHosts({ hosts, decide, wayOut, evidence }: StoredCause): readonly string[] {
  return [...hosts, ...decide.hosts, ...[...(wayOut?.commands ?? []), ...evidence].map(({ host }) => host)];
}

/** A plan has no state of hosts that are added or removed. Their names are the quoted words of its caveats. */
function listOtherHosts(plan: PlanFile | undefined): readonly string[] {
  return (plan?.caveats ?? [])
    .flatMap(({ kind, message }) =>
      kind === "hosts" ? splitValues(message).filter((_, at) => at % 2 === 1) : [],
    )
    .filter((word) => !word.includes(" ") && !plan?.clusters.some(({ name }) => name === word));
}

/** The names in the API server's certificate, under any domain. */
function listApiNames(plan: PlanFile | undefined): readonly string[] {
  return (plan?.phases ?? [])
    .flatMap(({ steps }) => steps.flatMap(({ operations }) => operations))
    .flatMap(({ operation }) => (operation.kind === "owner-acts" ? (operation.settings ?? []) : []))
    .flatMap(({ from, to }) => [from, to])
    .flatMap((setting) => (setting.kind !== "endpoint" ? [] : setting.tlsSans));
}

/** A paste identifies a host by its address if its name is unknown. */
function isName(text: string | undefined): text is string {
  return (
    text !== undefined && /[\p{L}\p{N}]/u.test(text) && parseIPv4(text) === null && parseIPv6(text) === null
  );
}
