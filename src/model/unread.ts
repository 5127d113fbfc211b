import type { Host } from "./host.js";
import type { Issue } from "./issue.js";

/** The code of the issue that marks a host of the fleet whose state was not collected. */
const NO_STATE = "live/no-state";

/** Whether a host was not reached. Its addresses and routes are then what its files say, and nothing about its present state follows from them. */
export function isUnread({ unmodelled }: Host): boolean {
  return unmodelled.some(({ code }) => code === NO_STATE);
}

/**
 * Whether an issue is about a NixOS setting or a routing daemon whose effect is unknown. Its host is assumed to leave its neighbours'
 * addresses alone.
 */
export function isOwnDoubt({ code, severity, concerns }: Issue): boolean {
  return severity === "unmodelled" && concerns === undefined && /^(?:nixos|routing)\//.test(code);
}

/** Whether an issue is about a routing daemon that sets only routes. The host's interfaces and addresses are then as its files say. */
export function hidesOnlyRoutes({ code }: Issue): boolean {
  return code === "routing/run-time-routes";
}

/** Whether an issue is about a network file whose format has no reader. */
export function isOfUnsupportedFile({ code }: Issue): boolean {
  return code === "unsupported/file";
}

/** Whether an issue is about a module that was not read, as opposed to a setting that was read and is not modelled. */
export function isUnreadModule({ code }: Issue): boolean {
  return code === "nixos/missing-import" || code === "nixos/not-a-module" || code === "nixos/host-not-found";
}
