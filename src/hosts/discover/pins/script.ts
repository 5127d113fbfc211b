import {
  FILE_NAMINGS,
  FILE_SOURCES,
  HOST_SOURCES,
  NAMING_BASES,
  OBJECT_RESOURCES,
  OBJECT_SYNTAX,
  type Syntax,
} from "#formats/pins/index.js";
import { ASK_KUBECTL } from "../survey/ask-kubectl.js";
import { PRINT_POD_NETWORK } from "./pod-network-script.js";
import { PRINT_POOLS } from "./pools-script.js";
import { SCAN } from "./scan-script.js";

/** The limit on files per program, on those that other files name, and on sockets per host. */
const MAX_FILES = 500;
const MAX_SOCKETS = 2000;

function words({ comment, keys, through }: Syntax): string {
  return `'${comment}' '${keys}' '${through}'`;
}

const SCANS = FILE_SOURCES.map((source, index) => {
  const paths = source.paths.split(" ").map((path) => `"$root"${path}`);
  return `look ${index} ${words(source)} ${paths.join(" ")}`;
});

const NAMERS = new Set(FILE_NAMINGS.map(({ from }) => HOST_SOURCES.indexOf(from)));
const FOLLOWS = [...new Set(FILE_NAMINGS.map(({ to }) => to))].map(
  (source) => `  follow ${HOST_SOURCES.indexOf(source)} ${words(source)}`,
);

const BASES = NAMING_BASES.map(({ from, directory }) => `${HOST_SOURCES.indexOf(from)} ${directory}`);

/**
 * `sift` is `scan`, but keeps the `names` lines in `named`, and the `base` lines in `bases`. `follow` looks at the files that the lines of
 * `round` name for one source, unless they are among the `seen`. While `IFS` is a newline, an unquoted path is expanded as a glob and in no
 * other way. As dnsmasq does, it skips the backups of editors in a directory. `resolve` makes `path` absolute. If no file is there, its
 * program may have been started in another directory, so it counts as unread.
 */
const NAMED_FILES = `
newline='
'
IFS=$newline named= seen=$newline left=${MAX_FILES} bases='${BASES.join("\n")}'
sift() {
  local line
  set -f
  for line in $(scan "$@"); do
    case $line in
      'names '*) named=$named\${line#* }$newline ;;
      'base '*) bases=$bases$newline\${line#* } ;;
      *) printf '%s\\n' "$line" ;;
    esac
  done
  set +f
}
resolve() {
  local line base=
  set -f
  for line in $bases; do [ "\${line%% *}" != "\${path%% *}" ] || base=\${line#* }; done
  set +f
  path=\${base%/}/\${path#* }
  case $path in *'*'* | *'?'* | *'['*) ;; *) [ -e "$root$path" ] || printf 'unread failed %s\\n' "$path" ;; esac
}
follow() {
  local line skipped path file
  set -f
  for line in $round; do
    set +f
    [ "\${line%% *}" = "$1" ] || continue
    line=\${line#* }; skipped=\${line%% *}; path=\${line#* }
    case $path in /*) ;; *) resolve ;; esac
    [ ! -d "$root$path" ] || path=\${path%/}/*
    for file in "$root"$path; do
      case $file in *~ | */'#'*'#') continue ;; esac
      case $skipped in *",.\${file##*.},"*) continue ;; esac
      case $seen in *"$newline$file$newline"*) continue ;; esac
      if [ ! -f "$file" ]; then closed "$file"
      elif [ $left = 0 ]; then printf 'unread large %s\\n' "\${file#"$root"}"; break 2
      else set -- "$@" "$file"; seen=$seen$file$newline left=$((left - 1)); fi
    done
  done
  set +f
  look "$@"
}`;

/**
 * Prints the addresses and interfaces in a host's files, mounts and sockets; `$1` is prepended to each path. Changes nothing and contacts no
 * other host. A path that seems missing may be in an inaccessible directory, so its nearest existing ancestor is checked. The mount
 * table is read as a file, since accessing a mount whose server is gone would hang. Some busybox builds lack `netstat -p`.
 */
