import { describe, expect, it } from "vitest";
import { findSecretInCommand, holdsSecret, maskForReview } from "./for-review.js";

/** `§` stands for a secret. `hush` looks like any word, so only its place can tell. */
function expectHidden(path: string, text: string): void {
  for (const secret of ["hush", "hush-4711", "Hu5hhush"]) {
    const real = text.replaceAll("§", secret);
    expect(maskForReview(path, real) ?? "").not.toContain("hush");
    expect(holdsSecret(path, real)).toBe(true);
  }
}

describe("In a data file", () => {
  it.each([
    ["frr.conf", " ip ospf authentication-key §\n isis password md5 §\n neighbor 10.0.0.1 password §"],
    [
      "frr.conf",
      " area-password clear §\n key-string §\n ip ospf message-digest-key 1 md5 §\nenable password 8 §",
    ],
    ["frr.conf", " ip rip authentication string §\n ip nhrp authentication §"],
    ["bird.conf", 'protocol bgp { password "§"; }'],
    ["haproxy.cfg", "  user ops insecure-password § groups a\n  stats auth ops:§"],
    [
      "snmpd.conf",
      "rocommunity § 10.0.0.0/24\ncom2sec ro default §\ncreateUser a SHA § AES §\ntrap2sink nms §",
    ],
    ["redis.conf", "requirepass §\nmasterauth §\nuser ops on >§ ~* +@all"],
    ["keepalived.conf", "authentication { auth_type PASS auth_pass § }"],
    ["nslcd.conf", "bindpw §\nrootpw §"],
    ["upsmon.conf", "MONITOR ups@nas 1 watcher § secondary"],
    ["iscsid.conf", "node.session.auth.password_in = §"],
    ["targets.conf", "incominguser ops §"],
    ["fstab", "//nas/a /a cifs user=a,password=§,uid=7 0 0"],
    ["fstab", "//nas/a /a cifs user=a%§,uid=7 0 0"],
    ["fstab", "curlftpfs#a:§@nas /a fuse defaults 0 0"],
    ["squid.conf", "cache_peer up parent 3128 0 login=a:§"],
    ["app.xml", '<password>§</password>\n<property name="db.password" value="§"/>'],
    ["app.php", "define('DB_PASSWORD', '§');\n$a = ['secret' => '§'];"],
    ["app.toml", '[db]\ndsn = "a:§@tcp(db)/a"\napi_key = "§"'],
    ["app.env", "DBPASS=§\nexport A_TOKEN='§\n§'\nURL=https://a:§@b/"],
    ["app.conf", "port=1\npassword: |\n  §\n"],
    ["config.json", '{ "auths": { "r.lan": { "auth": "§" } } }'],
    ["pod.yaml", "env:\n  - name: DB_PASSWORD\n    value: §\ndata:\n  redis.conf: |\n    requirepass §"],
    ["a.service", "[Service]\nEnvironment=PGPASSWORD=§\nExecStart=/bin/redis-cli -a § ping"],
    ["cron.d/a", "0 3 * * * root mysqldump -u a -p§ db"],
    ["fstab", "//nas/a /a cifs user=a,password=$§ 0 0"],
    [
      "a.conf",
      "ssh-user = a\nproxy_password §\noption community '§'\nldap_default_authtok = §\npassword =\n  §",
    ],
    ["ppp/chap-secrets", "me * § *"],
    ["userlist.txt", '"ops" "§"'],
  ])("%s hides the secrets of %j", (name, text) => expectHidden(`/etc/${name}`, text));

  it.each([
    [
      "frr.conf",
      "route-map OUT permit 10\n set community 65000:100 no-export\n ip ospf authentication message-digest",
    ],
    ["nginx.conf", "proxy_pass http://backend;\nssl_certificate_key /etc/ssl/a.key;"],
    ["haproxy.cfg", "  server node001 10.0.0.1:80 cookie a check"],
    ["sshd_config", "PasswordAuthentication no\nPermitRootLogin prohibit-password\nCiphers aes256-ctr"],
    ["a.service", "[Service]\nExecStart=/usr/sbin/ufw allow in on enp3s0f1np1 to any port 6443"],
    ["site.nft", 'iifname "vlan1000" meta mark 0x00004000 accept'],
    ["sysctl.d/a.conf", "kernel.keys.maxkeys = 2000\nnet.ipv4.tcp_syncookies = 1"],
    ["bird.conf", "bgp_community.add((65000,1)); accept;"],
    ["sudoers.d/a", "ops ALL=(ALL) NOPASSWD: ALL"],
    ["postfix/main.cf", "smtp_sasl_password_maps = hash:/etc/postfix/sasl"],
    ["pam.d/common-password", "password requisite pam_deny.so"],
    ["a.py", '#!/usr/bin/python3\nfor key in d: os.system("reboot")'],
    ["nsswitch.conf", "passwd: files systemd\nhosts: files dns"],
    ["hosts", "10.0.0.5 keys.lan keys\n10.0.0.6 pass.lan pass"],
    ["ca.crt", "-----BEGIN CERTIFICATE-----\nMIIBmadeUp0123\n-----END CERTIFICATE-----"],
  ])("%s shows %j", (name, text) => {
    expect(maskForReview(`/etc/${name}`, text)).toBe(text);
    expect(holdsSecret(`/etc/${name}`, text)).toBe(false);
  });

  it.each(["allow-transfer { key xfer; };", "token: 3000", "// update your keys. See below"])(
    "%j does not make it private",
    (text) => {
      expect(holdsSecret("/etc/a.conf", text)).toBe(false);
    },
  );

  it("a word that looks like a password is hidden, but does not make the file private", () => {
    const text = "# the key is elsewhere\nlogin ops hT7xq2Lm\n";
    expect(maskForReview("/etc/a.conf", text)).toContain("login ops secret-not-copied");
    expect(holdsSecret("/etc/a.conf", text)).toBe(false);
  });
});

