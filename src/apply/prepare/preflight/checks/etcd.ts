import { askAsRoot, inParallel, type RootReading, TOOL_PATH } from "#hosts/probe/index.js";
import { type Cluster, DISTRIBUTIONS, type Distribution, memoized } from "#model/index.js";
import { askMember, type MemberHealth } from "../../health/member.js";
import { wordsOf } from "../../health/quorum.js";
import { ETCD_SNAPSHOT, listSavers, nameOfUnsaved } from "../../program/snapshot-savers.js";
import type { PreflightContext, PreflightFinding, PreflightRule } from "./check.js";
import { acceptedForLater, failed, fine, notApplicable, passedOver, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * Every etcd member of every cluster is healthy. One that is down already is one failure that the plan has not counted: with a batch of the
 * plan and one more failure there must still be a majority.
 *
 * @preflight `etcd-members`: Every etcd member is healthy. Cannot be waived.
 */
export const etcdMembers: PreflightRule = {
  name: "etcd-members",
  isSkippable: true,
  // A rollback must work in a broken cluster. Its own gates keep the quorum.
  appliesTo: ["proved", "guarded"],
  needsWorkingNetwork: true,
  look: async (context) => {
    const found = await Promise.all(context.clusters.map((cluster) => inspectMembers(context, cluster)));
    const findings = found.flat();
    return findings.length === 0 ? [notApplicable(say.noClusterEtcd)] : findings;
  },
};

async function inspectMembers(
  context: PreflightContext,
  cluster: Cluster,
): Promise<readonly PreflightFinding[]> {
  const states = await inParallel(cluster.servers, 8, async ({ host }) => {
    const state: MemberHealth = await askMember(context.sessionOf, host);
    return { host, state };
  });
  const found = states.filter(({ state }) => state.kind !== "absent");
  const isSilent = found.every(({ state }) => state.kind === "silent");
  if (found.length === 0 || (isSilent && states.length === 1)) return [passedOver(say.noEtcd(cluster.name))];
  const problems = states.flatMap(({ host, state }) => wordsOf(host, state));
  if (problems.length > 0) return [failed(problems.join(" "), say.membersHint, null)];
  return [fine(say.members(cluster.name, found.length))];
}

/**
 * Prints the newest snapshot: its time and the current time in seconds since 1970, its name, and whether etcdutl or an etcdctl
 * before 3.6 could read it. Newer ones print help and exit 0, so only an answer with the snapshot's hash counts. `date -r` of uutils
 * prints the current time.
 */
export function snapshotScript(folder: string): string {
  return `
${TOOL_PATH}
folder=${folder}
[ -r "$folder" ] || { if [ "$(id -u)" = 0 ]; then echo none; else echo unseen; fi; exit 0; }
newest=$(ls -t "$folder" 2>/dev/null | head -n 1)
[ -n "$newest" ] || { echo none; exit 0; }
check=unchecked
for tool in etcdutl etcdctl; do
  command -v $tool >/dev/null 2>&1 || continue
  case $newest in *.zip|*.gz) break ;; esac
  if said=$(ETCDCTL_API=3 $tool snapshot status "$folder/$newest" -w json 2>/dev/null); then
    case $said in *'"hash"'*) check=whole ;; esac
  else check=broken; fi
  break
done
time=$(stat -c %Y "$folder/$newest" 2>/dev/null) || time=$(date -r "$folder/$newest" +%s)
echo "seen $time $(date +%s) $check $newest"
`;
}

/** That script for one distribution, so that no caller chooses the directory. */
export const snapshotReading = memoized(
  (name: Distribution): RootReading => ({
    name: `${name}-snapshot`,
    script: () => snapshotScript(DISTRIBUTIONS[name].snapshots.folder),
  }),
);

const SNAPSHOT_MS = 30_000;
const OLD_SECONDS = 24 * 3600;

/**
 * @preflight `etcd-snapshot`: A run that moves an etcd member can save a snapshot first (`no-snapshot:HOST`). Other
 * runs only warn if etcd has no recent one.
 */
export const etcdSnapshot: PreflightRule = {
  name: ETCD_SNAPSHOT,
  isSkippable: true,
  // A rollback must work in a broken cluster.
  appliesTo: ["proved", "guarded"],
  needsWorkingNetwork: true,
  look: async (context) => {
    const clusters = context.clusters.filter(usesEtcd);
    const waived = acceptedForLater(context, listSavers(context.program).map(nameOfUnsaved));
    if (clusters.length === 0) return [notApplicable(say.noClusterEtcd), ...waived];
    return [...(await Promise.all(clusters.map((cluster) => inspectSnapshots(context, cluster)))), ...waived];
  },
};

/** A single server may use SQLite, and nothing is known of another distribution's. */
function usesEtcd({ servers, distribution }: Cluster): boolean {
  const { hasSqlite, units } = DISTRIBUTIONS[distribution];
  return servers.length > (hasSqlite || units === null ? 1 : 0);
}

async function inspectSnapshots(
  { sessionOf, program }: PreflightContext,
  cluster: Cluster,
): Promise<PreflightFinding> {
  const { command } = DISTRIBUTIONS[cluster.distribution].snapshots;
  const saving = program.phases
    .flatMap(({ steps }) => steps)
    .filter(({ forward }) => forward.some(([first]) => first === "kubeadm-snapshot"));
  if (
    [...saving, ...listSavers(program)].some((step) => cluster.servers.some(({ host }) => host === step.host))
  )
    return fine(say.ownSnapshot(cluster.name, DISTRIBUTIONS.kubeadm.snapshots.folder));
  const answers = await inParallel(cluster.servers, 8, async ({ host }) => {
    const answer = await askAsRoot(sessionOf, host, snapshotReading(cluster.distribution), {
      timeoutMs: SNAPSHOT_MS,
    });
    return answer.ok ? answer.value.stdout : "";
  });
  return evaluateSnapshots(cluster.name, answers, command);
}

/** Evaluates the snapshot reports of a cluster's servers. Pure. */
export function evaluateSnapshots(
  cluster: string,
  answers: readonly string[],
  command = DISTRIBUTIONS.k3s.snapshots.command,
): PreflightFinding {
  const hint = say.snapshotHint(command);
  const seen = answers.flatMap((stdout) => {
    const match = /^seen (\d+) (\d+) (\S+) (.*)$/m.exec(stdout);
    if (match === null) return [];
    const seconds = Math.max(0, Number(match[2]) - Number(match[1]));
    return [{ seconds, check: match[3] ?? "", file: match[4] ?? "" }];
  });
  const [newest] = seen.toSorted((a, b) => a.seconds - b.seconds);
  if (newest === undefined) {
    const isUnseen = answers.every((stdout) => !stdout.startsWith("none"));
    const why = isUnseen
      ? "only root can read the snapshot directory"
      : "the snapshot directory is empty or missing";
    return warning(say.noSnapshot(cluster, why), hint);
  }
  if (newest.check === "broken") return warning(say.badSnapshot(cluster, newest.file), hint);
  if (newest.seconds > OLD_SECONDS)
    return warning(say.oldSnapshot(cluster, Math.floor(newest.seconds / 3600)), hint);
  return fine(say.snapshot(cluster, Math.floor(newest.seconds / 60)));
}
