import { STORAGE_ROUTE } from "./nodes.js";

/** The node that leases its address from the router: its file and its lease. */
export const LEASED = {
  name: "node-5",
  mac: "02:00:00:07:00:15",
  file: "/etc/systemd/network/10.network",
  text: `[Match]\nName=eth0\n\n[Network]\nDHCP=yes\n${STORAGE_ROUTE.networkd}`,
};

/** The configuration of a router's busybox udhcpd, with one address reserved for one NIC. */
export function leaseServer(folder: string, address: string): string {
  return `interface lan
start 10.7.0.200
end 10.7.0.209
static_lease ${LEASED.mac} ${address}
lease_file ${folder}/leases
pidfile ${folder}/udhcpd.pid
option subnet 255.255.255.0
option router 10.7.0.1
option lease 3600
`;
}
