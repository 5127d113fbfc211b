import type { Address, Host } from "../host.js";
import type { LinkName } from "../identifiers.js";

/**
 * The address of a link that flannel announces when it starts. Since 0.28 it skips deprecated ones, and prefers static to dynamic to
 * temporary ones; otherwise it takes the first (pkg/ip/iface.go, compareAddrs).
 */
export function flannelAddress({ addresses }: Host, name: LinkName | null | undefined): Address | undefined {
  const usable = addresses.filter(
    ({ link, scope, isDeprecated }) => link === name && scope === "global" && !isDeprecated,
  );
  return (
    usable.find(({ origin }) => origin === undefined) ??
    usable.find(({ origin }) => origin === "dynamic") ??
    usable[0]
  );
}
