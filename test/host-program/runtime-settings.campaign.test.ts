import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { labReboot } from "#hosts/lab/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { FOREIGN, must, platformOf } from "./daemon-platforms.js";
import { NETWORKMANAGER } from "./daemon-rules.js";
import { applied, guarded } from "./guarded-host.js";
import { bootPlatformHosts, type PlatformHosts, type RemoteHost } from "./platform-hosts.js";
import { sha256, until } from "./test-host.js";

const { places, remove } = testPlaces("hpq");
let hosts: PlatformHosts;
let used = "";
let oldText = "";
let count = 0;

beforeAll(async () => {
  hosts = await bootPlatformHosts(places, [], "daemon-fleet");
}, 400_000);
afterAll(remove);

/** How each host's file and its daemon write a route to 10.77.0.0/16. */
const ROUTES = {
  net: {
    ...platformOf("net"),
    words: "proto static",
    text: "[Route]\nDestination=10.77.0.0/16\nGateway=10.9.0.4\n",
  },
  ubu: {
    ...platformOf("ubu"),
    words: "proto static",
    text: "        - { to: 10.77.0.0/16, via: 10.9.0.4 }\n",
  },
  nm: { ...NETWORKMANAGER, words: "proto static metric 100", text: "[ipv4]\nroute1=10.77.0.0/16,10.9.0.4\n" },
  wrt: {
    ...platformOf("wrt"),
    words: "proto 4",
    text: "\nconfig route\n\toption interface 'lan'\n\toption target '10.77.0.0/16'\n\toption gateway '10.9.0.4'\n",
  },
} as const;
type Id = keyof typeof ROUTES;

/** All that the kernel and the resolver show, without lifetimes and counters. */
const WHOLE = `ip -d -o link show; ip -o addr show | sed 's/valid_lft.*//; s/ tentative//; s/ dynamic//'
ip route show table all | grep -v ' table local' | sed 's/ expires [^ ]*//' | sort; ip rule; ip -6 rule
grep -rs '' /proc/sys/net | grep -v _count: | sort; resolvectl status | grep -v Current | tr -s ' '`;

const RESOLVER = `systemctl start systemd-resolved; sleep 1; resolvectl dns eth0 10.9.0.99 fd00:9::99; resolvectl domain eth0 corp.test '~vpn.test'
resolvectl llmnr eth0 no; resolvectl dnssec eth0 allow-downgrade; resolvectl nta eth0 lab.test; resolvectl default-route eth0 no`;

function sysctls(...settings: readonly string[]): string {
  return settings.map((each) => each.replace(/(.*)=(.*)/, "echo $2 >/proc/sys/net/$1")).join("\n");
}

const SYSCTLS = sysctls(
  "ipv4/conf/eth0/promote_secondaries=0",
  "ipv4/conf/eth0/rp_filter=1",
  "ipv6/conf/eth0/proxy_ndp=1",
  "ipv6/conf/eth0/use_tempaddr=1",
  "ipv6/conf/eth0/accept_ra=2",
  "ipv6/conf/eth0/hop_limit=77",
  "ipv6/conf/eth0/mtu=1400",
);

/** Gives the link the default of networkd, a link-local address. */
async function prepare(id: Id, edit: (text: string) => string = (text) => text): Promise<RemoteHost> {
  const host = hosts.host(id);
  used = id;
  oldText = await host.sh(`cat ${ROUTES[id].path}`);
  const text = edit(oldText.replace(/LinkLocalAddressing=no\n| +link-local: \[\]\n/, ""));
  if (text !== oldText) {
    await host.sh(`cat >${ROUTES[id].path}`, text);
    await labReboot(hosts.name, id, places);
  }
  // NetworkManager configures its links only after the host has booted.
  if (id === "nm") await host.sh("nm-online -qs");
  await until(async () => (await host.sh("ip -6 -o addr show dev eth0 | grep tentative || :")) === "");
  return host;
}

afterEach(async () => {
  await hosts.host(used).sh(`cat >${ROUTES[used as Id].path}; rm -rf /var/lib/pointsman/records`, oldText);
  await labReboot(hosts.name, used, places);
});

/** Adds the route for good and rolls it back. Nothing else may differ after either. */
async function routeThereAndBack(id: Id, probe = WHOLE): Promise<void> {
  const host = hosts.host(id);
  const { path, check, words, text } = ROUTES[id];
  const record = `run${++count}-p1`;
  const route = `10.77.0.0/16 via 10.9.0.4 dev eth0 ${words}`.split(" ");
  const old = await host.sh(`cat ${path}`);
  const before = await host.sh(probe);
  await host.stage(record, {
    forward: [["ip", "route", "add", ...route]],
    revert: [["ip", "route", "del", ...route]],
    persist: [
      { kind: "file", path, before: sha256(old), text: old + text },
      { kind: "check", platform: check },
    ],
  });
  await must(host, "arm", record, "900");
  for (const subcommand of ["switch", "confirm"]) await must(host, subcommand, record);
  const changed = await host.sh(`sleep 2; ${probe}`);
  expect(changed).toContain("10.77.0.0/16");
  expect(changed.replace(/10\.77\.0\.0\/16.*\n/, "")).toBe(before);
  await must(host, "revert", record);
  expect(await host.sh(`sleep 2; ${probe}`)).toBe(before);
  expect((await host.run(["status"])).stdout).not.toContain("[loaded]");
}

function startOf(host: RemoteHost): Promise<string> {
  return host.sh("systemctl show -p InvocationID systemd-networkd");
}

async function isOlder(host: RemoteHost): Promise<boolean> {
  return Number(/\d+/.exec(await host.sh("networkctl --version"))?.[0]) < 257;
}

