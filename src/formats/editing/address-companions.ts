import { type Address, addTo, type BootStep, formatSource } from "#model/index.js";
import { hostPrefix, prefix, samePrefix } from "#model/ip/index.js";

/**
 * The extra steps that a platform runs for addresses if their files set a table or metric: the relocated connected route (netifd,
 * interface_handle_subnet_route) and rules for the address. They have the same source location as the address.
 *
 * @param addresses steps of kind `address-add`; others have no companions.
 */
export function companionSteps(
  steps: readonly BootStep[],
  addresses: readonly BootStep[],
): ReadonlySet<BootStep> {
  const candidates = steps.filter(({ operation }) => COMPANIONS.has(operation.kind));
  if (candidates.length === 0) return new Set();
  const byPlace = new Map<string, Address[]>();
  for (const step of addresses)
    if (step.operation.kind === "address-add")
      addTo(byPlace, formatSource(step.source), step.operation.address);
  if (byPlace.size === 0) return new Set();
  return new Set(
    candidates.filter(
      (step) =>
        byPlace.get(formatSource(step.source))?.some((address) => isCompanion(step, address)) === true,
    ),
  );
}

const COMPANIONS: ReadonlySet<string> = new Set([
  "address-wait",
  "route-delete",
  "route-replace",
  "rule-add",
]);

function isCompanion({ operation }: BootStep, { ip, length, peer }: Address): boolean {
  const network = prefix(peer ?? ip, length);
  switch (operation.kind) {
    case "address-wait":
      return operation.ip === ip;
    case "route-delete":
    case "route-replace":
      return operation.route.gateway === null && samePrefix(operation.route.destination, network);
    case "rule-add": {
      const { from, to } = operation.rule;
      const isFrom = from !== null && samePrefix(from, hostPrefix(ip));
      return isFrom || (to !== null && samePrefix(to, prefix(ip, length)));
    }
    default:
      return false;
  }
}
