import { execFileSync } from "node:child_process";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SmallHome } from "./small-home.js";

const CLIENTS = ["n2", "n3"] as const;

/** `n1` serves DHCP. The clients boot with static addresses, and then lease the same ones. */
const FILES = {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
  n1: { os: debian, ssh: root@n1, configuration: [{ ifupdown: n1/uplink }] }
  n2: { os: ubuntu, ssh: root@n2, configuration: [{ netplan: n2/netplan }] }
  n3: { os: debian, ssh: root@n3, configuration: [{ networkmanager: n3/keyfiles }] }
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24, 10.7.0.254/24] } } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: desk, link: eth0 }, { host: gw, link: lan }] }
`,
  "n3/keyfiles/lan.nmconnection":
    "[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.7.0.13/24\n[ipv6]\nmethod=ignore\n",
};

let home: SmallHome;
beforeEach(() => {
  home = new SmallHome("leases", FILES);
  return home.open();
}, 900_000);
afterEach(() => home.remove(), 300_000);

async function offer(gateway: string): Promise<void> {
  await home.on(
    "n1",
    `systemctl stop dhcp; systemd-run -q --collect -u dhcp -p Type=forking dnsmasq --port=0 --no-ping --dhcp-authoritative --dhcp-range=10.7.0.12,10.7.0.13,1h --dhcp-host=n2,10.7.0.12 --dhcp-host=n3,10.7.0.13 --dhcp-option=3,${gateway}`,
  );
}

function gateways(): Promise<readonly string[]> {
  return Promise.all(CLIENTS.map((host) => home.on(host, "ip route show default | cut -d ' ' -f 3")));
}

async function expectRun(code: number, ...words: readonly string[]): Promise<string> {
  const ended = await home.run(...words);
  expect(ended.code, ended.stdout + ended.stderr).toBe(code);
  return ended.stdout;
}

async function useDaemons(): Promise<void> {
  await home.on(
    "n2",
    "echo 'network: {version: 2, ethernets: {eth0: {dhcp4: true}}}' >/etc/netplan/50-cloud-init.yaml; netplan generate; networkctl reload",
  );
  await home.on(
    "n3",
    "nmcli connection modify lan ipv4.method auto ipv4.addresses '' && nmcli connection up lan",
  );
}

/** Debian's own packages. With `-R`, udhcpc releases its lease when it ends. */
async function useScripts(): Promise<void> {
  for (const [host, name, command] of [
    [
      "n2",
      "isc-dhcp-client",
      "dhclient -4 -v -i -pf /run/dhclient.eth0.pid -lf /var/lib/dhcp/dhclient.eth0.leases -I eth0",
    ],
    ["n3", "udhcpc", "udhcpc -R -n -p /run/udhcpc.eth0.pid -i eth0 -x hostname:n3"],
  ] as const) {
    const download = `apt-get -qq download ${name} >&2 && dpkg-deb --fsys-tarfile ${name}_*.deb`;
    const files = execFileSync("sh", ["-c", download], { cwd: home.desk, maxBuffer: 1e8, stdio: "pipe" });
    await home.on(host, "base64 -d | tar -x --keep-directory-symlink -C /", files.toString("base64"));
    await home.on(
      host,
      `systemctl stop 'systemd-networkd*' NetworkManager; ip -4 addr flush eth0; systemd-run -q -p Type=forking ${command}`,
    );
  }
}

it.each([
  ["networkd and NetworkManager", useDaemons],
  ["dhclient and udhcpc", useScripts],
])("%s renew their leases for a new gateway, and get the old one back", async (_, startClients) => {
  const [old, next] = ["10.7.0.1", "10.7.0.254"];
  const ssh = ["--ssh-config", home.sshConfig];
  await offer(old);
  await startClients();
  await expect.poll(gateways, { timeout: 60_000 }).toEqual([old, old]);
  await expectRun(0, "collect", ...ssh, "--out", "now");
  await home.atDesk([
    "sh",
    "-c",
    `cp -r now then; sed -i 's/"${old}"/"${next}"/g' $(find then -path '*/n[23]/route.json')`,
  ]);
  await expectRun(
    0,
    "plan",
    "--fleet",
    "pointsman.yaml",
    "--snapshot",
    "now",
    "--to-snapshot",
    "then",
    "-o",
    "plan.json",
  );
  const apply = ["apply", "plan.json", ...ssh, "--yes", "--guarded", "--log-watch", "0"];

  expect(await expectRun(4, ...apply)).toMatch(/DHCP\s+server\s+first/);
  for (const host of CLIENTS) await home.on(host, "systemd-run -q -u addresses ip -4 monitor address");
  for (const offeredAtRollback of [old, next]) {
    await offer(next);
    await expectRun(0, ...apply);
    expect(await gateways()).toEqual([next, next]);
    await offer(offeredAtRollback);
    await expectRun(0, "rollback", ...ssh, "--yes");
    expect(await gateways()).toEqual([old, old]);
  }
  expect(await home.on("n1", "journalctl -q -u dhcp")).not.toContain("DHCPRELEASE");
  if (startClients === useScripts) {
    await home.on("n1", "systemctl stop dhcp");
    expect(await expectRun(4, ...apply)).toMatch(/got\s+no\s+lease/);
  }
  for (const host of CLIENTS)
    expect(await home.on(host, "journalctl -q -u addresses"), host).not.toContain("Deleted");
});
