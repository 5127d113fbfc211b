import { bootOperation, type ConfigurationDraft } from "#formats/reading/index.js";
import type { HostConfiguration, Operation, Source } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import type { UciSection } from "./document.js";

/** netifd marks what the kernel refuses as failed and goes on (interface-ip.c, interface_update_proto_route). */
export function addStep(draft: ConfigurationDraft, unit: string, operation: Operation, source: Source): void {
  draft.steps.push({ operation: bootOperation(operation), source, unit, onRefusal: "continue" });
}

/** The finished configuration; UCI has no k3s settings. */
export function finishDraft(draft: ConfigurationDraft): HostConfiguration {
  return { ...draft, k3s: null };
}

/** `route6`, `rule6` and `neighbor6` are the IPv6 sections. */
export function familyOfSection({ type }: UciSection): Family {
  return type.endsWith("6") ? IPV6 : IPV4;
}
