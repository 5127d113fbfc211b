/** The default `--cluster-cidr` of k3s. */
export const DEFAULT_POD_CIDR = "10.42.0.0/16";
