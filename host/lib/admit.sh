# shellcheck shell=dash
# Lets addresses that are no node's yet reach the tunnels of Calico.
. lib/kubectl.sh

# Puts these networks into `externalNodesList` of Calico's default FelixConfiguration, and of each that overrides that list. An annotation
# has those that were not there, so that a call without networks takes out only them.
kube_admit() {
  local word resource rows name version listed added
  for word; do
    case $word in *[!0-9./]*) word='' ;; esac
    say "$word" | grep -Eqx '[0-9]{1,3}(\.[0-9]{1,3}){3}/[0-9]{1,2}' || usage "expected IPv4 networks, found \`$*\`"
  done
  for resource in felixconfigurations.crd.projectcalico.org felixconfigurations.projectcalico.org ''; do
    [ -n "$resource" ] || { say no-felix && return; }
    ask_api get "$resource" -o 'jsonpath={range .items[*]}felix|{.metadata.name}|{.metadata.resourceVersion}|{.spec.externalNodesList[*]}|{.metadata.annotations.pointsman/admitted}{"\n"}{end}' && break
    case $out in *"doesn't have a resource type"*) ;; *) api_failed ;; esac
  done
  rows=$(say "$out" | grep '^felix|') || { say no-felix && return; }
  while IFS='|' read -r word name version listed added; do
    if [ "$name" = default ] || [ -n "$listed$added" ]; then
      ask_api patch "$resource" "$name" --type=merge -p "$(admit_patch "$version" "$listed" "$added" "$*")" </dev/null || api_failed
    fi
  done <<END
$rows
END
  say admitted
}
# admit_patch VERSION LISTED ADDED WANTED: with the version, the API refuses it if the object has changed since it was read.
admit_patch() {
  LISTED=$2 ADDED=$3 WANTED=$4 awk -v version="$1" '
    function put(network) { has[network] = 1; list = list (list == "" ? "" : ",") "\"" network "\"" }
    BEGIN {
      count = split(ENVIRON["LISTED"], words, " ")
      for (i = 1; i <= count; i++) if (!index(" " ENVIRON["ADDED"] " ", " " words[i] " ")) put(words[i])
      count = split(ENVIRON["WANTED"], words, " ")
      for (i = 1; i <= count; i++) if (!(words[i] in has)) { put(words[i]); added = added (added == "" ? "" : " ") words[i] }
      printf "{\"metadata\":{\"resourceVersion\":\"%s\",\"annotations\":{\"pointsman/admitted\":%s}},", version, (added == "" ? "null" : "\"" added "\"")
      printf "\"spec\":{\"externalNodesList\":%s}}", (list == "" ? "null" : "[" list "]")
    }'
}
