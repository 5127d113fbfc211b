import { SET_ETCD_HOST } from "#model/index.js";

/** The shell command prefix that queries the member on a k3s or RKE2 lab server. */
export const ETCDCTL = `${SET_ETCD_HOST}; cd /var/lib/rancher/*/server/tls/etcd && etcdctl --endpoints "https://$etcd_host:2379" --cacert server-ca.crt --cert client.crt --key client.key`;
