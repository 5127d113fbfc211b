import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { type HostId, LIST_RENAMED_UNITS, SET_ETCD_HOST } from "#model/index.js";
import { say } from "./messages.js";

/**
 * The health of a host's etcd member. `silent`: nothing listens on its port, so it is stopped or never existed; `absent`: k3s runs
 * there without one, as with an external database; `learner`: it is healthy but has no vote yet; `unhealthy`: it sees no leader, has
 * raised an etcd alarm, or does not answer in time.
 */
export type MemberHealth =
  | { readonly kind: "healthy" }
  | { readonly kind: "learner" }
  | { readonly kind: "absent" }
  | { readonly kind: "unhealthy"; readonly what: string }
  | { readonly kind: "silent" }
  | { readonly kind: "not-measured"; readonly why: string };

/**
 * Queries etcd's metrics port, which k3s and kubeadm open only on loopback: its `/health` reads through the leader, so a member that
 * is cut off reports it. Only one of the three programs is needed; proxies from the environment or the user's settings are bypassed
 * (`curl -q`; wget honours `no_proxy`). `wget -T` keeps retrying, and merely crashes the busybox of Debian 12. If none is installed,
 * etcdctl queries the client port, which k3s protects with certificates: then it cannot tell. A learner also reports itself healthy,
 * and only the metrics identify it. k3s is active once its datastore is (`Type=notify`): if nothing listens then, it uses a different
 * one.
 *
 * Each measurement of a gate asks, so one curl fetches both pages; before 7.52 it lacks `--fail-early`, and exits 2. The kernel is slow
 * to list its sockets, so a member on IPv6 is looked for only if none answers on IPv4.
 */
const MEMBER_SCRIPT = `
${TOOL_PATH}
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
no_proxy=127.0.0.1,::1; export no_proxy
has() { command -v "$1" >/dev/null 2>&1; }
get_both() {
  curl -q "$@" -s --max-time 5 -w '\\n' "$url/health" "$url/metrics"; code=$?
  if [ "$code" = 2 ] && [ $# != 0 ]; then get_both; else echo "code $code"; fi
}
by_wget() {
  echo wget
  timeout 5 "$@" -q -O - "$url/health" 2>&1; code=$?
  printf '\\ncode %s\\n' "$code"
  [ "$code" != 0 ] || timeout 5 "$@" -q -O - "$url/metrics" 2>/dev/null | grep -E "$metrics"
}
ask() {
  url=http://$1:2381 metrics='^etcd_server_(is_learner|has_leader) '
  if has curl; then echo curl; get_both --fail-early 2>/dev/null | grep -E -e '"health":|^code [0-9]+$' -e "$metrics"
  elif has wget; then by_wget wget
  elif has busybox && busybox wget --help >/dev/null 2>&1; then by_wget busybox wget
  elif has etcdctl; then
    echo etcdctl
    ETCDCTL_API=3 etcdctl --endpoints="http://$1:2379" --command-timeout=4s endpoint health 2>&1
    printf '\\ncode %s\\n' "$?"
  else echo nothing; fi
}
has_answered() { case $said in *'"health"'*) ;; *) return 1 ;; esac; }
said=$(ask 127.0.0.1)
if ! has_answered; then
  ${SET_ETCD_HOST}
  [ "$etcd_host" = 127.0.0.1 ] || said=$(ask "$etcd_host")
fi
printf '%s\\n' "$said"
if ! has_answered && systemctl is-active k3s.service $(${LIST_RENAMED_UNITS}) 2>/dev/null | grep -qx active; then echo 'k3s active'; fi
`;

const MEMBER_MS = 12_000;

/** Asks one host for its etcd member. Never throws. */
export async function askMember(sessionOf: SessionOf, host: HostId): Promise<MemberHealth> {
  const answer = await askHost(sessionOf, host, { script: MEMBER_SCRIPT, words: [], timeoutMs: MEMBER_MS });
  if (!answer.ok) return { kind: "not-measured", why: answer.error.why };
  return parseMember(answer.value.stdout);
}

const CONNECTION_REFUSED = "7";

/** Parses the host's output about its member. Pure. */
export function parseMember(stdout: string): MemberHealth {
  const [tool = "", ...rest] = stdout.trim().split("\n");
  const end = rest.findIndex((line) => /^code \d+$/.test(line));
  const code = rest[end]?.slice("code ".length) ?? "";
  const said = rest.slice(0, Math.max(0, end)).join(" ");
  const more = new Set(rest);
  const state = tool === "etcdctl" ? parseEtcdctl(code, said) : parseHealth({ tool, code, said, more });
  return state.kind === "silent" && more.has("k3s active") ? { kind: "absent" } : state;
}

interface Said {
  readonly tool: string;
  readonly code: string;
  readonly said: string;
  /** All lines, with the metrics among them. */
  readonly more: ReadonlySet<string>;
}

function parseHealth({ tool, code, said, more }: Said): MemberHealth {
  if (tool !== "curl" && tool !== "wget") return { kind: "not-measured", why: say.noTool };
  if (code === "") return { kind: "not-measured", why: say.noAnswer };
  if (/"health":\s*"?true"?/.test(said))
    return { kind: more.has("etcd_server_is_learner 1") ? "learner" : "healthy" };
  const isRefused = tool === "curl" ? code === CONNECTION_REFUSED : isRefusedByWget(code, said);
  if (isRefused) return { kind: "silent" };
  if (!said.includes('"health"')) return { kind: "unhealthy", what: say.noHealth(tool, code) };
  // Since 3.5 etcd gives the reason; before that, an etcd alarm looks like a leader whose loss is not yet detected.
  const reason = /"reason":\s*"([^"]+)"/.exec(said)?.[1] ?? "";
  const why = more.has("etcd_server_has_leader 1") ? say.alarm : say.noLeader;
  return { kind: "unhealthy", what: reason === "" ? why : say.reason(reason) };
}

/** GNU wget is quiet and exits 4 (network failure); busybox's prints the reason and exits 1. */
function isRefusedByWget(code: string, said: string): boolean {
  return code === "4" || /connection refused/i.test(said);
}

function parseEtcdctl(code: string, said: string): MemberHealth {
  if (code === "0") return { kind: "healthy" };
  if (/connection refused/i.test(said)) return { kind: "silent" };
  return { kind: "not-measured", why: say.etcdctl };
}
