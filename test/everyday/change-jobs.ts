import { expect } from "vitest";
import { FORMATS, NUMBERS, textsOf } from "./office.js";
import { APPLY, type Job, type Operator } from "./operator.js";
import { startUnit } from "./site.js";

const SERVERS = ["s1", "s2", "s3"];
const pathOf = (node: string, file = textsOf(node).file): string =>
  `hosts/${node}/etc/${textsOf(node).folder}/${file}`;
/** In each format, the IPv4 gateway up to its last number. */
const GATEWAY = /(?<=(?:via: |gateway[ =])10\.7\.0\.)1\b/gi;
const DNS_SERVERS = "resolvectl dns eth0 2>/dev/null || sed -n 's/^nameserver/:/p' /etc/resolv.conf";
const APPLY_HARM = `${APPLY} --gate-timeout 15`;
const LOOK_UP = "resolvectl flush-caches 2>/dev/null; getent hosts registry.lan";

/** The same on both sites. */
export const HOST_GW: Job = {
  number: 10,
  title: "VXLAN to host-gw",
  isLasting: true,
  run: async (ops) => {
    await ops.change(["cluster: k3s, flannelBackend: host-gw"]);
    await ops.sees("ip route show root 10.42.0.0/16 | grep via | grep -vc flannel", /^3$/);
    expect(await ops.site.sh("pointsman init")).toContain("flannel, host-gw");
  },
};

