import { z } from "zod";
import {
  fixedIpv6,
  groupBy,
  type Host,
  isCniLink,
  type LinkName,
  linkName,
  MAIN_TABLE,
  type Route,
  type Snapshot,
} from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";

const link: z.ZodType<LinkName> = z.codec(z.string().min(1), z.custom<LinkName>(), {
  decode: linkName,
  encode: String,
});
const count = z.number().int().min(0);

const setting = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("address"), link, address: z.ipv6(), length: count.max(128) }),
  z.strictObject({
    kind: z.literal("route"),
    link,
    destination: z.union([z.literal("default"), z.cidrv6()]),
    gateway: z.ipv6().nullable(),
    metric: count,
    table: count.nullable(),
    isOnlink: z.boolean(),
    protocol: z.enum(["boot", "kernel", "static"]),
  }),
  z.strictObject({
    kind: z.literal("sysctl"),
    link,
    key: z.enum(["accept_ra", "autoconf", "disable_ipv6", "forwarding"]),
    value: count,
  }),
]);

/** A host's static IPv6 before and after the change, with its forward and rollback commands. */
export const hostIpv6Schema = z.strictObject({
  host: z.string().min(1),
  /** It only repeats `network` and `phases`. In older plans, nothing else has these settings and commands. */
  isSummary: z.literal(true).exactOptional(),
  before: z.array(setting),
  after: z.array(setting),
  commands: z.array(z.string()),
  revert: z.array(z.string()),
  /** Only in older plans: the commands that end each phase (1-based), unless those above end the host's last step. */
  steps: z
    .array(
      z.strictObject({ phase: count.min(1), commands: z.array(z.string()), revert: z.array(z.string()) }),
    )
    .exactOptional(),
});

/** The IPv6 of one host in a plan file. */
export type HostIpv6 = z.infer<typeof hostIpv6Schema>;

/** One of its addresses, routes or sysctls. */
export type StoredSetting = z.infer<typeof setting>;

/** A stored step, as far as the summary repeats it. */
export interface StepLines {
  readonly host: string;
  readonly operations: readonly { readonly command: string }[];
  readonly revert: readonly string[];
}

/** The key `ipv6` of a plan file, for programs that read it. It is missing if no host has static IPv6. */
export function summarizeIpv6(
  { before, after }: Readonly<Record<"before" | "after", Snapshot>>,
  phases: readonly { readonly steps: readonly StepLines[] }[],
): { readonly ipv6?: readonly HostIpv6[] } {
  const steps = groupBy(
    phases.flatMap((phase) => phase.steps),
    ({ host }) => host,
  );
  const ipv6 = [...after.hosts].flatMap(([host, target]) => {
    const ends = { before: listSettings(before.hosts.get(host)), after: listSettings(target) };
    if (ends.before.length + ends.after.length === 0) return [];
    const own = steps.get(host) ?? [];
    const commands = own
      .flatMap(({ operations }) => operations.map(({ command }) => command))
      .filter(isOfIpv6);
    const revert = own
      .toReversed()
      .flatMap((step) => step.revert)
      .filter(isOfIpv6);
    return { host, isSummary: true as const, ...ends, commands, revert };
  });
  return ipv6.length === 0 ? {} : { ipv6 };
}

/** Whether a plan of any version has IPv6 commands for a host with static IPv6. */
export function changesIpv6({ ipv6 = [] }: { readonly ipv6?: readonly HostIpv6[] }): boolean {
  return ipv6.some(({ commands }) => commands.length > 0);
}

function listSettings(host: Host | undefined): StoredSetting[] {
  const addresses = fixedIpv6(host).map(
    ({ link, ip, length }): StoredSetting => ({ kind: "address", link, address: formatIp(ip), length }),
  );
  return [...addresses, ...(host?.ipv6?.routes.flatMap(storeRoute) ?? [])].filter(
    ({ link }) => !isCniLink(link),
  );
}

function storeRoute({
  link,
  destination,
  gateway,
  metric,
  table,
  isOnlink,
  protocol,
}: Route): readonly StoredSetting[] {
  const isStatic = protocol === "boot" || protocol === "static" || protocol === "kernel";
  if (!isStatic || link === null || (protocol === "kernel" && gateway === null)) return [];
  const path = {
    destination: destination.length === 0 ? "default" : formatPrefix(destination),
    gateway: gateway && formatIp(gateway),
  };
  return [
    { kind: "route", link, ...path, metric, table: table === MAIN_TABLE ? null : table, isOnlink, protocol },
  ];
}

function isOfIpv6(command: string): boolean {
  return /^(?:ip -6 |sysctl -w '?net\.ipv6\.)/.test(command);
}
