import { describe, expect, it } from "vitest";
import {
  APP,
  added,
  command,
  copied,
  DNSMASQ,
  type Edit,
  edited,
  firewall,
  GW,
  NOW,
  PREFIX,
  plan,
  RULES,
  tcp,
  traffic,
  ufwOn,
  type Variant,
  WEB,
} from "../../../test/builders/serving-site.js";

const SERVICE = JSON.stringify({
  version: 1,
  found: [
    {
      place: "Service default/shop",
      isOfCluster: true,
      lines: [{ kind: "service", key: "ip", addresses: ["10.0.0.21"] }],
    },
  ],
  foundIpv6: [],
  foundLinks: [],
  unread: [],
});

/** `app` runs a container with a published port, which has a client. */
function withDocker(start = {}, dialled = "10.0.0.7"): Variant {
  const units = {
    "20.netdev": "[NetDev]\nName=docker0\nKind=bridge\n",
    "20.network": "[Match]\nName=docker0\n[Network]\nAddress=172.17.0.1/16\n",
    "21.netdev": "[NetDev]\nName=veth1\nKind=dummy\n",
    "21.network": "[Match]\nName=veth1\n[Network]\nBridge=docker0\n",
  };
  const client = {
    direction: "through",
    client: "10.0.0.50",
    server: "172.17.0.2",
    port: tcp(80),
    dialled: { ip: dialled, port: 8080 },
  };
  return {
    start,
    booted: {
      ...Object.fromEntries(
        Object.entries(units).map(([name, text]) => [`app/etc/systemd/network/${name}`, text]),
      ),
      "app/etc/sysctl.d/50.conf": "net.ipv4.ip_forward=1\n",
    },
    live: {
      "hosts/app/iptables-nft.txt":
        "*nat\n:PREROUTING ACCEPT [0:0]\n:POSTROUTING ACCEPT [0:0]\n:DOCKER - [0:0]\n-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER\n-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE\n-A DOCKER ! -i docker0 -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80\nCOMMIT\n",
      "hosts/app/traffic.json": traffic([client], 22),
    },
  };
}

const [FSTAB, HOSTS] = ["app/etc/fstab", "app/etc/hosts"];
const CLOSE = "ufw delete allow from 10.0.0.0/24 to any port 5432 proto tcp";

/** `app` and `web` are DHCP clients, of a server with or without files. No snapshot shows their leases. */
function withLeases(isServerKnown: boolean): Variant {
  const start = {
    [APP]: "[Match]\nName=eth0\n[Network]\nDHCP=ipv4\n[DHCPv4]\nUseDomains=yes\n",
    ...edited(WEB, "method=manual", "method=auto"),
    ...(!isServerKnown && { [DNSMASQ]: "interface=eth0\n" }),
  };
  return { start, options: "" };
}

/** `app` has an IPv6 subnet of its own, and a route to the one that `gw` advertises. */
const APART = {
  ...added(GW, "  up ip -6 route add 2a02:7700:0:9::/64 dev eth0"),
  ...added(APP, "IPv6AcceptRA=no\nAddress=2a02:7700:0:9::7/64\n[Route]\nDestination=2a02:7700:0:0::/62"),
};
const advertising = (subnet: number): Edit => ({
  [GW]: `${APART[GW]}${PREFIX.replace("0:1::", `0:${subnet}::`)}`,
});

