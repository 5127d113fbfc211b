import { randomBytes } from "node:crypto";
import { hostname, userInfo } from "node:os";

/** Who runs this, for journals: a name and the machine. */
export function whoRunsThis(): string {
  try {
    return `${userInfo().username}@${hostname()}`;
  } catch {
    // getpwuid(3) knows no such user, as in a container.
    return `user ${process.getuid?.() ?? ""}@${hostname()}`;
  }
}

/**
 * This controller's id on the hosts, in letters, digits and `-`. Hosts obey one controller of a run at a time, and name it to any
 * other.
 *
 * @example newController("ops@desk") // "ops--desk-3f2a91c4"
 */
export function newController(by: string): string {
  const who = by
    .split("@")
    .map((name) => name.replaceAll(/[^A-Za-z0-9]+/g, "-"))
    .join("--")
    .replace(/^-+/, "")
    .slice(0, 60);
  return `${who}-${randomBytes(4).toString("hex")}`;
}

/**
 * Who started a controller, as far as its id tells. Before 0.4.0, nothing separated the user from the machine.
 *
 * @example whoControls("ops--desk-3f2a91c4") // "ops@desk"
 */
export function whoControls(controller: string): string {
  return controller.replace(/-[0-9a-f]{8}$/, "").replace("--", "@");
}
