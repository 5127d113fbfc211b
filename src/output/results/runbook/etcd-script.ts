import { DISTRIBUTIONS, type Distribution, SET_ETCD_HOST } from "#model/index.js";

/** Where the runbook puts the script on each server. */
export const ETCD_SCRIPT_PATH = "/root/etcd-member";

/**
 * What `etcdctl` would do, with bash and curl alone: k3s ships no `etcdctl`, and its etcd speaks only gRPC. A request is a byte 0, its length
 * in four bytes and a protobuf message (etcd, api/etcdserverpb/rpc.proto); HTTP 200 comes with errors too, so the trailer decides.
 */
export function etcdScript(distribution: Distribution): readonly string[] {
  const { folder, authority, client } = DISTRIBUTIONS[distribution].etcdTls;
  return ["set -e -o pipefail", `tls=${folder} authority=${authority} client=${client}`, ...COMMANDS];
}

const COMMANDS: readonly string[] = [
  SET_ETCD_HOST,
  'metrics() { curl -fsS -m 10 "http://$etcd_host:2381/metrics"; }',
  "varint() {",
  "  local n=$((16#$1))",
  "  while [ $((n >> 7)) -ne 0 ]; do printf %02x $((n & 127 | 128)); n=$((n >> 7 & 0x1ffffffffffffff)); done",
  "  printf %02x $n",
  "}",
  "call() {",
  `  printf "$(printf '00%08x%s' $(($(printf %s "$2" | wc -c) / 2)) "$2" | sed 's/../\\\\x&/g')" |`,
  "    curl -sS -m 20 --http2 --cacert $tls/$authority.crt --cert $tls/$client.crt --key $tls/$client.key -D - --data-binary @- \\",
  `      -H 'content-type: application/grpc' -H 'te: trailers' "https://$etcd_host:2379/etcdserverpb.$1"`,
  "}",
  `change() { call "$@" | grep -aioE 'grpc-(status|message): [[:print:]]+' | awk '{ print } /status: 0$/ { ok = 1 } END { exit !ok }'; }`,
  'case "$1" in',
  `  id) metrics | sed -n 's/^etcd_server_id{server_id="\\(.*\\)".*/\\1/p' ;;`,
  `  health) metrics | awk '/^etcd_server_(has|is)_leader/ { print } /^etcd_network_active_peers/ { n += $2 } END { print "active peers", n + 0 }' ;;`,
  `  list) call Cluster/MemberList '' | grep -aoE 'https://[][0-9a-fA-F:.]+:2380' ;;`,
  '  hand-over) change Maintenance/MoveLeader "08$(varint "$2")" ;;',
  "  urls)",
  '    message=08$(varint "$2"); shift 2',
  `    for url; do message=$message$(printf 12%02x "$(printf %s "$url" | wc -c)")$(printf %s "$url" | od -An -v -tx1 | tr -d ' \\n'); done`,
  '    change Cluster/MemberUpdate "$message" ;;',
  "  *) echo 'Usage: etcd-member id | health | list | hand-over ID | urls ID URL...' >&2; exit 2 ;;",
  "esac",
];
