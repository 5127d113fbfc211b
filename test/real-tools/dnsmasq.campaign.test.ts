import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readDnsmasq } from "#formats/dnsmasq/index.js";
import type { DhcpReservation, HostConfiguration } from "#model/index.js";
import { formatIp, formatPrefix, ipv4 } from "#model/ip/index.js";
import { CLIENTS, randomFiles } from "./dnsmasq-files.js";

/** Debian's dnsmasq serves busybox's client in a namespace that ends with its shell. The package is only unpacked. */
const folder = mkdtempSync(join(tmpdir(), "pointsman-dnsmasq-"));
const [COUNT, FIRST] = [
  Number(process.env["POINTSMAN_FILES"] ?? 200),
  Number(process.env["POINTSMAN_FIRST_SEED"] ?? 1),
];

const SCRIPT = `set -e
for n in 0 1; do
  ip link add eth$n type veth peer name client$n
  ip address add 10.0.$n.1/24 dev eth$n
  ip link set eth$n up
  ip link set client$n up
done
../usr/sbin/dnsmasq -C dnsmasq.conf --port=0 --no-ping --user=root --group=root --pid-file= --leasefile-ro \\
  --log-facility=/dev/null --dhcp-hostsfile=/dev/null 2>/dev/null || { echo refused; exit; }
${CLIENTS.map(
  ({ mac, name, network }) => `ip link set client${network} address ${mac}
busybox udhcpc -i client${network} -fnqB -t 3 -T 1 -O staticroutes -x hostname:${name} -s ../bound 2>/dev/null | grep ^lease || echo none`,
).join("\n")}`;

const BOUND = `#!/bin/sh\n[ "$1" != bound ] || echo "lease $ip/$mask via \${router%% *} routes $staticroutes"\n`;

beforeAll(() => {
  execFileSync("apt-get", ["-q", "download", "dnsmasq-base"], { cwd: folder, stdio: "ignore" });
  execFileSync("dpkg-deb", ["-x", ...readdirSync(folder), "."], { cwd: folder });
  writeFileSync(join(folder, "bound"), BOUND, { mode: 0o755 });
  mkdirSync(join(folder, "files", "dnsmasq.d"), { recursive: true });
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Each client's lease, or just `refused`. dnsmasq reads its lists after it has left the directory. */
function serve(files: Readonly<Record<string, string>>): readonly string[] {
  const cwd = join(folder, "files");
  for (const [path, text] of Object.entries(files))
    writeFileSync(join(cwd, path), text.replace("hostsfile=", `hostsfile=${cwd}/`));
  const said = execFileSync("unshare", ["--net", "--pid", "--fork", "--kill-child", "sh", "-c", SCRIPT], {
    cwd,
    encoding: "utf8",
    timeout: 30_000,
  });
  return said
    .trim()
    .split("\n")
    .map((line) => line.trim());
}

/**
 * Matches by MAC address, else by name. The files do not say which client has a name, so a name only matches a client that no line
 * lists by address.
 */
function reservationOf(
  { dhcpReservations = [] }: HostConfiguration,
  { mac, name, network }: (typeof CLIENTS)[number],
  text: string,
): DhcpReservation | undefined {
  const near = dhcpReservations.filter(({ ip }) => formatIp(ip).startsWith(`10.0.${network}.`));
  const isListed = [mac, mac.replaceAll(":0", ":")].some((spelt) => text.includes(spelt));
  return near.find((each) => (isListed ? each.macs.some((own) => own === mac) : each.name === name));
}

function leaseOf({ ip, length = 24, gateway, routes = [] }: DhcpReservation, network: number): string {
  const address = `lease ${formatIp(ip)}/${length}`;
  if (routes === "unread") return address;
  const router = gateway === undefined ? `10.0.${network}.1` : gateway && formatIp(gateway);
  const ways = routes.map(
    (route) => `${formatPrefix(route.destination)} ${formatIp(route.gateway ?? ipv4(0))}`,
  );
  return `${address} via ${router ?? ""} routes ${ways.join(" ")}`.trim();
}

it("gives each client what dnsmasq gives it, and refuses what dnsmasq refuses", async () => {
  const counts = { refused: 0, same: 0, addressAlone: 0, noReservation: 0 };
  const differences: string[] = [];
  for (let seed = FIRST; seed < FIRST + COUNT; seed += 1) {
    const files = await randomFiles(seed);
    const list = (path: string): readonly string[] =>
      Object.keys(files).filter((file) => file.startsWith(`${path}/`));
    const read = readDnsmasq({ read: (path) => files[path] ?? null, list }, "dnsmasq.conf");
    const leases = serve(files);
    const differs = (text: string): unknown =>
      differences.push(`seed ${seed}: ${text}\n${Object.values(files).join("--\n")}`);
    const isRefused = read.issues.some(({ severity }) => severity === "error");
    if (isRefused !== (leases[0] === "refused")) differs(`refused by the reader: ${isRefused}`);
    counts.refused += Number(isRefused);
    for (const [index, client] of CLIENTS.entries()) {
      const reservation = reservationOf(read, client, Object.values(files).join());
      const isPartial = reservation?.routes === "unread";
      const [said, got] = [
        reservation && leaseOf(reservation, client.network),
        isPartial ? leases[index]?.split(" via")[0] : leases[index],
      ];
      if (said === undefined) counts.noReservation += 1;
      else if (said === got) counts[isPartial ? "addressAlone" : "same"] += 1;
      else differs(`${client.name}: read as ${said}, got ${got}`);
    }
  }
  process.stdout.write(`dnsmasq: ${JSON.stringify(counts)}, ${differences.length} different\n`);
  expect(differences.join("\n")).toBe("");
  expect(counts.same).toBeGreaterThanOrEqual(COUNT / 2);
});