/** The jobs that change the office's network. */
export const CHANGE_JOBS: readonly Job[] = [
  {
    number: 1,
    title: "another gateway",
    run: async (ops) => {
      await ops.change(["hosts: role=node, gateway: 10.7.0.2"]);
      await ops.sees("ip route show default", "via 10.7.0.2 ", SERVERS);
      for (const node of SERVERS) expect(ops.site.read(pathOf(node))).toContain("10.7.0.2");
    },
  },
  {
    number: 2,
    title: "/24 to /16",
    run: async (ops) => {
      await ops.change(["hosts: all, within: 10.7.0.0/24, prefix: 16"]);
      await ops.sees("ip -br address", /10\.7\.0\.\d+\/16/, [...SERVERS, "hv", "router"]);
    },
  },
  {
    number: 3,
    title: "a static route, and its removal",
    run: async (ops) => {
      await ops.change(["hosts: role=node, routes: { add: [10.20.0.0/16 via 10.7.0.2] }"]);
      await ops.sees("ip route show 10.20.0.0/16", "via 10.7.0.2 ");
      await ops.change(["hosts: role=node, routes: { remove: [10.20.0.0/16] }"]);
      await ops.sees("ip route show 10.20.0.0/16", /^$/);
    },
  },
  {
    number: 4,
    title: "other DNS servers",
    run: async (ops) => {
      await ops.change(["hosts: role=node, dns: { servers: [10.7.0.2], search: [lan] }"]);
      // ifupdown cannot override the DNS servers of a lease, and the plan says so.
      await ops.sees(DNS_SERVERS, /: 10\.7\.0\.2$/, FORMATS["a1"] === "ifupdown" ? SERVERS : ops.site.nodes);
      await ops.sees(LOOK_UP, "203.0.113.9");
    },
  },
  {
    number: 5,
    title: "DHCP to static, and back",
    run: async (ops) => {
      await ops.change(["hosts: a1, dhcp: false"]);
      await ops.sees(`${LOOK_UP} && ip -4 address show dev eth0 permanent`, "10.7.0.14/24", ["a1"]);
      await ops.findsClean();
      await ops.change(["hosts: a1, dhcp: true"]);
      await ops.sees("ip -4 address show dev eth0 dynamic", "10.7.0.14/24", ["a1"]);
    },
  },
  {
    number: 6,
    title: "a second NIC as storage network",
    run: async (ops) => {
      for (const [node, number] of Object.entries(NUMBERS))
        rewrite(ops, node, (text) => textsOf(node).storage(text, number));
      await ops.rollOut("--guarded");
      await ops.sees("fping 10.8.0.11 10.8.0.12 10.8.0.13 10.8.0.14", "alive");
      expect(ops.site.read("pointsman.yaml")).toContain("{ host: a1, link: eth1 }");
    },
  },
  {
    number: 7,
    title: "MTU 9000, then 1400",
    isLasting: true,
    run: async (ops) => {
      for (const mtu of [9000, 1400]) {
        await ops.change(
          [`hosts: all, within: 10.7.0.0/24, mtu: ${mtu}`],
          mtu < 1500 ? "--strategy full-stop" : "",
        );
        await ops.sees(`ping -c 1 -M do -s ${mtu - 28} 10.7.0.1 && ip link show eth0`, `mtu ${mtu} `);
        await ops.sees("ip link show flannel.1", `mtu ${mtu - 50} `);
      }
    },
  },
  {
    number: 8,
    title: "a new subnet for nodes and router",
    isLasting: true,
    run: async (ops) => {
      await ops.change(["hosts: a1, dhcp: false"]);
      await backUp(ops);
      await ops.change(["hosts: all, renumber: { from: 10.7.0.0/24, to: 10.17.0.0/24 }"]);
      await ops.sees("ip -4 -br address", /^(?!.*10\.7\.0\.).*10\.17\.0\./s, [
        ...ops.site.nodes,
        "hv",
        "router",
      ]);
      await ops.sees(LOOK_UP, "203.0.113.9");
    },
  },
  {
    number: 9,
    title: "a new address for one node",
    run: async (ops) => {
      await backUp(ops);
      await ops.change(["renumber: { s2: 10.7.0.32 }"]);
      expect(ops.site.read("pointsman.yaml")).toContain("ssh: root@10.7.0.32");
      expect(await ops.site.sh('ssh -F "$SSH_CONFIG" 10.7.0.32 hostname')).toBe("s2");
    },
  },
  HOST_GW,
  {
    number: 11,
    title: "a control-plane VIP",
    isLasting: true,
    run: async (ops) => {
      await ops.change(["cluster: k3s, vip: 10.7.0.10, vipHolder: keepalived"]);
      await ops.sees("systemctl is-active keepalived", /^active$/, SERVERS);
      await ops.sees("fping 10.7.0.10 && cat /etc/rancher/k3s/config.yaml", "https://10.7.0.10:6443", ["a1"]);
      expect(ops.site.read("pointsman.yaml")).toContain("vip: 10.7.0.10");
    },
  },
  {
    number: 12,
    title: "a node's NIC into a bridge",
    run: async (ops) => {
      for (const [node, number] of Object.entries(NUMBERS).slice(0, 2))
        rewrite(ops, node, (text) => textsOf(node).bridge(text, number));
      await ops.rollOut("--guarded");
      await ops.sees("fping fd00:7::1 && ip -br address show br0", /10\.7\.0\.(1.)\/24 fd00:7::\1\/64/, [
        "s1",
        "s2",
      ]);
    },
  },
  {
    number: 13,
    title: "a new IPv6 prefix and default route: mistyped, then right",
    run: async (ops) => {
      for (const path of [
        ...ops.site.nodes.map((node) => pathOf(node)),
        "hosts/router/etc/network/interfaces",
      ])
        ops.edit(path, "fd00:7::", "fd00:17::");
      // The mistyped gateway could be a router outside the fleet, so a gate must find it.
      ops.edit(pathOf("s2"), /fd00:17::1\b/g, "fd00:17::7");
      await ops.site.sh("pointsman plan -o plan.json --guarded");
      expect(await ops.site.sh(APPLY_HARM, 4)).toMatch(/s2.*gateway/);
      await ops.sees("ip -6 route show default", "via fd00:7::1 ");
      ops.edit(pathOf("s2"), "fd00:17::7", "fd00:17::1");
      await ops.rollOut("--guarded");
      await ops.sees("fping fd00:17::1 fd00:17::11 && ip -6 route show default", "via fd00:17::1 ");
      expect(await ops.site.sh("pointsman init")).toMatch(/^IPv6: fd00:17::\/64 (?!.*On the hosts)/ms);
    },
  },
  {
    number: 14,
    title: "switch ufw on: closing 8472, then harmless",
    run: async (ops) => {
      await ops.plan([switchUfwOn(["proto tcp from 10.0.0.0/8"], true)]);
      expect(await ops.site.sh(APPLY_HARM, 4)).toContain("8472");
      await ops.sees("ufw status", "inactive");
      await ops.change([switchUfwOn(["proto tcp from 10.0.0.0/8", "8472/udp"])]);
      await ops.sees("ufw status", "Status: active");
    },
    isLasting: true,
  },
  {
    number: 15,
    title: "a sysctl",
    run: async (ops) => {
      await ops.change([
        "hosts: role=node, sysctls: { net.ipv4.conf.all.rp_filter: 2, net.core.somaxconn: 8192 }",
      ]);
      await ops.sees("sysctl -n net.ipv4.conf.all.rp_filter net.core.somaxconn", /^2\n8192$/);
      await ops.sees("cat /etc/sysctl.d/*.conf", /^net\.core\.somaxconn *= *8192$/m);
    },
  },
  {
    number: 16,
    title: "roll out edits made in git",
    run: async (ops) => {
      ops.edit(pathOf("s1"), GATEWAY, "2");
      await ops.site.sh("git add .");
      ops.edit(pathOf("s2"), GATEWAY, "2");
      if (FORMATS["s3"] !== "netplan") ops.edit(pathOf("s3"), GATEWAY, "2");
      else
        ops.site.write(
          "hosts/s3/etc/netplan/60-route.yaml",
          "network:\n  version: 2\n  ethernets:\n    eth0:\n      routes: [{ to: 10.20.0.0/16, via: 10.7.0.2 }]\n",
        );
      expect(await ops.rollOut()).not.toContain("uncommitted");
      await ops.sees("ip route", "via 10.7.0.2 ", SERVERS);
    },
  },
];

