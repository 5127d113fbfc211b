import { inParallel } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import { list, quoted } from "#model/text/index.js";
import {
  type CoreDifference,
  compareSystems,
  type SystemDifferences,
} from "../../systems/compare-systems.js";
import { readSystem } from "../../systems/read-system.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { failed, fine, nameOf } from "./finding.js";

/** An update of nixpkgs changes hundreds of packages. */
const LISTED = 20;

/**
 * A new NixOS system brings every undeployed edit and every updated input with it, and the plan has proved none of them.
 *
 * @preflight `new-system`: Each new NixOS system is on the host or on this machine (`missing-system:HOST`), can be
 * compared with the running one (`uncompared-system-HOST`), and differs from it (`unchanged-system-HOST`) only in its
 * network (`other-changes:HOST`). An updated program has its version as a name, as in `k3s-1.32.1+k3s1`.
 */
export const newSystem: PreflightRule = {
  name: "new-system",
  // A rollback returns to the system in its record.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const systems = new Map(
      context.program.phases
        .flatMap(({ steps }) => steps)
        .flatMap(({ host, persist }) =>
          persist.flatMap((item) => (item.kind === "nixos-system" ? [[host, item.system] as const] : [])),
        ),
    );
    if (systems.size === 0) return [];
    const found = await inParallel([...systems], 32, async ([host, system]) =>
      (await compareOn(context, host, system)).map((finding) => ({ ...finding, host })),
    );
    const findings = found.flat();
    return findings.length > 0 ? findings : [fine("The new NixOS systems differ only in their network.")];
  },
};

async function compareOn(
  { sessionOf, program }: CheckContext,
  host: HostId,
  system: string,
): Promise<readonly PreflightFinding[]> {
  const running = await readSystem(sessionOf, host, "/run/current-system");
  if (!running.ok) return [notCompared(host, running.error)];
  const next = await readSystem(sessionOf, host, system);
  if (!next.ok) return [notCompared(host, next.error)];
  // The host refuses such a system when it is armed.
  if (next.value === null)
    return [
      failed(
        `\`${system}\` is neither on the host nor on this machine.`,
        "Copy it to the host.",
        nameOf("missing-system", host),
      ),
    ];
  if (running.value === null) return [notCompared(host, "there is no `/run/current-system`")];
  if (running.value.isDefault && running.value.path === next.value.path) return [unchanged(host)];
  const isGuarded = program.phases.some(({ steps }) =>
    steps.some((step) => step.host === host && step.guarded !== undefined),
  );
  const differences = compareSystems(running.value, next.value, isGuarded);
  return [...differences.core.map(stopAt), ...listOthers(host, differences, isGuarded)];
}

function notCompared(host: HostId, why: string): PreflightFinding {
  const detail = `the new NixOS system cannot be compared with the running one: ${why}.`;
  return failed(detail, "", waiverOf("uncompared-system", host));
}

/** The change would be gone after the next boot. */
function unchanged(host: HostId): PreflightFinding {
  const detail = "the new NixOS system is the running one, so it lacks the change.";
  const hint = "Check that the system is built from the changed modules.";
  return failed(detail, hint, waiverOf("unchanged-system", host));
}

function waiverOf(what: string, host: HostId): string {
  return `${what}-${host.replaceAll(/[^\w.-]/g, "-")}`;
}

function stopAt({ part, from, to }: CoreDifference): PreflightFinding {
  const hint = "Deploy such an update on its own first, or undo it in `flake.lock` or the modules.";
  return failed(`the new NixOS system ${describeCore(part, from, to)}.`, hint, to ?? `no-${part}`);
}

function describeCore(part: string, from: string | null, to: string | null): string {
  if (from === null) return `adds \`${to}\``;
  if (to === null) return `removes \`${from}\``;
  return from === to ? `has another build of \`${to}\`` : `changes ${part} from \`${from}\` to \`${to}\``;
}

function listOthers(
  host: HostId,
  { packages, units, files }: SystemDifferences,
  isGuarded: boolean,
): readonly PreflightFinding[] {
  const versions = packages.map(({ name, from, to }) => `\`${name}\` ${from || "none"} -> ${to || "none"}`);
  const lists = [
    ...(units.length > 0 ? [`units ${quoted(units, LISTED)}`] : []),
    ...(files.length > 0
      ? [
          `files ${quoted(
            files.map((name) => `/etc/${name}`),
            LISTED,
          )}`,
        ]
      : []),
    ...(versions.length > 0 ? [`packages ${list(versions, LISTED)}`] : []),
  ];
  if (lists.length === 0) return [];
  const when = isGuarded ? "The run activates all of it." : "It takes effect at the next boot or activation.";
  const detail = `besides the network, the new NixOS system changes ${lists.join("; ")}. ${when}`;
  return [failed(detail, "Deploy those changes on their own first.", nameOf("other-changes", host))];
}
