import { z } from "zod";
import { ACTIVATION_TOOLS, ACTIVATION_VARIANTS } from "#model/index.js";
import { fileDigest } from "./changed-file-schema.js";
import type { FoundGap } from "./gaps.js";
import { vrrpSchema } from "./vrrp-schema.js";

const cidr = z.string().regex(/^(?:[\d.]+\/(?:[12]?\d|3[0-2])|[\da-f]*:[\da-f:.]+\/\d{1,3})$/);
const line = z.string().min(1);

const guardedFile = z.strictObject({
  /** The path on the host. */
  at: z.string().startsWith("/"),
  /** The new content: its path in the target's config directory, and its digest. `text` is one that lasts only during the run, masked. null removes the file. */
  source: z
    .strictObject({ path: z.string().min(1), sha256: fileDigest, text: z.string().exactOptional() })
    .nullable(),
  /** The digest that the file must have now, or null if it must not exist. Missing if the file was not read. */
  before: fileDigest.nullable().exactOptional(),
  /** Octal. Mode and owner default to the old file's. */
  mode: z
    .string()
    .regex(/^[0-7]{3,4}$/)
    .exactOptional(),
  /** Without `mode`: if the file is new, others must not be able to read it. */
  isPrivate: z.literal(true).exactOptional(),
  /** `user` or `user:group`. */
  owner: z.string().min(1).exactOptional(),
  /** The lines of a unified diff, with secrets masked. */
  diff: z.array(z.string()),
});

const activation = z.strictObject({
  tool: z.enum(ACTIVATION_TOOLS),
  variant: z.enum(ACTIVATION_VARIANTS).exactOptional(),
  deletesLinks: z.literal(true).exactOptional(),
  save: line.exactOptional(),
  activate: line,
  undo: line,
  confirm: line.exactOptional(),
});

/** While the old and the new addresses both exist: the DNS servers change, then their clients, and then what had to wait for those. */
export const NAME_PASSES = ["dns-servers", "dns-clients", "dns-rest"] as const;

/** Work that all its hosts finish before the next begins, in this order. Steps without a pass come right before `prepare`. */
export const GUARDED_PASSES = [
  "new-rules",
  ...NAME_PASSES,
  "prepare",
  "servers",
  "agents",
  "new-tunnel",
  "old-tunnel",
  "pools",
  "old-vip",
  "old-rules",
] as const;

const ip = z.union([z.ipv4(), z.ipv6()]);

const movedVip = z.strictObject({
  from: ip,
  to: ip,
  /** Brings the new one up, within a proved step. */
  start: activation,
  /** In a renumbering, that is the step that gives the host this address. */
  beside: ip.exactOptional(),
});

const changedValue = z.strictObject({
  kind: z.enum(["dhcp", "mtu", "dns-servers", "dns-upstream", "dns-search", "sysctl"]),
  /** The interface, or the key of a sysctl. */
  of: line.exactOptional(),
  /** null if the files do not set it. */
  before: z.string().nullable(),
  after: z.string().nullable(),
});

const clusterObject = z.strictObject({
  /** As kubectl takes it, such as `ipaddresspool.metallb.io`. */
  resource: line,
  /** Empty if the resource has none. */
  namespace: z.string(),
  name: line,
});

const guardedStep = z.strictObject({
  host: z.string().min(1),
  pass: z.enum(GUARDED_PASSES).exactOptional(),
  /** Only in `between`: the proved phase in which it runs, which has no steps of its own. */
  inPhase: z.number().int().positive().exactOptional(),
  /** The step gives up a virtual IP. The gates test its successor instead. */
  movedVip: movedVip.exactOptional(),
  files: z.array(guardedFile),
  /** The changed files from which a new NixOS system is built, with their masked diffs. */
  modules: z.array(z.strictObject({ path: line, diff: z.array(z.string()) })).exactOptional(),
  activations: z.array(activation),
  checks: z.array(line),
  /** DNS servers that the host does not use yet, as `ADDRESS[:PORT][%INTERFACE]`. Each must answer it before anything changes. */
  newDnsServers: z.array(z.string()).exactOptional(),
  /** The IPv4 and IPv6 addresses that the new files remove and add, with prefix lengths. The gate tests the added ones instead. */
  addresses: z.strictObject({ removed: z.array(cidr), added: z.array(cidr) }).exactOptional(),
  /** The virtual IPs that the new files of keepalived remove and add. Pre-flight probes the added ones by ARP. */
  vips: z.strictObject({ removed: z.array(ip), added: z.array(ip) }).exactOptional(),
  /** The IPv4 addresses that Services give up, and those that they or their pools get. Pre-flight probes the added ones by ARP. */
  serviceAddresses: z.strictObject({ removed: z.array(ip), added: z.array(ip) }).exactOptional(),
  /** The objects of the host's cluster that the step deletes, or whose values it replaces. Pre-flight asks what deploys them. */
  replaces: z.array(clusterObject).exactOptional(),
  /** The next hops that the new files replace. Pre-flight pings both. */
  gateways: z.array(z.strictObject({ old: ip, next: ip })).exactOptional(),
  /** The NICs that get another name at the next boot, which the step's other files use. A trial boot must follow. */
  renames: z.array(z.strictObject({ from: line, to: line })).exactOptional(),
  /** The smallest MTU that the new files lower an interface to. The gate sends no larger packets. */
  loweredMtu: z.number().int().positive().exactOptional(),
  /** The other settings that the new files change, for people. */
  values: z.array(changedValue).exactOptional(),
});

const batches = z.array(z.array(guardedStep).min(1));

/** The part of a plan that is not proved. Each batch is one more phase after the proved ones. */
export const guardedSchema = z.strictObject({
  batches,
  /** The batches of the pass `new-rules`, if there are proved phases. They run in the first of those, which have no steps. */
  first: batches.min(1).exactOptional(),
  /** The steps that must run before a proved phase removes an address: those for names, and those of the pass `pools`. */
  between: z.array(guardedStep).min(1).exactOptional(),
  /** The VRRP instances of the target. A gate fails if a host's rules come to block them. Missing if none is known. */
  vrrp: z.array(vrrpSchema).readonly().exactOptional(),
});

/** An object in a cluster's API. */
export type ClusterObject = z.infer<typeof clusterObject>;

/** What one host writes and runs without a proof. */
export type GuardedStep = z.infer<typeof guardedStep>;

/** Without `phase`, a gap begins with the first phase of its pass in which one of its hosts has a step, or else with the first of all. */
export type GuardedGap = Omit<FoundGap, "phase"> & Pick<GuardedStep, "pass"> & { readonly phase?: number };
