import { programPaths } from "#model/index.js";

/**
 * Copies the settings of k3s and RKE2 with the survey's `copy`. A unit of k3s is followed to its environment files below `/etc`, and to the
 * YAML file that `--config` or `K3S_CONFIG_FILE` names. Drop-ins end in `.yaml` or `.yml`, in any case (k3s, pkg/configfilearg/parser.go).
 */
export const COPY_K3S = String.raw`
units=$(ls -d /etc/systemd/system/k3s*.service /etc/systemd/system/k3s*.service.d/*.conf 2>/dev/null)
variables=$({
  ls -d /etc/systemd/system/k3s*.service.env
  for file in $units; do
    name=$(echo "$file" | sed 's|.*/system/||; s|[.]service.*||')
    sed -n "s/%[Np]/$name/g; s/%n/$name.service/g; s|^EnvironmentFile=-*\(/etc/[A-Za-z0-9_./-]*\).*|\1|p" "$file"
  done
} 2>/dev/null | sort -u)
copy $units $variables
named=$(grep -h '^[^#]' /dev/null $units $variables 2>/dev/null | awk '{ gsub(/["\047\\=\r]/, " ")
  for (at = 1; at <= NF; last = $(at++)) if (last ~ /^(--config|-c|K3S_CONFIG_FILE)$/ && $at ~ "^/[A-Za-z0-9_./-]+[.]ya?ml$") print $at }')
for config in $(printf '%s\n' ${programPaths("configDir", "/config.yaml").join(" ")} $named | sort -u); do
  copy "$config" "$config".d/*.[yY][aA][mM][lL] "$config".d/*.[yY][mM][lL]
  copy "$config".d/.*.[yY][aA][mM][lL] "$config".d/.*.[yY][mM][lL]
done
`;
