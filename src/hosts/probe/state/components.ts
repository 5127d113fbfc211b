import { COMPONENT_NAMES, COMPONENT_STATES, type NodeComponent, programPaths } from "#model/index.js";
import { parseIPv4, parseIPv6 } from "#model/ip/index.js";
import { POD_NETWORKS } from "#model/software/index.js";

const PROXY_LINKS = POD_NETWORKS.flatMap(({ podNetwork }) => podNetwork?.proxyLink ?? []);

/**
 * Defines `components`, which prints a line `NAME STATE [KEY=VALUE]...` for each program that kubeadm has set up on the host. It prints
 * nothing on other hosts, or if processes are hidden. With the argument `ask` it also sends each a request. Needs no privilege, but
 * without it some causes are only `down`.
 *
 * - A host that has moved to k3s or RKE2 may still have kubeadm's files.
 * - The kernel cuts a process name at 15 characters. An etcd or API server in another network namespace is a workload.
 * - The kubelet runs each file in `manifests` whose name starts with no dot. Certificates and kubeconfigs outlast a removed manifest.
 * - `mv` sets a file's ctime. Any user can write to /tmp, so only root's files count as moved manifests.
 * - Some pod networks can replace kube-proxy.
 * - CoreDNS may run on any node, so it gets a line only if it has failed. kube-proxy's rules show that none of its pods is ready.
 * - The kubelet and kube-proxy watch the API, so each always has a TCP connection. Those to their own ports do not count.
 * - Any user can give a process the API server's name and flags, so only a number may reach curl as its port.
 * - curl exits 28 on a timeout. A TLS port answers plain HTTP too, with an error.
 */
