import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";
import { HOSTS, SmallHome } from "./small-home.js";

/** `n1` is a bastion in the subnet of the k3s server `n2` and its agent `n3`. The desk is in an office behind the router. */
const FILES = {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
  n1: { role: other, os: debian, ssh: root@n1, configuration: [{ ifupdown: n1/uplink, at: /etc/network/interfaces.d/10-uplink }] }
  n2: { role: node, os: ubuntu, ssh: ops@n2, configuration: [{ netplan: n2/netplan }, { k3s: n2/config.yaml }] }
  n3: { role: node, os: debian, ssh: root@n3, configuration: [{ networkd: n3/network }, { k3s: n3/config.yaml }] }
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24, 10.8.0.1/24], office: [10.9.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: gw, link: lan }] }
  office: { ports: [{ host: desk, link: eth0 }, { host: gw, link: office }] }
clusters:
  small: { servers: [n2], agents: [n3] }
`,
  "n2/config.yaml": "token: S3cr3t\ncluster-init: true\nnode-ip: 10.7.0.12\n",
  "n3/config.yaml": "token: S3cr3t\nserver: https://10.7.0.12:6443\nnode-ip: 10.7.0.13\n",
  "desk/interfaces": "auto eth0\niface eth0 inet static\n  address 10.9.0.90/24\n  gateway 10.9.0.1\n",
  "bastion.yaml": "version: 1\nchanges:\n  - renumber: { n1: 10.7.0.31 }\n",
  "subnet.yaml":
    "version: 1\nchanges:\n  - hosts: [n1, n2, n3]\n    renumber: { from: 10.7.0.0/24, to: 10.8.0.0/24 }\n    gateway: 10.8.0.1\n",
};

const FIRST = ["10.7.0.11", "10.7.0.12", "10.7.0.13"];
const MOVED = ["10.8.0.11", "10.8.0.12", "10.8.0.13"];
const APPLY = ["apply", "plan.json", "--yes", "--guarded", "--sync", "--log-watch", "0"];
/** cloud-init wrote the file of `n2`. */
const PLAN_SUBNET = "plan --refresh --change subnet.yaml -o plan.json --accept undone-address:cloud-init";
/** flannel's rule, which the stand-in for k3s lacks. Without it, pods do lose the old subnet. */
const MASQUERADE = "iptables -t nat -A POSTROUTING -s 10.42.0.0/16 ! -d 10.42.0.0/16 -j MASQUERADE";
const PROXY_COMMAND = "ProxyCommand ssh -F ssh.conf -W %h:%p bastion";

let home: SmallHome;
beforeEach(async () => {
  home = new SmallHome("wayin", FILES);
  await home.open();
  await home.on("n2", `${MASQUERADE}; systemctl start k3s`);
  await home.on("n3", `${MASQUERADE}; systemctl start k3s-agent`);
}, 900_000);
afterEach(() => home.remove(), 300_000);

/** Writes the operator's SSH config, which has another name for `n1` as a jump host. */
function configure(addresses: readonly string[], proxy = "ProxyJump bastion"): void {
  const hosts = HOSTS.map((host, at) => `Host ${host}\n  HostName ${addresses[at]}\n`).join("");
  const bastion = `Host bastion\n  HostName ${addresses[0]}\n  HostKeyAlias n1\n`;
  const lab = readFileSync(home.sshConfig, "utf8");
  writeFiles(home.desk, { "ssh.conf": `${hosts}${bastion}Host n2 n3\n  ${proxy}\n${lab}` });
}

async function expectRun(code: number, ...words: readonly string[]): Promise<string> {
  const ended = await home.run(...words, "--ssh-config", "ssh.conf");
  const text = ended.stdout + ended.stderr;
  console.log(`$ pointsman ${words.join(" ")}\n${text}`);
  expect(ended.code, text).toBe(code);
  return text.replace(/\s+/g, " ");
}

/** The connections of `n2` in one of the snapshots. */
function readTraffic(index: number): string {
  const snapshots = join(home.desk, "snapshots");
  const name = readdirSync(snapshots).sort().at(index) ?? "";
  return readFileSync(join(snapshots, name, "hosts/n2/traffic.json"), "utf8");
}

async function expectAddresses(addresses: readonly string[]): Promise<void> {
  const script =
    "ip -o -4 addr show dev eth0 | awk '{ print $4 }'; systemctl list-timers --no-legend 'pointsman*'";
  expect(await Promise.all(HOSTS.map((host) => home.on(host, script)))).toEqual(
    addresses.map((address) => `${address}/24`),
  );
}

it("A run follows its jump host to a new address and back, and stops first if a `ProxyCommand` would not", async () => {
  const moved = ["10.7.0.31", ...FIRST.slice(1)];
  configure(FIRST, PROXY_COMMAND);
  await expectRun(0, "plan", "--refresh", "--change", "bastion.yaml", "-o", "plan.json");
  expect(await expectRun(3, ...APPLY)).toContain("goes through `n1` at `10.7.0.11`");
  await expectAddresses(FIRST);
  configure(FIRST);
  expect(await expectRun(0, ...APPLY)).toMatch(/set `HostName 10\.7\.0\.31` for `?bastion/);
  await expectAddresses(moved);
  expect(readTraffic(0)).toMatch(/"client":"10\.7\.0\.11".*"wayIn":"login"/);
  // The node still lists the sessions from the old address, but no later snapshot does.
  expect(await home.on("n2", "ss -Htn state established dst 10.7.0.11")).toContain(":22");
  expect(readTraffic(-1)).not.toContain("10.7.0.11");
  configure(moved);
  await expectRun(0, "collect");
  expect(readTraffic(-1)).not.toContain("10.7.0.11");
  await expectRun(0, ...PLAN_SUBNET.split(" "));
  configure(moved, PROXY_COMMAND);
  expect(await expectRun(3, "rollback", "--yes")).toContain("goes through n1 at 10.7.0.31");
  configure(moved);
  await expectRun(0, "rollback", "--yes");
  await expectAddresses(FIRST);
});

