import type { AuditGoal, HostFindings } from "#apply/engine/index.js";
import type { HostId } from "#model/index.js";
import { list } from "#model/text/index.js";
import { describeDifferences } from "./describe-differences.js";
import type { FactKind } from "./fact.js";
import { type BootSources, findLoadedForOthers, findOverriding } from "./find-overriding.js";
import type { HostHistory } from "./history.js";
import { type AuditedChange, judgeHistory } from "./judge-history.js";
import type { PlannedChanges } from "./planned-changes.js";

/** A host at the end of a run. */
export interface AuditedHost {
  readonly host: HostId;
  readonly history: HostHistory;
  readonly planned: PlannedChanges;
  /** Missing if the change is not meant to outlast a boot. */
  readonly sources: BootSources | undefined;
  /** Whether the operator has accepted that a reboot loses this part, or the run has written a file that only a boot reads. */
  readonly mayLoseAtBoot: (kind: FactKind) => boolean;
  /** The NICs that its trial boot gives new names. Missing: none. */
  readonly renames?: readonly Readonly<Record<"from" | "to", string>>[];
}

/** What a host's readings say about the goal of its run. */
export async function judgeHost(audited: AuditedHost, goal: AuditGoal): Promise<HostFindings> {
  const { host, history, planned, sources, mayLoseAtBoot, renames = [] } = audited;
  const isRestored = goal === "rolled-back" && history.isFromStart;
  // Only a finished run has written all its files. The host itself checks those that a rollback restores.
  const files = goal === "done" || isRestored ? planned.files : new Map();
  const states: PlannedChanges["states"] = (fact) =>
    planned.states(fact) || (fact.kind === "file" && planned.files.has(fact.name));
  const found = judgeHistory(
    history,
    { ...planned, states, files, added: goal === "done" ? planned.added : [] },
    isRestored ? "start" : "plan",
  );
  const overriding =
    goal === "done" && sources !== undefined ? await findOverriding(found, history, sources) : null;
  const isAccepted = ({ kind }: AuditedChange): boolean => !isRestored && mayLoseAtBoot(kind);
  const loaded =
    goal === "rolled-back" && sources !== undefined ? await findLoadedForOthers(found, sources) : [];
  const foreign = [...found.foreign, ...loaded].filter(
    ({ kind, name }) => goal !== "kept" || kind !== "file" || !planned.files.has(name),
  );
  // The trial boot has compared such a NIC and its VLANs under both names.
  const isNews = ({ link, from, to }: AuditedChange): boolean =>
    !renames.some(
      (nic) =>
        (to === null && `${link}.`.startsWith(`${nic.from}.`)) ||
        (from === null && `${link}.`.startsWith(`${nic.to}.`)),
    );
  const tell = (opening: string, differences: readonly AuditedChange[]): readonly string[] =>
    differences.length === 0 ? [] : [`${opening}: ${describeDifferences(differences)}`];
  const own =
    goal === "rolled-back"
      ? `\`${host}\` is not as it was before`
      : `A step has changed more on \`${host}\` than the plan says`;
  const unread = [...new Set([...history.unread, ...history.stale])];
  const what = goal === "rolled-back" ? "the rollback" : "the change";
  return {
    faults: [
      ...tell(
        own,
        found.stray.filter((each) => !loaded.includes(each)),
      ),
      ...tell(
        `The reboot of \`${host}\` has lost what existed only at run time`,
        found.lostAtBoot.filter((each) => !isAccepted(each)),
      ),
      ...tell(`Something else has undone or overridden ${what} on \`${host}\``, found.undone),
      ...(overriding === null ? [] : [`On \`${host}\`, ${overriding}`]),
    ],
    remarks: [
      ...tell(
        `Something else has changed \`${host}\` during the run, and that was kept`,
        foreign.filter(isNews),
      ),
      ...tell(`The reboot has changed \`${host}\``, found.lostAtBoot.filter(isAccepted).filter(isNews)),
      ...tell(`The rollback has also undone what had changed on \`${host}\` after its step`, found.takenBack),
      ...(unread.length === 0
        ? []
        : [`Not compared on \`${host}\`, because it cannot print them: its ${list(unread)} settings`]),
    ],
  };
}
