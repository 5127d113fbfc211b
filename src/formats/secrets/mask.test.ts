import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { maskOutput, maskSecrets, maskState } from "./mask.js";
import { originalColumn } from "./masked-tree.js";
import { SECRET_MARK } from "./spans.js";

/** In the texts below, the text between `«` and `»` becomes one mark, and everything else is unchanged. */
function expectMasked(mask: (text: string) => string, written: string): void {
  for (const text of [written, written.replaceAll("\n", "\r\n")]) {
    const masked = text.replaceAll(/«[^»]*»/g, SECRET_MARK);
    expect(mask(text.replaceAll(/[«»]/g, ""))).toBe(masked);
    expect(mask(masked)).toBe(masked);
  }
}

const KEY = "yAnz5TF+lXXJte14tji3zlMNq+hd2rYUIgJBgB3fBmk=";

describe("In a command", () => {
  it.each([
    "tailscale up --authkey «hush» --auth-key=«hush» --accept-routes",
    "agent -x «hush» -p«hush» --enroll=«hush» join «hush» '«a b»' --at 10.0.0.1 eth0 /etc/agent.conf $IFACE",
    "curl -fsS -u «me:hush» https://ddns.example/«update?k=hush» «https://me:hush@ddns.example/»",
    'curl -H "«Authorization: Bearer hush»" -X POST',
    "sshpass -p «hush» «ssh» 10.0.0.9; mysql -p«hush»",
    "echo «hush» | openconnect --passwd-on-stdin; printf '«hush»' > /run/auth",
    "PHRASE=«hush» /usr/local/bin/unlock || true",
    "sudo env A=«hush» timeout 5 agent «hush»",
    "sh -c 'ip link set wan7 up; agent «hush»'",
    'logger "«got»$(unlock «hush»)" `unlock «hush»` && ip netns exec vpn agent «hush»',
    "wg set wg0 private-key <(echo «hush»)",
    "agent --id \\\n    «hush» \\\n    --next # «old token hush»",
    "ip xfrm «state» add «enc» «aes» «hush»",
    "cat <<< «hush» | agent",
    "k3s server -t «hush» --node-name one --vpn-auth=name=tailscale,joinKey=«hush»,controlServerURL=https://a.b",
  ])("only what cannot be a secret is shown: %s", (command) => {
    expectMasked((text) => maskSecrets("interfaces", text), `iface eth0 inet manual\n  post-up ${command}\n`);
  });

  it.each([
    "ip route add 10.9.0.0/16 via 10.0.0.1 table pass",
    "ip tunnel add gre1 mode gre remote 10.0.0.9 key 4711",
    "ip token set ::7 dev eth0",
    "iptables -t mangle -A pass -p tcp --dport 6443 -j ACCEPT",
    "echo +uplink > /sys/class/net/bond0/bonding/slaves",
    "[ -d /sys/class/net/key0 ] || /sbin/brctl addbr key0 2>&1",
    "systemctl restart dnsmasq",
  ])("text that readers understand is kept: %s", (command) => {
    expectMasked((text) => maskSecrets("interfaces", text), `iface key0 inet manual\n  up ${command}\n`);
  });
});