export const COMPONENTS_SCRIPT = String.raw`
components() (
  kube=/etc/kubernetes mode=$1
  [ -e $kube/kubelet.conf ] && [ -r /proc/1/stat ] || exit 0
  processes=$(grep -hE '^[0-9]+ \((containerd|crio|coredns|etcd|kube[a-z-]*)\) [^Z]' /proc/[0-9]*/stat | while read -r pid name letter rest; do
    if [ "$name" = '(coredns)' ] || [ /proc/$pid/net/dev -ef /proc/self/net/dev ]; then echo "$name $letter $pid"; fi
  done)
  exists() { for path; do [ ! -e "$path" ] || return 0; done; return 1; }
  if exists ${programPaths("dataDir", "/agent").join(" ")} && [ "$(systemctl is-enabled kubelet)" != enabled ]; then exit 0; fi
  find_process() {
    wanted=$(printf '(%.15s)' $1); set -- $processes
    while [ $# -gt 0 ] && [ "$1" != "$wanted" ]; do shift 3; done
    [ $# -gt 0 ] && letter=$2 pid=$3
  }
  hangs() { [ "$(curl -q -s --noproxy '*' -m 4 -o /dev/null -w '%{num_connects}' http://127.0.0.1:$1/healthz; echo " $?")" = '1 28' ]; }
  connects() {
    [ -e /proc/$pid/fd/0 ] && sockets=$(ss -tnp state established '( sport < :10248 or sport > :10256 )') || return 0
    case $sockets in *pid=$pid,*) ;; *) return 1 ;; esac
  }
  runs() {
    find_process $1 || return
    case $letter in T) state=suspended ;; *) state=running ;; esac
    if [ "$mode $state" = 'ask running' ] && [ -n "$2" ] && hangs $2; then state=hung; fi
    case "$mode $state $1" in 'ask running kubelet' | 'ask running kube-proxy') connects || { sleep 1; connects; } || state=disconnected ;; esac
    printf %s "$1 $state pid=$pid"
  }
  unit() {
    case $(systemctl is-enabled $1):$(systemctl is-active $1) in masked:*) state=masked ;; *:inactive | *:failed) state=stopped ;; *) state=down ;; esac
    printf %s "$1 $state"
  }
  manifest() {
    if [ -d $kube/manifests ] && [ ! -r $kube/manifests ] || exists $kube/manifests/*$1*; then printf %s "$1 down"; return; fi
    set -- $1 -type f -user 0 -name "*$1*" -size -128 -exec grep -q "component: $1" {} ';' -exec stat -c '%Z %n' {} +
    printf %s "$1 no-manifest movedTo="; shift
    { find $kube /root -maxdepth 2 "$@"; find /tmp /var/tmp -maxdepth 1 "$@"; } | sort -n | sed -n '$s/^[0-9]* \([^ ]*\)$/\1/p' | tr -d '\n'
  }
  proxy() {
    if exists /var/lib/kubelet/pods/*/containers/kube-proxy; then echo kube-proxy down
    elif (cd /sys/class/net && exists ${PROXY_LINKS.join(" ")}); then :
    elif { iptables-save; nft list tables; } | grep -qE '^:KUBE-SERVICES | kube-proxy$'; then echo kube-proxy no-pod
    else echo kube-proxy unused; fi
  }
  dns_is_rejected() {
    { iptables -w 1 -S KUBE-SERVICES; nft list map ip kube-proxy no-endpoint-services; } |
      grep -qE '"kube-system/kube-dns:dns( has no endpoints|" : goto reject)'
  }
  dns() {
    printf '%s\n' "$processes" | sed -n 's/^(coredns) T /coredns suspended pid=/p'
    [ "$mode" = ask ] && find_process kube-proxy && dns_is_rejected || return
    if find_process coredns; then echo coredns unready pid=$pid
    elif exists /var/lib/kubelet/pods/*/containers/coredns; then echo coredns down
    else echo coredns no-endpoints; fi
  }
  runs containerd '' || runs crio '' || for name in containerd crio; do systemctl -q is-enabled $name && unit $name && break; done; echo
  given=$(find_process kubelet && tr '\0' ' ' </proc/$pid/cmdline | sed -n 's/.* --node-ip[= ]\([^ ]*\).*/ nodeIp=\1/p')
  runs kubelet 10248 || unit kubelet; echo " port=$(sed -n 's/^port: *//p' /var/lib/kubelet/config.yaml)$given"
  runs kube-proxy 10249 || proxy; echo
  dns
  exists $kube/pki/apiserver.crt $kube/manifests/kube-apiserver* || exit 0
  flags=$(if find_process kube-apiserver; then tr '\0' '\n' </proc/$pid/cmdline; else cat $kube/manifests/kube-apiserver*; fi)
  flag() { printf '%s\n' "$flags" | sed -n "s/^[- \"']*--$1=\([^ \"']*\).*/\1/p" | tail -n 1; }
  port=$(flag secure-port); case $port in *[!0-9]*) port= ;; esac
  runs kube-apiserver "$port" || manifest kube-apiserver
  echo " port=$port endpointPort=$(sed -n 's/^ *server: .*:\([0-9][0-9]*\).*/\1/p' $kube/admin.conf)"
  runs kube-controller-manager 10257 || manifest kube-controller-manager; echo
  runs kube-scheduler 10259 || manifest kube-scheduler; echo
  case $(flag etcd-servers) in '' | *//127.0.0.1:* | *'//[::1]:'*) stacked=$kube/pki/etcd/peer.crt ;; *) stacked= ;; esac
  if runs etcd 2381; then [ ! -r $kube/manifests ] || exists $kube/manifests/*etcd* || printf ' service'
  elif exists $kube/manifests/etcd.* $stacked; then manifest etcd; fi; echo
) 2>/dev/null </dev/null
`;

/** Parses the lines of `components`. The first line of each counts. Other lines, and values of another form, are left out. */
export function parseComponents(lines: readonly string[]): readonly NodeComponent[] {
  return COMPONENT_NAMES.flatMap((name) => {
    const line = lines.find((each) => each.startsWith(`${name} `)) ?? "";
    const state = COMPONENT_STATES.find((each) => each === line.split(" ")[1]);
    if (state === undefined) return [];
    const numbers = [...line.matchAll(/ (pid|port|endpointPort)=([1-9]\d{0,6})\b/g)]
      .map(([, key = "", value]) => [key, Number(value)] as const)
      .filter(([key, value]) => key === "pid" || value < 2 ** 16);
    const movedTo = / movedTo=(\/[!-~]+)(?: |$)/.exec(line)?.[1];
    const given = (/ nodeIp=(\S+)/.exec(line)?.[1] ?? "").split(",");
    const nodeIp = given.find((ip) => parseIPv4(ip) !== null);
    const [nodeIpv6] = given.flatMap((ip) => parseIPv6(ip) ?? []);
    return {
      name,
      state,
      ...Object.fromEntries(numbers),
      ...(nodeIp && { nodeIp }),
      ...(line.endsWith(" service") && { isService: true as const }),
      ...(nodeIpv6 && { nodeIpv6 }),
      ...(movedTo && { movedTo }),
    };
  });
}