it("A subnet moves with its jump host: also on `resume`, and back after the `HostName` lines were updated", async () => {
  configure(FIRST);
  await home.on("n2", "/usr/local/lib/k3s-standin/k3s etcd-snapshot save");
  await expectRun(0, ...PLAN_SUBNET.split(" "));
  const killWhenMoved = `"$@" & run=$!
while kill -0 $run && ping -c 1 -w 2 10.7.0.11 >/dev/null; do sleep 1; done
kill -KILL $run`;
  const program = [process.execPath, join(ROOT, "bin/pointsman"), ...APPLY, "--ssh-config", "ssh.conf"];
  const killed = await home.atDesk(["sh", "-c", killWhenMoved, "sh", ...program]);
  console.log(killed.stdout + killed.stderr);
  expect(killed.code, killed.stdout + killed.stderr).toBe(0);
  await expectRun(0, "resume", "--yes", "--sync");
  await expectAddresses(MOVED);
  configure(MOVED);
  await expectRun(0, "rollback", "--yes");
  await expectAddresses(FIRST);
});

it("A run on a node, under sudo in an SSH session from the office, does not wait for its own connections", async () => {
  const [desk, keys] = [home.desk, dirname(home.sshConfig)];
  const parts = ["bin", "dist/pointsman.js", "dist/program-*.js", "host", "package.json"].map((part) =>
    join(ROOT, part),
  );
  const library = `$(ldd "$0" | grep -o '/[^ ]*/libatomic[^ ]*')`;
  const copy = `tar -ch "$0" ${library} ${keys} ${desk} ${parts.join(" ")} | ssh -F ${keys}/config n2 tar -x -C /`;
  expect(await home.atDesk(["sh", "-c", copy, process.execPath])).toMatchObject({ code: 0 });
  const fleet = FILES["pointsman.yaml"].replace("operator: desk", "operator: n2");
  await home.on(
    "n2",
    `cat >${desk}/pointsman.yaml; /usr/local/lib/k3s-standin/k3s etcd-snapshot save`,
    fleet,
  );
  const pointsman = `sudo ${process.execPath} ${join(ROOT, "bin/pointsman")}`;
  const job = `cd ${desk} && ${pointsman} ${PLAN_SUBNET} --ssh-config ${keys}/config &&
${pointsman} ${APPLY.join(" ")} --ssh-config ${keys}/config`;
  // The session hangs when the old address goes, and `ssh` then ends.
  await home.atDesk(
    ["ssh", "-F", `${keys}/config`, "-o", "ServerAliveInterval=5", "n2", "sh"],
    `{ ${job}; } >/root/log 2>&1 </dev/null; echo $? >/root/code`,
  );
  const log = await home.on(
    "n2",
    "timeout 600 sh -c 'until [ -s /root/code ]; do sleep 1; done'; cat /root/log",
  );
  console.log(log);
  expect(await home.on("n2", "cat /root/code"), log).toBe("0");
  const first = `cat $(ls -d ${desk}/snapshots/* | head -n 1)/hosts/n2/traffic.json`;
  expect(await home.on("n2", first)).toMatch(/"client":"10\.9\.0\.90".*"wayIn":"session"/);
  expect(log).toContain("SSH sessions to this machine at 10.7.0.12 will hang");
  await expectAddresses(MOVED);
});