describe("In a file", () => {
  it.each([
    [
      "interfaces",
      "auto wlan0\n#«post-up agent hush»\n# up ip -4 route flush dev eth0\niface wlan0 inet static\n  wpa-ssid home\n  wpa-psk «hush and two»\n  wireless-key «s:hush»\n  bridge-ports key0 pass1\n  bond-ad-user-port-key 7",
    ],
    [
      "if-up.d/vpn",
      "X=«hush»\nif [ $IFACE = eth0 ]; then\n  agent «hush»\nfi\nnft -f - <<EOF\nflush ruleset\nEOF\nagent «hush»\n",
    ],
    [
      "netplan-without-suffix",
      `network:\n  ethernets:\n    key0:\n      addresses: [10.0.0.2/24] # office\n      ipv6-address-token: ::2\n  wifis:\n    wl0:\n      access-points:\n        "home": { password: "«hush»", band: 5GHz }\n        far: { password: «hush», band: 5GHz }\n        x:\n          auth:\n            key-management: eap\n            password: «hush, two» # «old psk hush»\n  tunnels:\n    gre0:\n      key: 4711\n    wg0:\n      keys:\n        private: «hush»\n      peers:\n        - keys:\n            public: ${KEY}\n            shared: «hush»\n          keepalive: 25\n`,
    ],
    [
      "config.yaml",
      "x-one: &one «hush»\ntoken: *one\nt: «hush»\n# «agent-token: hush»\ntoken-file: /run/token\nsecrets-encryption: true\ndatastore-endpoint: postgres://k3s:«hu@sh»@db/k3s\nvpn-auth: name=tailscale,joinKey=«hush»\netcd-s3-secret-key: '«hu''sh»'\nkubelet-arg:\n- max-pods=200\n- some-password=«hush»\n",
    ],
    [
      "blocks.yaml",
      'token: |\n  «hush: 1»\n\n  «# hush»\nagent-token:\n  «hush»\n  «hush»\npsk: "«hush»\n  «hush»"\ntokens:\n- «hush»\n- «hush»\nsecrets: { a: «hush», b: [«hush»] }\nnode-ip: 10.0.0.2\n',
    ],
    [
      "stray.yaml",
      "token:\n«hush4711»\nnode-ip: 10.0.0.2\n«hush4711»\npasswrd: «hush»\npsk: #«hush»\n10.0.0.3\n",
    ],
    ["network", "config interface wan\n\tlist sendopts '90:«0a1b»'\n\toption passgroup «hush»\n"],
    ["broken.yaml", "a: [b\n\tpassword: «hush»\n]\ntoken: «*hush»\n"],
    [
      "home.nmconnection",
      "[wifi-security]\nkey-mgmt=wpa-psk\npsk = «a # hush'»\n#«psk=hush»\n«hush4711»\n[ipv6]\ntoken=::7\n[macsec]\nmka-cak=«hush»\n[vpn-secrets]\nform:main=«hush»\n[pppoe]\npassword=«hush»\npassword-flags=0\n",
    ],
    [
      "k3s.service",
      "[Service]\nDescription=It's k3s\nEnvironment=\"A=1 K3S_TOKEN=«hush»\"\nExecStartPre=/bin/sh -xc '! /usr/bin/systemctl is-enabled --quiet nm-cloud-setup.service 2>/dev/null'\nExecStartPre=-/opt/enroll «hush»\nExecStart=/usr/local/bin/k3s \\\n    server \\\n\t'--token' \\\n\t'«hush»' \\\n\t'--secrets-encryption' \\\n\t'--agent-token=«hush»' \\\n\t'--node-ip=10.0.0.2' $MORE \\\n\n",
    ],
    [
      "override.conf",
      "[Service]\nExecStart=k3s server \\\n# «--disable traefik»\n; off \\\n  --datastore-endpoint=postgres://db/k3s?a=b&password=«hush»&c=d --flannel-iface uplink\nUser=root\n",
    ],
    [
      "default/k3s",
      "K3S_TOKEN='«hush»'\nK3S_URL='https://10.0.0.1:6443'\nMORE=\"-t «hush» --node-ip 10.0.0.2\"\nDB_PASSWORD='«hush»\n«hush»'\nA=1\n",
    ],
    [
      "wg0.netdev",
      `[WireGuard]\nPrivateKey=«hush=»\nPrivateKeyFile=/etc/wg.key\n[WireGuardPeer]\nPresharedKey = «hush»\nPublicKey=${KEY}\n; «PrivateKey=hush»\n«${KEY}»\n[Tunnel]\nKey=4711\nRemote 10.0.0.9\nstray «hush»\n«hush4711»\n`,
    ],
    [
      "network",
      "config interface 'token'\n\toption proto 'pppoe'\n\toption password '«hush two»'\n\toption ikey '4711'\nconfig wifi-iface\n\toption encryption 'psk2'\n\toption key \"«12345678»\" # attic\n\toption 'private_key' «hush»\n\toption psk «one» «too-many»\n\toption pin '«hu»'\\''«sh»'\n",
    ],
    [
      "router.rsc",
      '/interface pppoe-client\nadd interface=ether1 name=key1 \\\n    password=«hush» user=me\nadd password=\\\n    «hush» user=me\n/interface wireguard\nadd private-key="«hu»\\\n    «sh»" name=wg0\n/system script\nadd source="/tool fetch url=\\"https://me:«hush»@a.b/\\" password=\\"«hush»\\""\n',
    ],
    ["cluster.fw", "[ALIASES]\nkey-server 10.0.0.5 # vault\n[RULES]\nIN ACCEPT -p udp # «psk hush»\n"],
    [
      "configuration.nix",
      `{ config, ... }: let t = "«hush»"; in {\n  # «psk = "hush";»\n  networking.interfaces.key0.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];\n  networking.wireless.networks."home".psk = lib.mkForce "«hu\\"sh»";\n  my.secrets = { a = { "b" = "«hush»"; }; c = [ "«hush»" ]; };\n  sops.secrets."k3s/token".owner = "root";\n  services.k3s = { token = t; tokenFile = "/run/token"; role = "server"; };\n  services.k3s.extraFlags = "--node-ip=\${ip "a"} -t «hush» --token \\"«hush»\\"";\n  more = [ "--token" "«hush»" "--node-ip" ];\n  environment.etc."wg.key".text = ''«hush»\${x}'';\n  x = ''\n    PrivateKey = «hush»\n  '';\n  networking.localCommands = ''\n    ip route add \${net} dev uplink\n    \${pkgs.curl}/bin/curl -u «me:hush» ''\${URL}\n  '';\n}\n`,
    ],
    [
      "other.conf",
      "a\n«-----BEGIN PRIVATE KEY-----»\n«hush»\n«-----END PRIVATE KEY-----»\nb «K10deadbeefdeadbeefdead::server:hush»\nurl https://hooks.example/services/«T0123456789abcdefG»\n",
    ],
    [
      "zone.xml",
      '<zone>\n<!-- «from 3f2a9c41d07be5566a18c0de94b7712ab3c8e0f5» -->\n<description>Ticket key: «NET-142»</description><short>key="«a b»</short>\n<interface name="key"/><log prefix="psk=«hush»" token="«hush»"/><password>«hush»</password>\n</zone>\n',
    ],
    [
      "netplan.yaml",
      "network:\n  vlans:\n    secrets:\n      id: 40\n      link: uplink\n      auth: { password: «hush» }\n  bonds: { tokens: { interfaces: [left] } }\nsecrets:\n  id: «40»\n",
    ],
    [
      "user.rules",
      '-A X -m comment --comment "its key=" -j DROP\n-A X -m comment --comment "psk=«hush»" -j DROP\n',
    ],
    [
      "rules.v4",
      '-A X -m comment --comment "password md5 «hush»" -j DROP\n-A X -m comment --comment "key chain of the router"\n',
    ],
  ])("%s, secrets are masked, and lines and everything else are kept", (path, text) => {
    expectMasked((each) => maskSecrets(path, each), text);
  });

  it("a location after a secret keeps its column", () => {
    const text =
      "[Service]\nExecStart=k3s server -t hush --token hush-and-much-longer-than-a-mark --node-ip 1\n";
    const columnIn = (each: string): number => (each.split("\n")[1]?.indexOf("--node-ip") ?? 0) + 1;
    const original = originalColumn("k3s.service", text);
    expect(original(2, columnIn(maskSecrets("k3s.service", text)))).toBe(columnIn(text));
    expect([original(2, 11), original(1, 40)]).toEqual([11, 40]);
  });
});

