import type { GuardedStep } from "#plan/file/index.js";
import { affecting, changed, type ValueChange } from "./value-change.js";

type Value = NonNullable<GuardedStep["values"]>[number];

const SUBJECTS: Readonly<Record<Value["kind"], string>> = {
  dhcp: "DHCP",
  mtu: "MTU",
  "dns-servers": "DNS servers",
  "dns-upstream": "upstream DNS servers",
  "dns-search": "search domains",
  sysctl: "sysctl",
};

/** The values that a guarded step changes, as far as its files were understood. */
export function listGuardedChanges({
  addresses,
  gateways = [],
  values = [],
}: GuardedStep): readonly ValueChange[] {
  return [
    ...affecting("subnet", addresses === undefined ? [] : compareAddresses(addresses)),
    ...affecting(
      "way-out",
      gateways.flatMap(({ old, next }) => changed("gateway", old, next)),
    ),
    ...values.flatMap(describeValue),
  ];
}

function compareAddresses({ removed, added }: NonNullable<GuardedStep["addresses"]>): readonly ValueChange[] {
  if (removed.length === 1 && added.length === 1) return changed("address", removed.join(), added.join());
  return [
    ...removed.flatMap((address) => changed("address", address, null)),
    ...added.flatMap((address) => changed("address", null, address)),
  ];
}

function describeValue({ kind, of, before, after }: Value): readonly ValueChange[] {
  if (kind !== "sysctl") return changed(SUBJECTS[kind], before, after, ...(of === undefined ? [] : [of]));
  const [old, next] = before === null ? [null, `${of} ${after}`] : [`${of} ${before}`, after];
  return [{ subject: SUBJECTS[kind], before: old, after: next, interfaces: [] }];
}