const CERTAIN: readonly (readonly [
  what: string,
  name: string,
  harmful: Edit,
  harmless: Edit,
  variant?: Variant,
])[] = [
  [
    "a public DNS server for a host that mounts from a local name",
    "dns-record:nas",
    edited(APP, "DNS=10.0.0.1", "DNS=9.9.9.9"),
    added(APP, "DNS=9.9.9.9"),
  ],
  [
    "a search domain that a mount needs",
    "dns-record:nas",
    edited(APP, "=lan", "=home"),
    edited(APP, "=lan", "=home lan"),
  ],
  [
    "the deleted record of a mount",
    "dns-record:nas",
    edited(DNSMASQ, "host-record=nas.lan,10.0.0.20\n", ""),
    edited(DNSMASQ, "host-record=old.lan,10.0.0.21\n", ""),
  ],
  [
    "a mistyped record of a mount's short name",
    "dns-record:nas.lan",
    copied(edited(DNSMASQ, "10.0.0.20", "10.0.0.29")),
    added(DNSMASQ, "host-record=new.lan,10.0.0.29"),
  ],
  [
    "a lease without a router",
    "dhcp-server:gw:eth0",
    added(DNSMASQ, "dhcp-option=3"),
    added(DNSMASQ, "dhcp-option=3,10.0.0.1"),
  ],
  [
    "a router outside the clients' subnet",
    "dhcp-server:gw:eth0",
    added(DNSMASQ, "dhcp-option=option:router,10.0.1.1"),
    added(DNSMASQ, "dhcp-option=option:router,10.0.0.2"),
  ],
  [
    "classless routes without a default route",
    "dhcp-server:gw:eth0",
    added(DNSMASQ, "dhcp-option=121,10.90.0.0/16,10.0.0.2"),
    added(DNSMASQ, "dhcp-option=121,10.90.0.0/16,10.0.0.2,0.0.0.0/0,10.0.0.1"),
  ],
  [
    "a mistyped gateway among classless routes",
    "dhcp-router:10.0.0.11",
    added(DNSMASQ, "dhcp-option=option:classless-static-route,0.0.0.0/0,10.0.0.11"),
    added(DNSMASQ, "dhcp-option=option:classless-static-route,0.0.0.0/0,0.0.0.0"),
  ],
  [
    "a new line of /etc/hosts that hides the record of a mount",
    "dns-record:nas",
    { [HOSTS]: "10.0.0.29 nas\n" },
    { [HOSTS]: "10.0.0.20 nas\n10.0.0.29 printer\n" },
    { start: { [HOSTS]: "127.0.0.1 localhost\n" } },
  ],
  [
    "a command in a shell of its own",
    "web-to-10.0.0.7",
    command("app", `timeout 20 sh -c '${CLOSE}'`),
    command("app", "timeout 20 sh -c 'ufw delete allow 8081/tcp'"),
  ],
  [
    "a range that goes while a host asks",
    "dhcp-server:gw:eth0",
    edited(DNSMASQ, "dhcp-range=10.0.0.100,10.0.0.150,12h\n", ""),
    edited(DNSMASQ, "0.150", "0.160"),
  ],
  [
    "a range that grows over a host",
    "10.0.0.9",
    copied(added(DNSMASQ, "dhcp-range=10.0.0.8,10.0.0.12")),
    copied(added(DNSMASQ, "dhcp-range=10.0.0.10,10.0.0.12")),
  ],
  [
    "a firewall that drops advertisements as they arrive",
    "advertisements:web:eth0",
    firewall("web", "input", "icmpv6 type nd-router-advert drop"),
    firewall("web", "input", "icmpv6 type nd-router-solicit drop"),
  ],
  [
    "a firewall that drops them as they leave",
    "advertisements:web:eth0",
    firewall("gw", "output", "icmpv6 type nd-router-advert drop"),
    firewall("gw", "input", "icmpv6 type nd-router-advert drop"),
  ],
  [
    "a new prefix to which a host of the fleet has no route",
    "advertised-prefix:2a02:7700:0:8::/64",
    advertising(8),
    advertising(2),
    { start: APART },
  ],
  [
    "a router that stops advertising",
    "advertisements:web:eth0",
    edited(DNSMASQ, "dhcp-range=::,constructor:eth0,ra-stateless\n", ""),
    edited(DNSMASQ, "ra-stateless", "ra-only"),
  ],
  [
    "a masquerade that forgets the DHCP clients",
    "lost-internet:gw",
    edited(RULES, "10.0.0.0/24", "10.0.0.0/26"),
    edited(RULES, "10.0.0.0/24", "10.0.0.0/16"),
  ],
  [
    "ufw on a DHCP server",
    "dhcp-server:gw:eth0",
    ufwOn("allow 53"),
    ufwOn("allow 53", "allow in on eth0 to any port 67 proto udp"),
  ],
  [
    "a deleted rule of ufw",
    "web-to-10.0.0.7",
    command("app", CLOSE),
    command("app", "ufw delete allow 8081/tcp"),
  ],
  [
    "a rule that is deleted by its number",
    "web-to-10.0.0.7",
    command("app", "ufw --force delete 2"),
    command("app", "ufw --force delete 3"),
  ],
  [
    "a denial in front of a rule",
    "web-to-10.0.0.7",
    command("app", "ufw insert 2 deny from 10.0.0.9 to any port 5432"),
    command("app", "ufw deny from 10.0.0.9 to any port 5432"),
  ],
  [
    "a port that firewall-cmd removes",
    "web-to-10.0.0.7",
    command("app", "firewall-cmd --permanent --remove-port=5432/tcp && firewall-cmd --reload"),
    command("app", "firewall-cmd --zone public --remove-service=http --add-port=81/tcp"),
    {
      start: {
        "app/etc/firewalld/firewalld.conf": "DefaultZone=public\n",
        "app/etc/firewalld/zones/public.xml":
          '<zone><service name="ssh"/><service name="http"/><port port="5432" protocol="tcp"/></zone>\n',
      },
    },
  ],
  [
    "a rule of iptables",
    "web-to-10.0.0.7",
    command("app", "iptables -I INPUT -p tcp --dport 5432 -j DROP"),
    command("app", "iptables -I INPUT -p tcp --dport 8081 -j DROP"),
  ],
  [
    "a firewall that drops the replies of DHCPv6",
    "dhcp-client:web:eth0",
    firewall("web", "input", "udp dport 546 ct state new drop"),
    firewall("web", "input", "udp dport 547 drop"),
    { prefixlen: 128 },
  ],
  [
    "ufw on a router that forwards only pings",
    "lost-internet:gw",
    ufwOn("allow 53", "allow 67", "route deny proto tcp from any"),
    ufwOn("allow 53", "allow 67"),
  ],
  [
    "a record that leaves a live Service",
    "dns-record:old.lan",
    edited(DNSMASQ, "10.0.0.21", "10.0.0.29"),
    edited(DNSMASQ, "10.0.0.21", "10.0.0.9"),
    { live: { "hosts/gw/pins.json": SERVICE } },
  ],
  [
    "an MTU below that of containers",
    "lowered-mtu:app",
    added(APP, "[Link]\nMTUBytes=1400"),
    added(APP, "[Link]\nMTUBytes=9000"),
    withDocker(),
  ],
  [
    "the removal of the address that a client of a container has dialled",
    "app-to-10.0.0.50",
    added(APP, "Address=10.0.0.6/24"),
    added(APP, "Address=10.0.0.8/24"),
    withDocker(added(APP, "Address=10.0.0.6/24\nAddress=10.0.0.8/24"), "10.0.0.8"),
  ],
  [
    "a route through a VPN box for a server in use",
    "web-to-93.184.216.10",
    "hosts: gw, routes: { add: [93.184.216.0/24 via 10.0.0.2] }",
    "hosts: gw, routes: { add: [93.184.217.0/24 via 10.0.0.2, 10.91.0.0/16 via 10.0.0.2] }",
    {
      live: {
        "hosts/web/traffic.json": traffic(
          [{ direction: "out", client: "10.0.0.9", server: "93.184.216.10", port: tcp(22) }],
          22,
        ),
      },
    },
  ],
  [
    "a new address for the target of a port forward that only the snapshot shows",
    "10.0.0.9",
    edited(WEB, "10.0.0.9/", "10.0.0.10/"),
    edited(APP, "Gateway=", "Address=10.0.0.10/24\nGateway="),
    { without: RULES },
  ],
];

