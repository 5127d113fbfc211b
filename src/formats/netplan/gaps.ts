import { FORMAT_FACTS, type HostFacts, type Issue, type LinkType } from "#model/index.js";
import { labelOf } from "./check-definition.js";
import type { NetplanDevice, NetplanDocument } from "./document.js";
import { textOf } from "./fields.js";
import { say } from "./messages.js";

/** Whether a VLAN is a filter on an SR-IOV NIC rather than a link. */
export function isInHardware({ fields }: NetplanDevice): boolean {
  return textOf(fields, "renderer")?.value === "sriov";
}

/** Whether the fleet says where a link leads. */
export function isWired(id: string, host: HostFacts | undefined): boolean {
  return host?.ports.some(({ name }) => name === id) === true;
}

/**
 * Reports links into which the data plane cannot follow a packet. The data plane detects these itself, so the rest of the host stays
 * known.
 */
export function reportGaps(
  devices: readonly NetplanDevice[],
  links: readonly { readonly device: NetplanDevice; readonly created: LinkType | null }[],
): readonly Issue[] {
  const unfollowed = links.flatMap(({ device, created }): readonly Issue[] => {
    const { own, id, source } = device;
    const label = labelOf(device);
    if (created?.kind !== "other") return [];
    if (own.kind === "veth" && own.peer !== "") return [local(say.virtualEthernet(source, id, own.peer))];
    if (own.kind === "tunnel") return [local(say.tunnel(source, own.mode, label, own.ends))];
    return [];
  });
  const filters = devices
    .filter(isInHardware)
    .map(({ id, source, fields }) => say.hardwareVlan(source, id, textOf(fields, "link")?.value ?? ""));
  return [...unfollowed, ...filters];
}

function local(issue: Issue): Issue {
  return { ...issue, concerns: "route" };
}

/** Files that only hand all links to NetworkManager do not describe them; another entry of the host must. */
export function reportKeyfiles(
  { devices, renderer }: NetplanDocument,
  host: HostFacts | undefined,
): readonly Issue[] {
  if (host === undefined || devices.length > 0 || renderer?.value !== "NetworkManager") return [];
  const entries = (host.entries ?? []).filter(({ dialect }) => FORMAT_FACTS[dialect].setsInterfaces);
  return entries.length > 1 ? [] : [say.noProfiles(renderer.source)];
}
