import type { HostId, Operation, Source } from "#model/index.js";

/** A setting that a host's config files contain and its kernel lacks. The next reload of its network daemon loads it. */
export interface UnloadedSetting {
  readonly host: HostId;
  /** Such as "the route `10.9.0.0/16 via 10.0.0.1 dev eth0`". It also identifies the setting on its host. */
  readonly setting: string;
  /** Its kind and values, which name it for `--accept`. */
  readonly subject: readonly string[];
  /** null if the files say it by leaving something out. */
  readonly source: Source | null;
  /** What loads it; none if only a guarded step can. */
  readonly operations: readonly Operation[];
  /** It asks for a DHCP lease. */
  readonly isLease?: true;
}

/** The same while its host is known from the context. */
export type FoundSetting = Omit<UnloadedSetting, "host">;

/**
 * The name of the objection to loading it, in a plan and at pre-flight, such as `configuration-not-in-force:n1:mtu:eth0:9000`. It has the
 * values, so that it waives no line that is found later. It needs no quotes in a shell.
 */
export function nameOfUnloaded({ host, subject }: UnloadedSetting): string {
  return ["configuration-not-in-force", host, ...subject].join(":").replaceAll(/[^\w.:/-]+/g, "-");
}

/** What the operator can do about such a setting. */
export function adviseOnUnloaded({
  host,
  operations,
  isLease,
}: Pick<UnloadedSetting, "host" | "operations" | "isLease">): string {
  const drop = `To drop it, correct the file on \`${host}\`, then run \`pointsman init\`.`;
  if (isLease) return `${drop} To get a lease, plan \`dhcp: true\` afterwards.`;
  return operations.length === 0
    ? `${drop} To keep it, add it again afterwards, as a change of its own.`
    : `${drop} To keep it, run \`pointsman init\`, and load it as a change of its own: \`pointsman plan --load ${host} -o plan.json\`.`;
}