/** The rollback afterwards brings the rules back, and then removes them again. */
export const POLICY_RULES: Job = {
  number: 21,
  title: "policy rules for IPv4 and IPv6, and their removal",
  run: async (ops) => {
    const old = ops.site.nodes.map((node) => [pathOf(node), ops.site.read(pathOf(node))] as const);
    const count =
      "for ip in 'ip -4' 'ip -6'; do $ip rule; $ip route show table all; done | grep -cE '(lookup|table) 100' || :";
    for (const node of ops.site.nodes) rewrite(ops, node, textsOf(node).rules);
    await ops.rollOut();
    await ops.sees(count, /^4$/);
    await ops.site.reboot("a1");
    await ops.site.on("a1", startUnit("k3s-agent"));
    await ops.sees(count, /^4$/, ["a1"]);
    await ops.findsClean();
    await ops.site.sh("git -c user.name=ops -c user.email=ops@lan commit -qam rules");
    for (const [path, text] of old) ops.site.write(path, text);
    await ops.rollOut();
    await ops.sees(count, /^0$/);
  },
};

/** Edits a node's network in the checkout. */
function rewrite({ site }: Operator, node: string, edit: (text: string) => Record<string, string>): void {
  for (const [file, text] of Object.entries(edit(site.read(pathOf(node)))))
    site.write(pathOf(node, file), text);
}

/** `apply` asks for a backup before it changes etcd's members. */
async function backUp({ site }: Operator): Promise<void> {
  await site.on("s1", "/usr/local/lib/k3s-standin/k3s etcd-snapshot save");
}

/** `isInScript` hides the rules from `plan`, so that only the gate can stop them. */
function switchUfwOn(allowed: readonly string[], isInScript = false): string {
  const commands = [
    ...allowed.map((rule) => `ufw allow ${rule}`),
    "ufw route allow from 10.42.0.0/16",
    "ufw --force enable",
  ];
  const activate = isInScript ? `eval '${commands.join(" && ")}'` : commands.join(" && ");
  return `hosts: role=node, activate: "${activate}", undo: ufw --force reset`;
}
