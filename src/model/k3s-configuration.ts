import type { Ip, Prefix } from "#model/ip/index.js";
import type { FlannelBackend } from "./flannel-objects.js";
import type { LinkName } from "./identifiers.js";
import type { Source } from "./issue.js";
import type { K3sOpaque, K3sStart, K3sUnread } from "./k3s-start.js";

/** What the files say of k3s; a key that is not set is null and the k3s default applies. */
export interface K3sConfiguration {
  readonly role: "server" | "agent" | null;
  readonly nodeIp: Ip | null;
  readonly flannelBackend: FlannelBackend | null;
  readonly flannelLink: LinkName | null;
  readonly podCidr: Prefix | null;
  readonly serviceCidr: Prefix | null;
  readonly server: string | null;
  /** Where `server` is set; missing if it is not. */
  readonly serverSource?: Source;
  readonly tlsSans: readonly string[];
  readonly isClusterInit: boolean;
  /** Network settings that the model has no field for, as written (`node-external-ip`, `advertise-address`, `cluster-dns`, ...); missing where there are none. */
  readonly otherSettings?: readonly K3sSetting[];
  /** `node-ip`, `cluster-cidr` and `service-cidr` as written, where they have an IPv6 half; missing where none has. */
  readonly dualStack?: readonly K3sSetting[];
  /** Missing where there are none. */
  readonly opaque?: readonly K3sOpaque[];
  /** Missing where the files give everything. */
  readonly unread?: readonly K3sUnread[];
  /** Missing where only configuration files were read. */
  readonly start?: K3sStart;
  /** The `tls-san` of a drop-in that k3s reads after that of a run, and that replaces its names; missing where there is none. */
  readonly lateSans?: Source;
  /** A `tls-san` whose value the files do not give. Only a reader of one entry is sure to give it. */
  readonly unknownSan?: Source;
  /** The source of each flag's value, by flag name; a flag with an unknown value is missing. */
  readonly flagSources?: Readonly<Record<string, Source>>;
  readonly source: Source;
}

/** The source of a flag's value, or else the start of the k3s settings. */
export function sourceOfFlag(k3s: K3sConfiguration, flag: string): Source {
  return k3s.flagSources?.[flag] ?? k3s.source;
}

/** One k3s setting by the name of its flag. */
export interface K3sSetting {
  readonly key: string;
  readonly value: string;
  readonly source: Source;
}

/** The settings of two entries of a host. The first decides a single value, and lists are joined. */
export function mergeK3s(
  first: K3sConfiguration | null,
  next: K3sConfiguration | null,
): K3sConfiguration | null {
  if (first === null || next === null) return first ?? next;
  return {
    role: first.role ?? next.role,
    nodeIp: first.nodeIp ?? next.nodeIp,
    flannelBackend: first.flannelBackend ?? next.flannelBackend,
    flannelLink: first.flannelLink ?? next.flannelLink,
    podCidr: first.podCidr ?? next.podCidr,
    serviceCidr: first.serviceCidr ?? next.serviceCidr,
    ...serverOf(first.server === null ? next : first),
    tlsSans: [...first.tlsSans, ...next.tlsSans],
    isClusterInit: first.isClusterInit || next.isClusterInit,
    ...joinLists(first, next),
    ...joinStarts(first, next),
    flagSources: { ...next.flagSources, ...first.flagSources },
    source: first.source,
  };
}

function serverOf({
  server,
  serverSource,
}: K3sConfiguration): Pick<K3sConfiguration, "server" | "serverSource"> {
  return { server, ...(serverSource === undefined ? {} : { serverSource }) };
}

const K3S_LISTS = ["otherSettings", "dualStack", "opaque", "unread"] as const;

type K3sLists = Pick<K3sConfiguration, (typeof K3S_LISTS)[number]>;

/** Those of the optional lists that have entries. */
export function k3sLists(lists: K3sLists): K3sLists {
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
}

function joinLists(first: K3sLists, next: K3sLists): K3sLists {
  return k3sLists(
    Object.fromEntries(K3S_LISTS.map((key) => [key, [...(first[key] ?? []), ...(next[key] ?? [])]])),
  );
}

function joinStarts(
  first: K3sConfiguration,
  next: K3sConfiguration,
): Pick<K3sConfiguration, "start" | "lateSans"> {
  const start = [first, next].find((each) => each.start?.configFile)?.start ?? first.start ?? next.start;
  const lateSans = first.lateSans ?? next.lateSans;
  return { ...(start && { start }), ...(lateSans && { lateSans }) };
}

/** The values that the files give a kept flag or one with an IPv6 half, each item of a list by itself. */
export function valuesOfFlag(
  { otherSettings = [], dualStack = [] }: K3sConfiguration,
  flag: string,
): readonly string[] {
  return [...otherSettings, ...dualStack]
    .filter(({ key }) => key === flag)
    .flatMap(({ value }) => value.split(",").map((part) => part.trim()));
}