describe.each(["net", "ubu"] as const)("A route on the networkd host %s", (id) => {
  it.each([
    ["alone", "ip addr add 10.9.0.100/32 dev eth0"],
    ["beside the routes and rules of others", FOREIGN],
  ])("keeps all runtime settings, and IPv6 off, %s", async (_, others) => {
    const host = await prepare(id);
    await host.sh(`${others}\n${RESOLVER}\n${SYSCTLS}\n${sysctls("ipv6/conf/eth0/disable_ipv6=1")}`);
    await host.sh("systemd-run -q -p StandardOutput=file:/run/seen ip -o monitor address route rule");
    const start = await startOf(host);
    await routeThereAndBack(id);
    expect((await startOf(host)) !== start).toBe(others === FOREIGN && (await isOlder(host)));
    const deleted = await host.sh("grep Deleted /run/seen");
    expect(
      deleted.split("\n").filter((line) => /10\.(?!77\.)/.test(line) && !line.includes("10.77.")),
    ).toEqual([]);
  });

  it("leaves no link-local address that its files would give", async () => {
    const host = await prepare(id);
    await host.sh(`${sysctls("ipv6/conf/eth0/addr_gen_mode=1")}; ip -6 addr flush dev eth0`);
    await routeThereAndBack(id);
  });

  it("is held by the daemon after a reload", async () => {
    const host = await prepare(id);
    const held =
      'networkctl --json=short status eth0 | grep -o \'"Destination":\\[10,77[^}]*"ConfigSource":"static"\' | wc -l';
    await routeThereAndBack(id, `[ $(${held}) = 0 ] || echo 10.77.0.0/16`);
    expect(await host.sh("grep -rh Keep /run/systemd/network/10-* | sort -u")).toBe(
      "KeepConfiguration=yes\n",
    );
  });
});

describe("A route on a host with networkd", () => {
  it("keeps an option of a bridge that was set against its file", async () => {
    const host = await prepare("net");
    const option = "/sys/class/net/br7/bridge/ageing_time";
    await host.sh(`${FOREIGN}; umask 022; mkdir -p /run/systemd/network
printf '[NetDev]\\nName=br7\\nKind=bridge\\n[Bridge]\\nAgeingTimeSec=100\\n' >/run/systemd/network/7.netdev
networkctl reload; timeout 60 sh -c 'until [ -e ${option} ]; do sleep 0.1; done'
ip link set dev br7 type bridge ageing_time 5000`);
    await routeThereAndBack("net", `cat ${option}; ip route`);
  });

  it("keeps a sysctl that was set against its file", async () => {
    const host = await prepare("net", (text) =>
      text.replace("[Network]\n", "$&IPv4ProxyARP=yes\nIPForward=yes\n"),
    );
    await host.sh(sysctls("ipv4/conf/eth0/proxy_arp=0", "ipv4/ip_forward=0", "ipv6/conf/all/forwarding=0"));
    await routeThereAndBack("net");
  });
});

describe("A guarded reload of networkd", () => {
  it.each([
    ["keeps IPv6 off", "Domains=corp.test", "1"],
    ["may turn IPv6 on if a changed line asks for it", "LinkLocalAddressing=ipv6", "0"],
  ])("%s", async (_, line, disabled) => {
    const host = await prepare("net");
    await host.sh(sysctls("ipv6/conf/eth0/disable_ipv6=1"));
    const { path } = ROUTES.net;
    const files = [{ path, text: `${await host.sh(`cat ${path}`)}[Network]\n${line}\n` }];
    const activations = [
      { tool: "networkd", activate: "networkctl reload", undo: "networkctl reload" },
    ] as const;
    await applied(host, guarded("", "", { files, activations }));
    const state = "sleep 1; cat /proc/sys/net/ipv6/conf/eth0/disable_ipv6";
    expect(await host.sh(state)).toBe(`${disabled}\n`);
    await must(host, "revert", "run-p1");
    expect(await host.sh(state)).toBe("1\n");
  });
});

describe("A route on a host with NetworkManager", () => {
  const LINK_LOCAL = (text: string): string => text.replace(/\[ipv6\][\s\S]*/, "[ipv6]\nmethod=link-local\n");

  it.each([
    ["an IPv6 address", (text: string) => text],
    ["IPv4 alone", LINK_LOCAL],
  ])("keeps all runtime settings on a link with %s", async (_, edit) => {
    const host = await prepare("nm", edit);
    await host.sh(`${RESOLVER}\n${SYSCTLS}`);
    await routeThereAndBack("nm");
  });

  it("keeps a setting of the device, and blames no file for it", async () => {
    const host = await prepare("nm", LINK_LOCAL);
    await host.sh("nmcli device modify eth0 ipv4.dns-search run.test; sleep 3");
    expect((await host.run(["unloaded"])).stdout).toMatch(
      /^unloaded\tdevice\t.*\teth0\tipv4.dns-search\t.*run.test"\n$/,
    );
    await routeThereAndBack("nm", `${WHOLE}; nmcli -g IP4.SEARCHES device show eth0`);
  });

  it("keeps IPv6 off", async () => {
    const host = await prepare("nm", LINK_LOCAL);
    await host.sh(sysctls("ipv6/conf/eth0/disable_ipv6=1"));
    await routeThereAndBack("nm");
  });
});

describe("A route on a host with the stand-in for netifd", () => {
  it("keeps all sysctls", async () => {
    const host = await prepare("wrt");
    await host.sh(`${SYSCTLS}\n${sysctls("ipv6/conf/eth0/disable_ipv6=1")}`);
    await routeThereAndBack("wrt", WHOLE.replace("-d ", ""));
  });
});