describe("In the files of servers and mounts", () => {
  it.each([
    ["fstab", `//nas/a /a cifs user=a,password=«x'y"z;b=c&-d»,uid=7 0 0`],
    ["fstab", "//nas/a /a cifs user=a%«x,,hush»,credentials=/root/.smb 0 0"],
    ["fstab", "//a:«hush»@nas/a /a smbfs rw 0 0\na:«hush»@nas /b fuse.curlftpfs proxy_user=a:«hush»,rw"],
    ["fstab", "mfs:/ /a moosefs mfsmd5pass=«hush» 0 0\nb /b fuse.s3fs use_sse=«custom:hush» 0 0 # old"],
    ["fstab", "u@nas:/ /a fuse.sshfs ssh_command=«sshpass\\040-p\\040hush»,StrictHostKeyChecking=no 0 0"],
    ["fstab", "u@nas:/a@b /a fuse.sshfs IdentityFile=/root/k 0 0\nkeyserver:/a /b nfs sec=krb5,user 0 0"],
    [
      "dhcpd.conf",
      'key «a {»\n  algorithm hmac-md5; secret «hush»;\n}\nkey «b {»\n  secret\n    "«hush==»";\n}',
    ],
    ["dhcpd.conf", 'host a { option ipxe.password "«hush»"; }'],
    [
      "dhcpd.conf",
      'option root-path "iscsi:«a:hush»@10.0.0.5::::iqn.a";\nfilename "iscsi:10.0.0.5::::iqn.a";',
    ],
    ["kea-dhcp4.conf", '// Kea\n{ "lease-database": {\n  "password":\n    "«hush»",\n  "port": 3306 } }'],
    ["dnsmasq.conf", "dhcp-option=encap:175, 191, «hush»\ndhcp-option=242,MCPORT=1719,PROCPSWD=«2723»"],
    ["rules.v4", "-A INPUT -p tcp -m multiport --dports 175,191,200 -j ACCEPT"],
  ])("only the secrets are masked: %s with %j", (path, text) => {
    expectMasked((each) => maskSecrets(path, each), `${text}\n`);
  });
});

