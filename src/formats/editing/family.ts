import type { DynamicLink, HostConfiguration } from "#model/index.js";
import { isOfIpv4 } from "#model/index.js";
import { FAMILIES, type Family, familyOf, IPV4, IPV6, type Prefix } from "#model/ip/index.js";
import { type Edit, isSettingEdit } from "./edit.js";

/** IPv4, and IPv6 if any of the configurations has it. */
export function familiesIn(...all: readonly HostConfiguration[]): readonly Family[] {
  const hasIpv6 = ({ steps, dynamicLinks }: HostConfiguration): boolean =>
    steps.some(({ operation }) => operation.kind === "ipv6") ||
    dynamicLinks.some((lease) => familyOfLease(lease) === IPV6);
  return all.some(hasIpv6) ? FAMILIES : [IPV4];
}

/** The family of an address, route or gateway that is edited; null for other edits. */
export function familyOfEdit(edit: Edit): Family | null {
  const value = isSettingEdit(edit) ? null : (edit.to ?? edit.from);
  if (typeof value !== "object" || value === null) return null;
  if ("destination" in value) return familyOfRoute(value);
  return familyOf("address" in value ? value.address : value.gateway);
}

/** The family of a route's destination. */
export function familyOfRoute({ destination }: { readonly destination: Prefix }): Family {
  return familyOf(destination.address);
}

/** The family of what a link gets at run time. */
export function familyOfLease(lease: DynamicLink): Family {
  return isOfIpv4(lease) ? IPV4 : IPV6;
}
