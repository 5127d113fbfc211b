/** One value that a host gains (`before` is null), loses (`after` is null) or changes. */
export interface ValueChange {
  /** Such as "default gateway" or "MTU". */
  readonly subject: string;
  readonly before: string | null;
  readonly after: string | null;
  /** Where it applies. Hosts have the same change even if these differ. */
  readonly interfaces: readonly string[];
  /** The same change without the host's own address, for plans with many hosts. */
  readonly summary?: Pick<ValueChange, "before" | "after">;
  /** Missing for a detail, such as a sysctl or an option of a bond. */
  readonly extent?: ChangeExtent | undefined;
}

/** What a change affects, from the least to the most. */
export const EXTENTS = ["some-flows", "way-out", "subnet", "interface", "identity", "cluster"] as const;

/** One of them. */
export type ChangeExtent = (typeof EXTENTS)[number];

/** Says how much these changes affect. */
export function affecting(extent: ChangeExtent, changes: readonly ValueChange[]): readonly ValueChange[] {
  return changes.map((change) => ({ ...change, extent }));
}

/** The change between two values; none if they are equal. */
export function changed(
  subject: string,
  before: string | null,
  after: string | null,
  ...interfaces: readonly string[]
): readonly ValueChange[] {
  return before === after ? [] : [{ subject, before, after, interfaces }];
}