export const HOST_PINS_SCRIPT = `
export root="\${1-}"
${SCAN}
${NAMED_FILES}
closed() {
  folder=\${1%/*}
  while [ -n "$folder" ] && [ ! -e "$folder" ]; do folder=\${folder%/*}; done
  [ ! -d "$folder" ] || { [ -r "$folder" ] && [ -x "$folder" ]; } || printf 'unread denied %s\\n' "\${folder#"$root"}"
}
look() {
  source=$1 comment=$2 keys=$3 through=$4; shift 4
  given=$# kept=0
  for file do
    if [ ! -f "$file" ]; then closed "$file"
    elif [ ! -r "$file" ]; then printf 'unread denied %s\\n' "\${file#"$root"}"
    elif [ $kept = ${MAX_FILES} ]; then file=\${file%/*}; printf 'unread large %s\\n' "\${file#"$root"}"; break
    else set -- "$@" "$file"; kept=$((kept + 1)); fi
  done
  shift $given
  [ $# != 0 ] || return 0
  seen="$seen$*$newline"
  case $source in
    ${[...NAMERS].join(" | ")}) sift "$source" "$comment" "$keys" "$through" "$@" ;;
    *) scan "$source" "$comment" "$keys" "$through" "$@" ;;
  esac
}
${SCANS.join("\n")}
while [ -n "$named" ]; do
  round=$named named=
${FOLLOWS.join("\n")}
done
unset IFS
{
  awk '$3 ~ /^(nfs|cifs|smb|ceph|fuse[.](ceph|glusterfs|sshfs))/ {
    print "\\001Mount " $2; printf "%s %s ", $1, $3
    count = split($4, options, ","); for (at = 1; at <= count; at++) if (options[at] ~ /^(addr|port|proto)=/) printf ",%s", options[at]
    print "" }' "$root/proc/mounts" ||
    printf '\\001failed\\n'
} 2>/dev/null | scan mounts '' '' ''
if sockets=$(ss -tulnp 2>/dev/null || netstat -tulnp 2>/dev/null || netstat -tuln 2>/dev/null); then
  printf '%s\\n' "$sockets" | awk '$1 ~ /^(tcp|udp)/ { if (++count > ${MAX_SOCKETS}) { print "unread large sockets"; exit }; print "socket " $0 }'
else echo 'unread no-tool sockets'; fi
echo end
`;

const GO_HEAD = (kind: string): string =>
  `{{range .items}}{{"\\x01"}}${kind} {{.metadata.namespace}}/{{.metadata.name}}{{"\\n"}}`;
const JSON_HEAD = '{range .items[*]}{"\\x01"}{.kind} {.metadata.namespace}/{.metadata.name}{"\\n"}';

/** k3s keeps `NodeHosts` up to date by itself (pkg/node/controller.go, updateCoreDNSConfigMap). */
const CONFIG_MAPS = `${GO_HEAD("ConfigMap")}{{range $key, $text := .data}}{{if ne $key "NodeHosts"}}{{$key}}: {{$text}}{{"\\n"}}{{end}}{{end}}{{end}}`;
/** Only manually written ones: the endpoints of pods and API servers are updated automatically. */
const ENDPOINTS = `${GO_HEAD("EndpointSlice")}{{if ne .metadata.name "kubernetes"}}{{range .endpoints}}{{if not .targetRef}}addresses: {{.addresses}}{{"\\n"}}{{end}}{{end}}{{end}}{{end}}`;
/** A Service can choose the interface on which kube-vip holds its address. */
const SERVICE_INTERFACE = "interface: {.metadata.annotations.kube-vip\\.io/serviceInterface}";
const SPECS = `${JSON_HEAD}{.spec} {.specs} {.parameters} {.status.loadBalancer}{"\\n"}${SERVICE_INTERFACE}{"\\n"}{end}`;
const CALICO_NODES = `${JSON_HEAD}projectcalico.org/IPv4Address: {.metadata.annotations.projectcalico\\.org/IPv4Address}{"\\n"}{end}`;
const OF_JSON = words({ ...OBJECT_SYNTAX, comment: "" });

/** Ends the script unless the API server answers. `api-resources` fails if one API is stale, but lists the others first. */
const OPEN_CLUSTER = `
can_ask || { echo 'unread no-tool Kubernetes'; echo end; exit 0; }
offered=$(ask --cache-dir=/dev/null api-resources -o name)
[ -n "$offered" ] || { echo 'unread failed Kubernetes'; echo end; exit 0; }
among() {
  found=
  for name in $offered; do case " $* " in *" $name "*) found=$found,$name ;; esac; done
  echo "\${found#,}"
}`;

/**
 * The same for the objects of the host's cluster, in at most sixteen kubectl calls, each with the timeout of `ask`. Secrets are never
 * requested. Without a cache directory kubectl writes nothing.
 */
export const CLUSTER_PINS_SCRIPT = `
${SCAN}
${ASK_KUBECTL}
${OPEN_CLUSTER}
wanted=$(among ${OBJECT_RESOURCES.join(" ")})
get() { ask --cache-dir=/dev/null get "$1" -A -o "$2" || printf '\\n\\001failed\\n'; }
get configmaps 'go-template=${CONFIG_MAPS}' | scan ConfigMaps ${words(OBJECT_SYNTAX)}
get endpointslices 'go-template=${ENDPOINTS}' | scan EndpointSlices ${OF_JSON}
get "$wanted" 'jsonpath=${SPECS}' | scan 'volumes, services, policies and workloads' ${OF_JSON}
case $wanted in *projectcalico*) get nodes 'jsonpath=${CALICO_NODES}' | scan Nodes ${OF_JSON} ;; esac
${PRINT_POOLS}
${PRINT_POD_NETWORK}
echo end
`;

/** Only the load balancers, for `parsePools`. It prints none if no Service uses one. The first request is not retried, so a dead API costs little. */
export const POOLS_SCRIPT = `
${ASK_KUBECTL}
ask get --raw /version >/dev/null || exit 0
used=$(ask --cache-dir=/dev/null get services -A -o 'jsonpath={.items[?(@.spec.type=="LoadBalancer")].metadata.name}') || exit 0
[ -n "$used" ] || { printf 'pools \\nend\\n'; exit 0; }
${OPEN_CLUSTER}
${PRINT_POOLS}
echo end
`;