describe("In output", () => {
  it.each([
    "# k3s agent -t «hush» --server https://10.0.0.1:6443",
    "$ curl -u me:«hush» -H 'Authorization: Bearer «hush»' https://«hush»@a.b/",
    "$ sshpass -p «hush» ssh a; mysql -u me -p«hush»",
    'VRRPv2, Advertisement, vrid 51, authtype simple, addrs: 10.0.0.9 auth "«hush»"',
    "    auth_pass «hush»",
    " isis password md5 «hush»",
    " isis password clear «Hush-1»",
    "warning: eth0: post-up cmd 'agent «hush»' failed: returned 1",
    'level=error msg="Node password rejected, failed to get token: connection refused" password=«hush»',
    "# cat /etc/machine-id\n0123456789abcdef0123456789abcdef",
  ])("secrets are masked, and sentences stay: %s", (text) => {
    expectMasked(maskOutput, text);
  });

  it("only the remarks in a host's state are searched", () => {
    expectMasked(
      maskState,
      '-A X -m comment --comment "psk=«hush»" -j ACCEPT\n-A X -m comment --comment "default/sealed-secrets:http has no endpoints"\n{"meta": {"key": "iifname"}, "comment": "token «hush1»", "comment": "password sha256 7 «hush»", "ifalias":"password: «hush1»"}\n',
    );
  });
});