const POSSIBLE: readonly (readonly [
  what: string,
  words: string,
  harmful: Edit,
  harmless: Edit,
  variant?: Variant,
])[] = [
  [
    "a public DNS server for DHCP clients",
    "does not know the local names in lan",
    added(DNSMASQ, "dhcp-option=6,9.9.9.9"),
    added(DNSMASQ, "dhcp-option=6,0.0.0.0,9.9.9.9"),
  ],
  [
    "another domain for DHCP clients",
    "short names in lan",
    edited(DNSMASQ, "domain=lan", "domain=home"),
    added(DNSMASQ, "dhcp-option=option:domain-search,lan,home"),
  ],
  [
    "a prefix that nothing routes",
    "advertises 2a02:770:0:2::/64",
    added(GW, PREFIX.replace("7700:0:1", "770:0:2")),
    added(GW, PREFIX.replace("7700:0:1", "7700:0:2")),
  ],
  [
    "the search domain of a lease that is no longer asked for DNS",
    "The search domain office.lan goes",
    "hosts: web, dns: { servers: [10.0.0.53] }",
    "hosts: web, dns: { servers: [10.0.0.53], search: [office.lan] }",
    {
      start: { ...edited(WEB, "method=manual", "method=auto"), [DNSMASQ]: "interface=eth0\n" },
      live: {
        "hosts/web/resolver.json": JSON.stringify({
          isGenerated: true,
          text: "search office.lan\nnameserver 10.0.0.1\n",
        }),
      },
    },
  ],
  [
    "the unknown search domain of a lease, which NetworkManager drops with its servers",
    "Any search domain that a lease gives",
    "hosts: web, dns: { servers: [10.0.0.53] }",
    "hosts: web, dns: { servers: [10.0.0.53], search: [office.lan] }",
    withLeases(false),
  ],
  [
    "the search domain of a lease, which only networkd keeps",
    "search domain lan goes",
    "hosts: web, dns: { servers: [10.0.0.1] }",
    "hosts: app, dns: { servers: [10.0.0.1] }",
    withLeases(true),
  ],
  [
    "rules that a file replaces at once",
    "is not simulated",
    command("app", "iptables -F && iptables-restore /etc/site.rules"),
    command("app", "iptables -I INPUT -p tcp --dport 81 -j ACCEPT && netfilter-persistent save"),
  ],
  [
    "a route through a VPN box for a server that only a file names",
    "93.184.216.10 is named in",
    "hosts: gw, routes: { add: [93.184.216.0/24 via 10.0.0.2] }",
    "hosts: gw, routes: { add: [93.184.217.0/24 via 10.0.0.2] }",
    { start: { [FSTAB]: "93.184.216.10:/backup /mnt nfs4 defaults 0 0\n" } },
  ],
  [
    "a new UUID",
    "gets another IPv6 address",
    { [WEB]: `${NOW[WEB]?.replace("3d5e", "4e6f")}route1=fd00::/64\n` },
    { [WEB]: `${NOW[WEB]?.replace("id=lan", "id=office")}route1=fd00::/64\n` },
  ],
  [
    "a command that is not simulated",
    "is not simulated",
    command("app", "nft add rule ip filter INPUT tcp dport 5432 drop"),
    command("app", "ufw limit 8081/tcp"),
  ],
];

