/** The value of every secret in these files. */
export const SECRET = "S3cr3t";

/** Host files in their native formats, each with its hard-coded addresses: `LINE KIND KEY ADDRESS...`. Comments mention `10.0.0.99`. */
export const PINNING_FILES: Readonly<Record<string, readonly [text: string, ...named: string[]]>> = {
  "/etc/dnsmasq.d/lan.conf": [
    `# address=/old.lan/10.0.0.99
address=/shop.lan/10.0.0.12
dhcp-host=aa:bb:cc:00:00:01,server,10.0.0.1 # was 10.0.0.99
dhcp-range=10.0.0.100,10.0.0.199,255.255.255.0,12h
server=/corp/10.0.0.53#5335
txt-record=${SECRET}.lan,10.0.0.7
address=/ads.example/0.0.0.0
`,
    "2 dns address 10.0.0.12",
    "3 dhcp dhcp-host 10.0.0.1",
    "4 dhcp dhcp-range 10.0.0.100 10.0.0.199",
    "5 resolver server 10.0.0.53",
    "6 dns - 10.0.0.7",
  ],
  "/etc/config/dhcp": [
    "config host\n\toption name 'domain'\n\toption ip '10.0.0.1'\n\nconfig domain\n\toption name 'shop'\n\toption ip '10.0.0.2'\n",
    "3 dhcp host 10.0.0.1",
    "7 dns domain 10.0.0.2",
  ],
  "/etc/unbound/unbound.conf.d/lan.conf": [
    'server:\n  access-control: 10.0.0.0/24 allow\n  local-data: "n1.lan. A 10.0.0.1"\nforward-zone:\n  forward-addr: 10.0.0.53@853\n',
    "2 access access-control 10.0.0.0/24",
    "3 dns local-data 10.0.0.1",
    "5 resolver forward-addr 10.0.0.53",
  ],
  "/etc/bind/named.conf.options": [
    `/* 10.0.0.99
   10.0.0.99 */ acl lan { 10.0.0.0/24; /* 10.0.0.99 */ 10.0.1.1; };
key "k" { secret "${SECRET}"; }; // 10.0.0.99 /* no block
forwarders {
  10.0.0.53;# 10.0.0.99
};
`,
    "2 access acl 10.0.0.0/24",
    "2 access acl 10.0.1.1",
    "5 resolver forwarders 10.0.0.53",
  ],
  "/etc/bind/db.lan": [
    "n1 300 IN A 10.0.0.1;10.0.0.99\r\npassbolt IN A 10.0.0.2\r\n",
    "1 dns - 10.0.0.1",
    "2 dns - 10.0.0.2",
  ],
  "/etc/pihole/custom.list": ["10.0.0.1 n1.lan", "1 dns - 10.0.0.1"],
  "/etc/pihole/pihole.toml": [
    `[dns]\n  port = 53\n  hosts = [\n    "10.0.0.1 n1.lan"\n  ]\n[dhcp]\n  hosts = [\n    "aa:bb:cc:00:00:02,10.0.0.2,n2"\n  ]\n[webserver.api]\n  pwhash = "${SECRET}"\n`,
    "4 dns dns 10.0.0.1",
    "8 dhcp dhcp 10.0.0.2",
  ],
  "/etc/dhcp/dhcpd.conf": [
    "subnet 10.0.0.0 netmask 255.255.255.0 {\n  host n1 { hardware ethernet aa:bb:cc:00:00:01; fixed-address 10.0.0.1; }\n}\n",
    "1 dhcp subnet 10.0.0.0",
    "2 dhcp fixed-address 10.0.0.1",
  ],
  "/etc/kea/kea-dhcp4.conf": [
    `{ "subnet": "10.0.0.0/24", "password": "${SECRET}", // 10.0.0.99
  "option-data": [{ "name": "routers", "data": "10.0.0.254" }],
  "reservations": [{ "hw-address": "aa:bb:cc:00:00:01", "ip-address": "10.0.0.1" }] }
`,
    "1 dhcp subnet 10.0.0.0/24",
    "2 dhcp routers 10.0.0.254",
    "3 dhcp ip-address 10.0.0.1",
  ],
  "/etc/pve/corosync.conf": [
    "nodelist {\n  node {\n    name: pve1\n    ring0_addr: 10.0.0.1\n    ring1_addr: 10.9.0.1\n  }\n}\n",
    "4 corosync ring0_addr 10.0.0.1",
    "5 corosync ring1_addr 10.9.0.1",
  ],
  "/etc/pve/storage.cfg": [
    "nfs: backup\n\tserver 10.0.0.5\nrbd: pool\n\tmonhost 10.0.0.1 10.0.0.2:6789\n",
    "2 storage server 10.0.0.5",
    "4 ceph monhost 10.0.0.1 10.0.0.2",
  ],
  "/etc/ceph/ceph.conf": [
    "[global]\n; mon_host = 10.0.0.99\nmon_host = [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]\npublic_network = 10.0.0.1/24\n",
    "3 ceph mon_host 10.0.0.1 10.0.0.1",
    "4 ceph public_network 10.0.0.1/24",
  ],
  "/etc/exports": [
    "/srv 10.0.0.0/255.255.255.0(rw) 10.0.1.2(ro)\n",
    "1 nfs-export - 10.0.0.0/255.255.255.0 10.0.1.2",
  ],
  "/etc/fstab": [
    `10.0.0.5:/srv /mnt nfs defaults 0 0\n//10.0.0.6/2024 /smb cifs password=${SECRET} 0 0\n`,
    "1 storage - 10.0.0.5",
    "2 storage - 10.0.0.6",
  ],
  "/etc/keepalived/keepalived.conf": [
    "vrrp_instance api {\n  auth_pass 1.2.3.4\n  unicast_peer {\n    10.0.0.2 ! 10.0.0.99\n  }\n  virtual_ipaddress {\n    10.0.0.9/24 dev eth0\n  }\n}\n",
    "4 keepalived unicast_peer 10.0.0.2",
    "7 keepalived virtual_ipaddress 10.0.0.9/24",
  ],
  "/etc/hosts": [
    "127.0.0.1 localhost\n10.0.0.12 n12 v1.2.3.4 10.0.0.1.nip.io 10.0.0.1234 1234.0.0.1#10.0.0.99\n",
    "2 hosts - 10.0.0.12",
  ],
  "/etc/resolv.conf": [";nameserver 10.0.0.99\nnameserver 10.0.0.254\n", "2 resolver nameserver 10.0.0.254"],
  "/etc/chrony/chrony.conf": [
    "!server 10.0.0.99\nserver 10.0.0.254 iburst\nallow 10.0.0.0/24\n",
    "2 time server 10.0.0.254",
    "3 access allow 10.0.0.0/24",
  ],
  "/etc/rancher/k3s/registries.yaml": [
    `mirrors:\n  docker.io:\n    endpoint:\n      - "https://me:${SECRET}@10.0.0.5:5000/1234567"\n`,
    "4 registry endpoint 10.0.0.5",
  ],
  "/etc/rancher/rke2/config.yaml": [
    `token: ${SECRET}\nserver: https://10.0.0.1:9345\ntls-san:\n  - api.lan\n  - 10.0.0.9\n`,
    "2 cluster-config server 10.0.0.1",
    "5 cluster-config tls-san 10.0.0.9",
  ],
  "/home/a b/.kube/config": [
    `clusters:\n- cluster:\n    server: https://10.0.0.1:6443\nusers:\n- user:\n    client-key-data: ${SECRET}\n`,
    "3 kubeconfig server 10.0.0.1",
  ],
  "/var/lib/rancher/k3s/server/manifests/lb.yaml": [
    "env:\n- name: address\n  value: 10.0.0.9\n- name: other\n  value: 10.0.0.8\n---\naddresses:\n- 10.0.0.240-10.0.0.250\n",
    "3 kube-vip address 10.0.0.9",
    "5 manifest - 10.0.0.8",
    "8 metallb addresses 10.0.0.240-10.0.0.250",
  ],
  "/var/lib/rancher/k3s/server/manifests/metallb/pools/lan.yaml": [
    "addresses:\n- 10.0.0.230-10.0.0.239\n",
    "2 metallb addresses 10.0.0.230-10.0.0.239",
  ],
  "/etc/ufw/user.rules": [
    "### tuple ### allow tcp 22 0.0.0.0/0 any 10.0.0.0/24 in\n-A ufw-user-input -p tcp --dport 22 -s 10.0.0.0/24 -j ACCEPT\n",
    "2 firewall - 10.0.0.0/24",
  ],
  "/etc/haproxy/haproxy.cfg": [
    "  bind 10.0.0.9:6443\n  server s1 10.0.0.1:6443 check\n",
    "1 socket bind 10.0.0.9",
    "2 other server 10.0.0.1",
  ],
};
