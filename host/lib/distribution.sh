# shellcheck shell=dash
# shellcheck disable=SC2034 # the scripts that use this file read these variables
# Where k3s, RKE2 and kubeadm keep their files by default. src/model/distribution.ts has the values.

# Sets unit and its defaults. Fails for any other unit.
open_unit() {
  unit=$1 brand=${1%%-*} env_prefix='' config_dir='' data_dir='' bin_dir='' kubeconfig='' etcd_tls='' etcd_authority='' etcd_client=''
  find_distribution "$unit"
}