describe("Masking", () => {
  const PATHS = ["a.yaml", "a.nix", "a.sh", "a"];
  const PARTS = `"|'|''|\${|}|{|[|]|\\|\n|\r\n| |  |#|:|: |=|;|,|- |$(|)|\`|<<|token|--token|-t|up |sh -c |x|://|@|&|*`;

  it("keeps the lines of any text", async () => {
    const text = fc.array(fc.constantFrom(...PARTS.split("|"), "|"), { maxLength: 30, size: "max" });
    await fc.assert(
      fc.property(fc.constantFrom(...PATHS), text, (path, parts) => {
        const ends = (each: string): string => each.replaceAll(/[^\r\n]/g, "");
        expect(ends(maskSecrets(path, parts.join("")))).toBe(ends(parts.join("")));
      }),
      { numRuns: runs(1000) },
    );
  });
});

describe("A Kubernetes Secret in a manifest", () => {
  it("has all its values masked, whatever their keys are called", () => {
    const text =
      "data:\n  DATABASE_URL: cG9zdGdyZXM=\nstringData: { a: hunter22 }\nkind: Secret\n---\nip: 10.0.0.5\n";
    expect(maskSecrets("app.yaml", text).match(/cG9z|hunter|10\.0\.0\.5/g)).toEqual(["10.0.0.5"]);
  });
});

