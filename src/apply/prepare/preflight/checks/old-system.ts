import type { PreflightRule } from "./check.js";
import { askAll, changedHostsThat, failed, nameOf, warning } from "./finding.js";
import { say } from "./messages.js";

/** The last file is that of `lay_system` in host/6-nixos.sh. */
const SCRIPT =
  "readlink -f /nix/var/nix/profiles/system; readlink -f /run/current-system; cat /run/systemd/pointsman-system 2>/dev/null";

/**
 * @preflight `old-system`: Each NixOS host has a system to roll back to, and would boot the one that it runs
 * (`old-system:HOST`).
 */
export const oldSystem: PreflightRule = {
  name: "old-system",
  // A rollback returns to the system in its record.
  appliesTo: ["proved", "guarded"],
  look: (context) =>
    askAll(context, {
      hosts: changedHostsThat(context, ({ os }) => os === "nixos"),
      script: SCRIPT,
      what: "the NixOS profile",
      neededBy: "old-system",
      kind: "is a NixOS host",
      well: say.oldSystem,
      judge: ({ stdout }, host) => {
        const [profile = "", current = "", laid] = stdout.trim().split("\n");
        if (!profile.startsWith("/nix/store/"))
          return [failed(say.noOldSystem, say.noOldSystemHint, nameOf("old-system", host))];
        if (!current.startsWith("/nix/store/") || profile === current) return [];
        // After an earlier run, the host already has the network of the system that it would boot.
        if (laid === `${current} ${profile}`) return [];
        return [warning(say.notBooted(current, profile), say.notBootedHint)];
      },
    }),
};
