import { askAsRoot, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { DISTRIBUTIONS, type HostId, NODE_UNIT_GLOBS } from "#model/index.js";
import { shellCommand } from "#model/text/index.js";
import { say } from "./messages.js";

/** How often a host's services logged each distress message. */
export type HostLogs =
  | { readonly kind: "read"; readonly counts: ReadonlyMap<string, number> }
  /** `isHopeless`: the host itself says that there is nothing for this user to read. */
  | { readonly kind: "not-measured"; readonly why: string; readonly isHopeless: boolean };

/**
 * What etcd (3.4 to 3.6) logs when its peers, or the disk or the network between them, fail. Only these phrases are ever
 * quoted, never the lines that contain them.
 */
const DISTRESS: readonly string[] = [
  "prober detected unhealthy status",
  "waiting for ReadIndex response took too long",
  "timed out waiting for read index response",
  "lost TCP streaming connection with remote peer",
  "peer became inactive",
  "leader failed to send out heartbeat on time",
  "lost leader",
  "etcdserver: request timed out",
  "etcdserver: no leader",
];

/**
 * The first argument is a time by the host's clock, in seconds; the others are the phrases. Nothing else from the journal leaves the
 * host. journalctl(1) reports that the user cannot read most of the journal only without `-q` and without a unit; with a unit it just
 * finds no data. As a static pod, etcd logs to files, in which the runtime begins each line with the local time.
 */
const LOGS_SCRIPT = `
${TOOL_PATH}
since=$1; shift
command -v journalctl >/dev/null 2>&1 || { echo 'no-journalctl'; exit 0; }
case $(journalctl --no-pager -n 0 2>&1) in
  *"insufficient permissions"*|*"not seeing messages from other users"*) echo 'no-right'; exit 0 ;;
esac
said=$(journalctl -q --no-pager -o cat ${shellCommand(NODE_UNIT_GLOBS.flatMap((glob) => ["-u", glob]))} --since "@$since" 2>&1); code=$?
[ "$code" -eq 0 ] || { echo 'failed'; exit 0; }
if [ -d ${DISTRIBUTIONS.kubeadm.etcdTls.folder} ] || [ -d ${DISTRIBUTIONS.rke2.dataDir}/server ]; then
  lines=$(awk -v since="$(date -d "@$since" +%Y-%m-%dT%T)" '$1 >= since' /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null) ||
    [ "$(id -u)" = 0 ] || [ ! -d /etc/kubernetes/pki ] || { echo 'no-pod-log'; exit 0; }
  said="$said
$lines"
fi
echo read
for words do
  case $said in *"$words"*) ;; *) echo "0 $words"; continue ;; esac
  printf '%s %s\\n' "$(printf '%s\\n' "$said" | grep -c -F -e "$words")" "$words"
done
`;

/** A caller chooses only the time. With phrases of its own, it could search the logs for a secret. */
export const LOGS_READING: RootReading = {
  name: "logs",
  script: () => LOGS_SCRIPT,
  takes: { characters: "0-9", most: 1 },
  fixedWords: DISTRESS,
};

const HOPELESS: readonly string[] = ["no-journalctl", "no-right", "no-pod-log"];

const LOGS_MS = 30_000;

/** Counts distress messages in a host's cluster units and etcd pod since a time by the host's clock. Never throws. */
export async function askLogs(sessionOf: SessionOf, host: HostId, sinceSeconds: number): Promise<HostLogs> {
  const answer = await askAsRoot(sessionOf, host, LOGS_READING, {
    words: [String(sinceSeconds)],
    timeoutMs: LOGS_MS,
  });
  if (!answer.ok) return { kind: "not-measured", why: answer.error.why, isHopeless: false };
  return parseLogs(answer.value.stdout);
}

/** Parses the host's output. Pure. */
export function parseLogs(stdout: string): HostLogs {
  const [head = "", ...lines] = stdout.trim().split("\n");
  if (head !== "read")
    return { kind: "not-measured", why: say.noLogs(head), isHopeless: HOPELESS.includes(head) };
  const counts = lines.flatMap((line) => {
    const match = /^(\d+) (.+)$/.exec(line);
    const count = Number(match?.[1] ?? 0);
    return count > 0 && DISTRESS.includes(match?.[2] ?? "") ? [[match?.[2] ?? "", count] as const] : [];
  });
  return { kind: "read", counts: new Map(counts) };
}
