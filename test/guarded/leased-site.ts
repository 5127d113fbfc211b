import { execFileSync } from "node:child_process";
import { expect, vi } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { SmallHome } from "../small-home/small-home.js";

/** They use networkd, NetworkManager and dhclient. */
export const CLIENTS = ["n2", "n3", "n4"] as const;

const lan = (host: string): string => `{ host: ${host}, link: eth0 }`;
const fixed = (number: number): string =>
  `auto eth0\niface eth0 inet static\n  address 10.7.0.${number}/24\n  gateway 10.7.0.1\n`;
const booted = (name: string, file: string): string =>
  `  ${name}: { os: debian, ssh: root@${name}, configuration: [${file}] }`;

/** The clients boot with static addresses, and then lease the same ones. */
const FILES = {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
${booted("n1", "{ networkd: n1/network }")}
${booted("n2", "{ netplan: n2/netplan }")}
${booted("n3", "{ networkmanager: n3/keyfiles }")}
${booted("n4", "{ ifupdown: n4/interfaces }")}
${booted("far", "{ networkd: far/network }")}
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  nas: { device: { links: { eth0: [10.7.0.5/24, 10.7.0.6/24] } } }
  isp: { role: router, device: { links: { eth0: [10.8.0.254/24, "2001:db8:8::254/64"] } } }
segments:
  main: { ports: [${["n1", ...CLIENTS, "desk", "nas"].map(lan).join(", ")}] }
  uplink: { ports: [{ host: n1, link: eth1 }, ${lan("isp")}, ${lan("far")}] }
`,
  "n1/network/10.network":
    "[Match]\nName=eth0\n[Network]\nAddress=10.7.0.1/24\nAddress=10.7.0.2/24\nAddress=2001:db8:7::1/64\nIPForward=yes\nIPv6AcceptRA=no\n",
  "n1/network/20.network":
    "[Match]\nName=eth1\n[Network]\nAddress=10.8.0.1/24\nAddress=2001:db8:8::1/64\nGateway=2001:db8:8::254\nIPv6AcceptRA=no\n",
  "far/network/10.network": "[Match]\nName=eth0\n[Network]\nAddress=10.8.0.9/24\nGateway=10.8.0.1\n",
  "n3/keyfiles/lan.nmconnection":
    "[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.7.0.13/24\n[ipv6]\nmethod=ignore\n",
  "n4/interfaces": fixed(14),
};

/** The leases last an hour, so that no client renews during a gate. No reader knows this file, so no plan sees what a change to it does. */
export const SERVED = "/etc/site.served";

const ROUTER = `cat >${SERVED} <<END
interface=eth0
bind-dynamic
no-resolv
no-hosts
local=/#/
dhcp-authoritative
dhcp-range=10.7.0.100,10.7.0.110,1h
dhcp-range=::,constructor:eth0,ra-only
dhcp-host=n2,10.7.0.12
dhcp-host=n3,10.7.0.13
dhcp-host=n4,10.7.0.14
dhcp-option=3,10.7.0.1
dhcp-option=6,10.7.0.1
dhcp-option=119,home.example
host-record=nas.home.example,10.7.0.5,600
END
systemd-run -q -u served dnsmasq -k -C ${SERVED}`;

/** Knows no name of the site, like a public server. */
const OTHER_DNS = "systemd-run -q dnsmasq -k -R -h -z -a 10.8.0.9 --local=/#/";

const MOUNTS = `printf '%s\\n' 'nas:/data /mnt/a nfs noauto 0 0' '//store/share /mnt/b cifs noauto,password=hunter2 0 0' >>/etc/fstab
echo 10.7.0.5 store >>/etc/hosts`;

const LEASING = {
  n2: `echo 'network: {version: 2, ethernets: {eth0: {dhcp4: true, dhcp4-overrides: {use-domains: true}}}}' >/etc/netplan/50-cloud-init.yaml
    systemctl start systemd-resolved; ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf; netplan generate; networkctl reload`,
  n3: `systemctl stop systemd-resolved; rm -f /etc/resolv.conf
    printf '[main]\\ndns=default\\nrc-manager=file\\n' >/etc/NetworkManager/conf.d/dns.conf; systemctl restart NetworkManager; nm-online -sq
    nmcli connection modify lan ipv4.method auto ipv4.addresses '' ipv6.method auto && nmcli connection up lan`,
  n4: `systemctl stop systemd-resolved; rm -f /etc/resolv.conf; touch /etc/resolv.conf; ip -4 addr flush eth0
    printf 'auto eth0\\niface eth0 inet dhcp\\n' >/etc/network/interfaces; sysctl -qw net.ipv6.conf.eth0.accept_ra=2 net.ipv6.conf.eth0.autoconf=1
    systemd-run -q -p Type=forking dhclient -4 -pf /run/dhclient.eth0.pid -lf /var/lib/dhcp/dhclient.eth0.leases eth0`,
};

/** What the three clients have been told. */
const TOLD = `ip -4 route show default | cut -d ' ' -f 3; getent ahostsv4 nas | awk 'NR == 1 { print $1 }'
ip -6 route show default | grep -c fe80; ip -6 addr show | grep -c 'db8:7:'; true`;

/** A router whose dnsmasq serves leases, advertisements and names, with three clients and a host behind it. */
export class LeasedSite extends SmallHome {
  constructor(label: string) {
    super(label, FILES);
  }

  override async open(): Promise<void> {
    await super.open();
    const download =
      "apt-get -qq download isc-dhcp-client >&2 && dpkg-deb --fsys-tarfile isc-dhcp-client_*.deb";
    const files = execFileSync("sh", ["-c", download], { cwd: this.desk, maxBuffer: 1e8, stdio: "pipe" });
    await this.on("n4", "base64 -d | tar -x --keep-directory-symlink -C /", files.toString("base64"));
    const [program, ...words] = this.wordsInNetwork("isp", [
      "ip",
      "route",
      "add",
      "2001:db8:6::/47",
      "via",
      "2001:db8:8::1",
    ]);
    execFileSync(program, words);
    await this.on("n1", ROUTER);
    await this.on("far", OTHER_DNS);
    await Promise.all(CLIENTS.map((host) => this.on(host, `${MOUNTS}\n${LEASING[host]}`)));
    await this.expectServed();
  }

  /** Waits until each client has its gateways, its addresses and the name of the NAS. */
  async expectServed(): Promise<void> {
    const read = () => Promise.all(CLIENTS.map((host) => this.on(host, TOLD)));
    const served = CLIENTS.map(() => "10.7.0.1\n10.7.0.5\n1\n1");
    await vi.waitFor(async () => expect(await read()).toEqual(served), { timeout: 60_000, interval: 500 });
  }

  /** Plans and applies one entry of a change file, expects the exit code, and returns the report on one line. */
  async apply(entry: object, code: number, accepted?: string): Promise<string> {
    const options = accepted === undefined ? [] : ["--accept", accepted];
    writeFiles(this.desk, { "change.yaml": JSON.stringify({ version: 1, changes: [entry] }) });
    const ssh = ["--ssh-config", this.sshConfig];
    let report = "";
    for (const words of [
      ["collect", ...ssh],
      ["plan", "--change", "change.yaml", "-o", "plan.json"],
      ["apply", "plan.json", ...ssh, "--yes", "--guarded", "--log-watch", "0", ...options],
    ]) {
      const ended = await this.run(...words);
      report = ended.stdout + ended.stderr;
      expect(ended.code, report).toBe(words[0] === "apply" ? code : 0);
    }
    return report.replaceAll(/\s+/g, " ");
  }
}
