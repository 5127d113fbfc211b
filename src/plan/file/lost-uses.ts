import { z } from "zod";
import { distinctBy } from "#model/index.js";

/** The worst first. */
const EFFECTS = ["cuts-off", "takes-over", "may-cut-off"] as const;

/** Something that a file names, a listener, or a network of containers or guests, and that the change harms. */
export const lostUseSchema = z.strictObject({
  /** `--accept` takes it. */
  name: z.string().min(1),
  /** `may-cut-off`: its traffic goes a way that is not known to work, or gets another source. */
  effect: z.enum(EFFECTS),
  /** An address, a network, an interface, a DNS name, or a few words such as `VLAN 30`. */
  what: z.string().min(1),
  /** The address or interface that replaces it. */
  replacement: z.string().min(1).exactOptional(),
  /** The evidence: a file, a mount, a Kubernetes object, a socket, or the bridge of running containers. */
  place: z.string().min(1),
  line: z.int().min(1).exactOptional(),
  key: z.string().min(1).exactOptional(),
  /** The hosts that have `place`; empty for an object, or a file in the config directory. */
  hosts: z.array(z.string().min(1)),
  /** Only in plans of 0.4.0, whose `apply` tested whether it was alive. */
  test: z
    .union([
      z.strictObject({ host: z.string().min(1), address: z.union([z.ipv4(), z.ipv6()]) }),
      z.strictObject({ host: z.string().min(1), link: z.string().min(1) }),
    ])
    .exactOptional(),
  /** The plan was made with `--accept` and this name. */
  isAccepted: z.literal(true).exactOptional(),
});

/** A use that a plan harms. */
export type LostUse = z.infer<typeof lostUseSchema>;

interface WithLosses {
  readonly caveats?: readonly {
    readonly uses?: readonly LostUse[];
    readonly unreachable?: string;
  }[];
}

/** The uses that a plan's caveats name, each once, with the worst first. */
export function listLostUses({ caveats = [] }: WithLosses): readonly LostUse[] {
  const all = caveats.flatMap(({ uses = [] }) => uses);
  const ranked = EFFECTS.flatMap((effect) => all.filter((use) => use.effect === effect));
  return distinctBy(ranked, ({ name }) => name);
}

/** The certain losses that nothing is known to use, each in a few words. */
export function listUnreachable({ caveats = [] }: WithLosses): readonly string[] {
  return [...new Set(caveats.flatMap(({ unreachable }) => unreachable ?? []))];
}

/** Whether a caveat has a part in `listLostUses` or `listUnreachable`. */
export function namesLoss(caveat: NonNullable<WithLosses["caveats"]>[number]): boolean {
  return (caveat.uses ?? []).length > 0 || caveat.unreachable !== undefined;
}

/** What a use is of, for a sentence. A single word is an address or a name. */
export function nameLostUse({ what }: Pick<LostUse, "what">): string {
  return what.includes(" ") ? what : `\`${what}\``;
}

/** Where a use is named, as in `` `/etc/fstab:3` on `n1` ``. `nameHosts` decides how many hosts are listed. */
export function describePlace(
  { place, line, hosts }: Pick<LostUse, "place" | "line" | "hosts">,
  nameHosts: (hosts: readonly string[]) => string,
): string {
  return `\`${place}${line === undefined ? "" : `:${line}`}\`${hosts.length === 0 ? "" : ` on ${nameHosts(hosts)}`}`;
}
