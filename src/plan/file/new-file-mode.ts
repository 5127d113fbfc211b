import { PRIVATE_FILES } from "#model/index.js";

/** The permissions of a file that a host did not have. */
interface NewFileMode {
  readonly mode: string;
  /** Missing for root's own group. */
  readonly group?: string;
}

const ALWAYS_PRIVATE = new RegExp(
  `^(?:${PRIVATE_FILES.join("|").replaceAll(".", "\\.").replaceAll("*", ".*")})$`,
  "s",
);

/** What a new file gets if no mode was asked for. `create_file` in the host program does the same. */
export function newFileMode(at: string, isPrivate = false): NewFileMode {
  // networkd does not run as root, and skips a file that it cannot read.
  if (isPrivate && at.startsWith("/etc/systemd/network/")) return { mode: "0640", group: "systemd-network" };
  return { mode: isPrivate || ALWAYS_PRIVATE.test(at) ? "0600" : "0644" };
}