describe("A password that nothing names", () => {
  it.each([
    "ipmi admin:«bluewalrus»",
    "iDRAC 10.0.9.5 root/«calvin»",
    "switch login: netops / «hunter22»",
    "Bob's PDU (ADMIN:«apc-apc»)",
    "guest wifi «Sunflower77»",
    "was «Otter-Quilt-5521».",
    "old «hunter2024»",
    "rancher admin / «bluewalrus»",
    "nas monitor:«s3cr3tpw»",
    "«hT7xq2Lm»",
    "console cable in the drawer, «Summer2024!»",
    "check with redis-cli auth «bluewalrus»",
    "login admin / «secret»",
    "login: admin «tiger»",
    "default login ubnt/«ubnt»",
    "ipmi ADMIN «ADMIN»",
    "root/«toor»",
    "root «hunter2»",
    "web ui: admin / «changeme» (change it)",
    "user/pass: bob/«tiger»",
    "user: bob p: «x»",
    "wifi: HomeNet / «sunflower»",
    "password on eth0 is «tiger»",
    "mot de passe: «tigre»",
    "«tiger» is the root password",
  ])("is masked in the comment %j, in every kind of file", (comment) => {
    for (const [path, text] of [
      ["interfaces", `# ${comment}\niface eth0 inet dhcp\n`],
      ["hosts", `10.0.9.5 bmc # ${comment}\n`],
      [
        "keepalived.conf",
        `! ${comment}\nvrrp_instance A {\n  priority 100 ! ${comment}\n}\n`.replace(/ ! check.*/, ""),
      ],
      ["a.yaml", `network: # ${comment}\n  version: 2\n`],
      ["a.nix", `{ /* ${comment} */ }\n`],
      ["a.xml", `<zone><!-- ${comment} --></zone>\n`],
    ] as const)
      expectMasked((each) => maskSecrets(path, each), text);
  });

  it.each([
    "uplink to Catalyst2960 GigabitEthernet0/1, was Ethernet48",
    "Ansible managed: modified on 2024-03-01 by bob on Bastion01",
    "admin network via core-sw-02, admin/mgmt only",
    "admin: Alice <alice42@example.com>",
    "ipmi is on switch01 port 3 (VLAN100), see INC0012345",
    "iDRAC9 of the PowerEdge730 shares the ConnectX4",
    "VLAN for admin/management",
    "admin access from dc1-fw1, k3s1node and enp3s0f1np1",
    "chown root:netdev, root/sudo only",
    "was 10.0.0.7 until commit 3f2a9c41, was enp3s0f1",
    "Intel X520-DA2, i40e 2.22.18, Port-Channel-10, MikroTik CRS326, RTL8125B",
    "user:1000 runs the exporter on admin:9100",
    "is this 10GbE? 802.3ad needs layer3+4!",
    "login node for the lab, admin/mgmt",
    "ipmi admin network",
    "login root only",
    "root bridge, see admin switch2",
    "this is the password",
  ])("is not seen in the harmless comment %j", (comment) => {
    expectMasked((each) => maskSecrets("interfaces", each), `# ${comment}\n`);
  });

  it.each([
    [
      "keepalived.conf",
      `vrrp_script a {\n  script "/usr/bin/redis-cli -h 10.0.0.5 -a «hush» ping"\n}\nvrrp_script b { script "/usr/bin/killall -0 haproxy" }\nvrrp_instance A {\n  authentication { auth_type PASS auth_pass «hush» }\n  notify_master "/opt/fence -p «bluewalrus» --now"\n  notify /opt/page.sh «hT7xq2Lm»\n  notify_fault "/usr/bin/ipmitool -U a -P '«hush»' power off"\n}\nMISC_CHECK { misc_path "/usr/bin/snmpget -v2c -c «hush» 10.0.0.1 up" }\n`,
    ],
    [
      "keepalived.conf",
      `$DBPW=«hush»\nscript "curl -d 'token=«hT7xq2Lm»&user=a' https://a.lan"\nscript "/etc/keepalived/check.sh 10.0.0.1 «hush»"\nnotify_master "/opt/a.sh MASTER"\nscript "curl -H 'X-Api-Key: «hush»' https://a.lan/healthz"\nscript "echo 'AUTH «hush»' | nc 10.0.0.1 6379"\n`,
    ],
    ["k3s.service.env", "K3S_DATASTORE_ENDPOINT='k3s:«hush»@tcp(db)/k3s'\nDBPASS=«hush»\nBYPASS=proxy\n"],
    ["a.nix", `{ services.frr.config = ''\n ip ospf authentication-key «hush»\n''; }\n`],
    ["a.network", "[Network]\nDescription=BMC admin:«hush»\n"],
    ["a.network", "[Network]\nDescription=modem, pw: «x»\nDescription=password is in the vault\n"],
    ["hosts", "10.0.0.5 nas # Bob's pw: «x»\n10.0.0.6 pdu # Bob's, user bob pass «tiger»\n"],
    [
      "rules.v4",
      '-A X -m comment --comment "password is «tiger»"\n-A X -m comment --comment "let DNS pass through"\n',
    ],
    ["firewall", "config rule\n\toption description 'ilo root/«hush»'\n"],
    [
      "rules.v4",
      '-A X -m comment --comment "ipmi admin:«hush»" -j ACCEPT\n-A X \\\n ! -s 10.0.0.1 -j DROP\n',
    ],
    ["user.rules", "### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in comment=«726f6f743a68757368»\n"],
    ["zone.xml", "<zone><description>ipmi admin:«hush»</description></zone>\n"],
    ["pod.yaml", "command:\n- redis-cli -a «hush» ping\nenv:\n- name: bgp_peerpass\n  value: «hush»\n"],
    [
      "vip.yaml",
      '- name: bgp_peers\n  value: "10.0.0.1:65000:«hush»:false,10.0.0.2:65000::false,[fd00::1]:65000:«hush»:true"\n',
    ],
    ["compose.yaml", "ports: [10.0.0.1:8080:80]\n"],
  ])("is masked by its place in %s", (path, text) => {
    expectMasked((each) => maskSecrets(path, each), text);
  });

  it("is masked in the alias of an interface, but the name of a Service is not", () => {
    expectMasked(maskState, '{"ifalias":"ipmi admin:«hush»"}\n--comment "web/admin:http has no endpoints"\n');
  });
});

it("Output loses a secret in a YAML block, and keeps any other block", () => {
  const block = (key: string) => `$ cat config.yaml\n${key}: |\n  Blue7Walrus42x\nnode-ip: 10.0.0.1\n`;
  expect(maskOutput(block("token"))).toMatch(/^token: .*\n {2}secret-not-copied\nnode-ip: 10.0.0.1$/m);
  expect(maskOutput(block("motd"))).toBe(block("motd"));
});
