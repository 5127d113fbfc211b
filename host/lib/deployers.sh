# shellcheck shell=dash
# What k3s and RKE2 deploy by themselves, and would deploy again over a change.
. lib/kubectl.sh
. lib/node.sh

# kube RUN UNIT deployers RESOURCE: prints `object NAMESPACE NAME OWNER-KIND OWNER RELEASE-NAMESPACE RELEASE` for each object. The owner is
# the one that wrangler notes (pkg/apply/desiredset_apply.go), and the release is Helm's.
kube_deployers() {
  local owner='.metadata.annotations.objectset\.rio\.cattle\.io/owner' release='.metadata.annotations.meta\.helm\.sh/release'
  kube_list object ".metadata.namespace .metadata.name $owner-gvk $owner-name $release-namespace $release-name" "$1" -A
}
# kube RUN UNIT charts: prints `chart NAMESPACE NAME RELEASE-NAMESPACE [unmanaged]` for each HelmChart. That annotation counts even if it is
# empty, which a JSONPath cannot tell (k3s-io/helm-controller, pkg/controllers/chart/chart.go).
kube_charts() {
  # shellcheck disable=SC2016 # these are variables of the template
  local marks='{{range $key, $value := .metadata.annotations}}{{if eq $key "helmcharts.helm.cattle.io/unmanaged"}}unmanaged{{end}}{{end}}'
  local row='{{printf "chart\t%s\t%s\t%s\t" .metadata.namespace .metadata.name (or .spec.targetNamespace .metadata.namespace)}}'
  if ask_api get helmcharts.helm.cattle.io -A -o "go-template={{range .items}}$row$marks{{\"\\n\"}}{{end}}"; then
    say "$out" | sed -n "/^chart$TAB/p"
  else
    case $out in *"doesn't have a resource type"*) ;; *) api_failed ;; esac
  fi
}
# kube RUN UNIT manifests: prints `applied|skipped ADDON PATH` for each manifest of this server. An Addon is named after its file, up to
# the first dot. A `.skip` in any directory counts (k3s, pkg/deploy/controller.go).
kube_manifests() {
  local folder
  open_node "$unit"
  folder=${tls%/server/*}/server/manifests
  [ -d "$folder" ] || return 0
  out=$(find -L "$folder/" ! -type d 2>&1) || fail "${out##*"$NL"}"
  say "$out" | awk -F / -v OFS="$TAB" '
    /\.skip$/ { skips[$NF] }
    $NF !~ /^\./ && tolower($NF) ~ /\.(ya?ml|json)$/ { files[$0] = $NF }
    END { for (path in files) { split(files[path], parts, "."); print ((files[path] ".skip") in skips ? "skipped" : "applied"), parts[1], path } }' | sort
}
