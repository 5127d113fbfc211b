import type { RealTool } from "./trial.js";

/** No udev runs, so neither `.link` files nor the `Type=` of a netdev are checked. */
export const NETWORKD: RealTool = {
  name: "systemd-networkd",
  dialect: "networkd",
  entry: "etc/systemd/network",
  host: { os: "debian", versions: { systemd: "252" } },
  hasReadOnlySys: true,
  quietMs: 500,
  start: `dbus-uuidgen >/etc/machine-id; mkdir -p /run/systemd/netif; chown systemd-network: /run/systemd/netif
SYSTEMD_LOG_TARGET=console /lib/systemd/systemd-networkd &
for round in $(seq 100); do [ -e /run/systemd/netif/state ] && break; sleep 0.1; done
sleep 1.2`,
};

const GENERATE = "chmod 600 /etc/netplan/*; /usr/libexec/netplan/generate";

/** No udev runs, so nothing is renamed; and a veth has no permanent MAC address to match. */
export const WITH_NETWORKD: RealTool = {
  name: "netplan with systemd-networkd",
  dialect: "netplan",
  entry: "etc/netplan",
  host: { os: "debian", versions: { netplan: "0.106", systemd: "252" } },
  hasReadOnlySys: true,
  quietMs: 400,
  start: `${GENERATE}
dbus-uuidgen >/etc/machine-id; mkdir -p /run/systemd/netif; chown systemd-network: /run/systemd/netif
SYSTEMD_LOG_TARGET=console /lib/systemd/systemd-networkd &
for round in $(seq 100); do [ -e /run/systemd/netif/state ] && break; sleep 0.1; done
sleep 0.5`,
};

/** The same with the other renderer. */
export const WITH_NETWORK_MANAGER: RealTool = {
  ...WITH_NETWORKD,
  name: "netplan with NetworkManager",
  quietMs: 200,
  start: `${GENERATE}
printf '[main]\\nplugins=keyfile\\nno-auto-default=*\\ndns=none\\nauth-polkit=false\\n' >/etc/NetworkManager/NetworkManager.conf
mkdir -p /run/dbus; dbus-uuidgen >/etc/machine-id; dbus-daemon --system --fork
NetworkManager --debug --log-level=WARN &
nm-online -q -s -t 20`,
  // NetworkManager also brings up NICs without a profile, and its link-local addresses and NIC order are random.
  normalise: (line) =>
    /169\.254\.|224\.0\.0\.0/.test(line)
      ? null
      : line.replace(/^(link e\w+ .*) up \w+/, "$1").replace(/ metric 10\d /, " metric 10x "),
};