async function planBoth(harmful: Edit, harmless: Edit, variant?: Variant) {
  return [await plan(harmful, variant), await plan(harmless, variant)] as const;
}

describe("a harm that begins at the next renewal, advertisement or lookup", () => {
  it.for(CERTAIN)("stops %s by the name %s, and not its twin", async ([, name, ...edits]) => {
    const [bad, good] = await planBoth(...edits);
    expect(bad.text).toMatch(/^Refused/);
    expect(bad.text).toMatch(new RegExp(`--accept (?:\\S+,)?${name}\\b`));
    expect(good.code).toBe(0);
    expect(good.text).not.toMatch(/cut off|not simulated/);
  });

  it.for(POSSIBLE)("names %s, and not its twin", async ([, words, ...edits]) => {
    const [bad, good] = await planBoth(...edits);
    expect([bad.code, good.code], bad.text).toEqual([0, 0]);
    expect(bad.text).toContain(words);
    expect(good.text).not.toContain(words);
  });
});

describe("a public DNS server for a host that mounts", () => {
  it.for([
    ["sshfs#me@nas.lan:/a /mnt fuse rw", 3],
    ["https://nas.lan/dav /mnt davfs rw", 3],
    ["https://dav.example.com/a /mnt davfs rw", 0],
    ["gdrive:backup /mnt rclone rw", 0],
    ["bucket:/a /mnt fuse.s3fs rw", 0],
  ] as const)("`%s` exits %i", async ([line, code]) => {
    const start = { [FSTAB]: `${line} 0 0\n` };
    expect(await plan("hosts: app, dns: { servers: [9.9.9.9] }", { start })).toMatchObject({ code });
  });
});

describe("a plan", () => {
  it("stores which hosts get another option, prefix or answer", async () => {
    const dnsmasq = `${NOW[DNSMASQ]?.replace("10.0.0.20", "10.0.0.9")}dhcp-option=6,0.0.0.0,9.9.9.9\n`;
    const edit = { ...added(GW, PREFIX.replace("2a02:7700", "fd00:1")), [DNSMASQ]: dnsmasq };
    const { text } = await plan(edit, { options: "--snapshot live --json" });
    const caveats: readonly { told?: unknown[] }[] = JSON.parse(text).caveats;
    expect(caveats.flatMap(({ told = [] }) => told)).toMatchObject([
      { kind: "dns", server: "gw", before: ["10.0.0.1"], after: ["10.0.0.1", "9.9.9.9"], hosts: ["desk"] },
      { kind: "prefix", after: expect.arrayContaining(["fd00:1:0:1::/64"]), hosts: ["web"] },
      { kind: "record", name: "nas.lan", before: ["10.0.0.20"], after: ["10.0.0.9"], hosts: ["app"] },
    ]);
  });

  it("is proved again with the way that it has assumed for a VPN box", async () => {
    const options = "--snapshot live -o plan.json";
    const { text, run } = await plan("hosts: gw, routes: { add: [10.91.0.0/16 via 10.0.0.2] }", { options });
    expect(text).toContain("vpn is taken to forward 10.91.0.0/16");
    expect(await run("prove plan.json")).toMatchObject({ code: 0 });
  });

  it("compares a new nftables.conf with the running rules, although its copy lacks one of them", async () => {
    const stale = edited(RULES, "10.0.0.0/24", "10.0.0.0/26");
    const edit = {
      [RULES]: `${stale[RULES]}table ip other {\n chain c {\n  type filter hook input priority 0;\n  tcp dport 1 drop\n }\n}\n`,
    };
    const { text } = await plan(edit, { start: stale, booted: { [RULES]: NOW[RULES] ?? "" } });
    expect(text).toContain("--accept lost-internet:gw");
  });
});