describe("In a script or a command", () => {
  it.each([
    "$IPMI -P §",
    "ipmitool -P§",
    "ss-server -k §",
    "mysqladmin password §",
    "keytool -storepass §",
    "# ucarp -p §",
  ])("the likely secret of %j is masked, but not refused", (written) => {
    const line = written.replace("§", "bluewalrus");
    expect(maskForReview("/opt/a.sh", line)).toBe(written.replace("§", "secret-not-copied"));
    expect(findSecretInCommand(line)).toBeNull();
  });

  it("a command inside a secret stays visible", () => {
    expect(maskForReview("/opt/a.sh", 'TOKEN="hush$(reboot)"')).toBe('TOKEN="secret-not-copied$(reboot)"');
  });

  it.each([
    "curl -fsS -u admin:§ https://a.lan",
    "docker run curlimages/curl -u admin:§ https://a.lan",
    "K3S_TOKEN=§ k3s agent -t §",
    "echo 'ops:§' | chpasswd",
    "printf %s § > /etc/agent.token",
    "echo 'requirepass §' >> /etc/redis.conf",
    "docker login -u a --password-stdin <<< §",
    "chpasswd <<END\nops:§\nEND",
    "cat > /etc/frr/frr.conf <<END\n isis password md5 §\nEND",
    "ipmitool -U a -P § power status; docker login -p '§' r.lan",
    "state=$(snmpget -v2c -c § sw sysName.0)",
    "htpasswd -bc /etc/users ops §; wpa_passphrase home §",
    "nmcli con modify home wifi-sec.psk §",
    "vtysh -c 'neighbor 10.0.0.1 password §'",
    `mysql -e "create user a identified by '§'"`,
    "kubectl create secret generic db --from-literal=url=§",
    `PASSWORD=\${1:-§}; : "\${DB_PASSWORD:=§}"`,
    "(echo §; echo §) | smbpasswd -s a",
    "curl https://a.lan/?key=§",
    "agent -p §§ --token §",
    "PASSWORDS=(§ §)",
    "agent --password '$§'",
  ])("the secret of %j is found", (line) => {
    expectHidden("/opt/a.sh", line);
    expect(findSecretInCommand(line.replaceAll("§", "hush"))?.before).not.toContain("hush");
  });

  it.each([
    "ufw allow from 10.0.0.0/24 to any port 6443 proto tcp",
    "firewall-cmd --permanent --add-port=8472/udp",
    "DEBIAN_FRONTEND=noninteractive apt-get install -t bookworm-backports -y wireguard-tools",
    "kubectl -n kube-system get secret k3s-serving",
    "docker run -u 1000:1000 --rm busybox true",
    "etcdctl --cert client.crt --key client.key endpoint health",
    'curl -H "Authorization: Bearer $(cat /run/token)" -u "a:$pass" https://a.lan',
    "sh -c 'agent --token $TOKEN'",
    'echo "$PASS" | docker login --password-stdin r.lan',
    "grep -q 'PasswordAuthentication no' /etc/ssh/sshd_config",
    'echo PING | redis-cli -a "$REDIS_PASS"',
    "ssh -p 2222 -o StrictHostKeyChecking=accept-new login.example.com true",
    "ssh -i /root/deploy.key auth-1 <<END\ncd $(pwd); ip link del br0\nEND",
    "systemctl --no-ask-password restart nginx; TOKEN= ./Migrate2024.sh",
    "sort --key=2 /etc/hosts",
    "echo 1 > /proc/sys/net/ipv4/ip_forward # as with sysctl -w a=1",
  ])("%j is shown and allowed", (line) => {
    const script = `#!/bin/sh\n${line}\n`;
    expect(maskForReview("/opt/rotate-keys", script)).toBe(script);
    expect(findSecretInCommand(line)).toBeNull();
  });
});
