import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { buildPointsman } from "../repository/built.js";
import { AuditSite, type Ending } from "./site.js";

const site = new AuditSite();
const HOSTS = ["n1", "n2", "n3", "n4"];
const NETPLAN = "/etc/netplan/50-cloud-init.yaml";
const ROUTE = { routes: { add: [{ to: "10.80.0.0/24", via: "10.7.0.1" }] } };
const PREVIOUS = "back in their previous state";

beforeAll(async () => {
  buildPointsman();
  await site.open();
  await site.on("n2", `cp -p ${NETPLAN} /root/old.yaml`);
});
afterAll(() => site.remove());

function expectEnding({ code, text }: Ending, wanted: number, ...parts: readonly string[]): void {
  expect(code, text).toBe(wanted);
  for (const part of parts) expect(text.replaceAll("`", "")).toContain(part.replaceAll("`", ""));
}

function expectQuiet(ending: Ending): void {
  expectEnding(ending, 0);
  expect(ending.text).not.toMatch(/Something else|compared|also undone|The reboot has/);
}

function cleanUp(host: string, script: string): void {
  onTestFinished(async () => void (await site.on(host, script)));
}

describe("Left alone, the audit has nothing to say about", () => {
  it.each([
    ["a route", ROUTE],
    ["an MTU", { mtu: 9000 }],
    ["a prefix", { prefix: 23 }],
    ["an IPv6 address", { hosts: ["n3"], addresses: { add: ["fd00:7::13/64"] } }],
    ["DNS servers", { hosts: ["n2"], dns: { search: ["site.test"] } }],
  ])("%s and its rollback", async (_, entry) => {
    expectQuiet(await site.change({ hosts: HOSTS, ...entry }));
    expectQuiet(await site.follow("rollback"));
  });
});

describe("Another tool that acts during a run", () => {
  it("rules out Done if it restores and loads the old file", async () => {
    const tool = site.otherTool(
      "n2",
      `cp -p /root/old.yaml ${NETPLAN} && netplan apply; ip route del 10.80.0.0/24`,
    );
    const ending = await site.change({ hosts: ["n2"], ...ROUTE }, ...tool);
    expectEnding(
      ending,
      4,
      "undone or overridden the change on `n2`",
      `\`${NETPLAN}\` has other content`,
      PREVIOUS,
    );
  });

  it.each([
    ["n1", "ip route del 10.80.0.0/24", "the route `10.80.0.0/24 via 10.7.0.1` on `eth0` is gone"],
    [
      "n4",
      "ip route add 10.80.0.0/24 via 10.7.0.11",
      "the route `10.80.0.0/24 via 10.7.0.11` on `eth0` is new",
    ],
  ])("rules out Done if it takes the packets of the new route on %s", async (host, script, clause) => {
    cleanUp(host, "ip route flush 10.80.0.0/24");
    expectEnding(await site.change({ hosts: [host], ...ROUTE }, ...site.otherTool(host, script)), 4, clause);
  });

  const netplan = (link: string): string =>
    `umask 077; echo 'network: {version: 2, ethernets: {${link}: {mtu: 1500, optional: true}}}' >/etc/netplan/90-other.yaml`;

  it("rules out Done if it adds a file that overrides the change, and that file stays", async () => {
    cleanUp("n2", "rm /etc/netplan/90-other.yaml; netplan generate");
    const ending = await site.change({ hosts: HOSTS, mtu: 9000 }, ...site.otherTool("n2", netplan("eth0")));
    expectEnding(
      ending,
      4,
      "the next boot would not keep the change of `mtu` of `eth0`",
      "and that was kept",
    );
  });

  it("is named, and no more, if its file is about another interface", async () => {
    const ending = await site.change({ hosts: HOSTS, mtu: 9000 }, ...site.otherTool("n2", netplan("eth7")));
    await site.on("n2", "rm /etc/netplan/90-other.yaml; netplan generate");
    expectEnding(ending, 0, "the file `/etc/netplan/90-other.yaml` is new");
    expectQuiet(await site.follow("rollback"));
  });

  it.each([
    ["net.core.somaxconn", 4],
    ["net.ipv4.tcp_syn_retries", 0],
  ])("with a later sysctl file for %s ends a change of somaxconn with %i", async (key, code) => {
    const tool = site.otherTool("n3", `echo ${key}=5 >/etc/sysctl.d/zzz-other.conf`);
    const ending = await site.change({ hosts: ["n3"], sysctl: { "net.core.somaxconn": 9000 } }, ...tool);
    await site.on(
      "n3",
      `rm /etc/sysctl.d/zzz-other.conf${code === 0 ? "" : "; sysctl -w net.core.somaxconn=4096"}`,
    );
    expectEnding(ending, code, "/etc/sysctl.d/zzz-other.conf");
    if (code === 0) expectQuiet(await site.follow("rollback"));
  });

  it("keeps what it adds beside the change, which is named", async () => {
    const tool = site.otherTool(
      "n3",
      "ip route add 10.90.0.0/24 via 10.7.0.1; ip link add spare type bridge; nft add table inet other; sysctl -w net.ipv4.tcp_retries1=4",
    );
    const ending = await site.change({ hosts: ["n3"], ...ROUTE }, ...tool);
    cleanUp(
      "n3",
      "ip route del 10.90.0.0/24; ip link del spare; nft delete table inet other; sysctl -w net.ipv4.tcp_retries1=3",
    );
    expectEnding(
      ending,
      0,
      "`10.90.0.0/24 via 10.7.0.1`",
      "the interface `spare` is new",
      "table inet other",
      "tcp_retries1",
    );
    expectQuiet(await site.follow("rollback"));
  });
});

describe("A step that does more than its plan says", () => {
  it("fails the run, whose hosts count as restored only once that is gone", async () => {
    const wrapper =
      '#!/bin/sh\ncase "$*" in *"route add 10.80"*) nft add table inet stray ;; esac\nexec /bin/ip "$@"\n';
    await site.on("n1", "cat >/usr/local/sbin/ip && chmod +x /usr/local/sbin/ip", wrapper);
    const ending = await site.change({ hosts: ["n1"], ...ROUTE });
    await site.on("n1", "rm /usr/local/sbin/ip; nft delete table inet stray");
    expectEnding(
      ending,
      5,
      "A step has changed more on `n1` than the plan says",
      "`n1` is not as it was before",
    );
    expect(ending.text).not.toContain(PREVIOUS);
    expectEnding(await site.follow("rollback"), 0, PREVIOUS);
  });
});

describe("A trial boot", () => {
  const REBOOT = ["--reboot", "first"];

  it.each(HOSTS)("of %s, which has only what its files say, passes", async (host) => {
    const accepted = host === "n2" ? ["--accept", "reboot-n2-files"] : [];
    expectQuiet(await site.change({ hosts: [host], ...ROUTE }, ...REBOOT, ...accepted));
    expectQuiet(await site.follow("rollback"));
  });

  it("stops for what exists only at run time, and never claims that it is back", async () => {
    await site.on(
      "n3",
      `systemd-run -q /usr/sbin/sshd -D -p 5432 -o PidFile=none -o LoginGraceTime=0
      nft 'add table inet hand; add chain inet hand in { type filter hook input priority 0; }; add rule inet hand in tcp dport 23 drop'
      sysctl -w net.ipv4.tcp_keepalive_time=60`,
    );
    await site.on(
      "n1",
      "systemd-run -q -u client bash -c 'sleep 1; exec 3<>/dev/tcp/10.7.0.13/5432; sleep 600'; sleep 2",
    );
    cleanUp("n1", "systemctl stop client");
    const names = ["listeners", "firewall", "sysctls"].map((name) => `reboot-n3-${name}`);
    const entry = { hosts: ["n3"], ...ROUTE };
    expectEnding(
      await site.change(entry, ...REBOOT),
      3,
      ...names,
      "TCP port 5432 (`sshd`)",
      "dport 23",
      "tcp_keepalive_time",
    );

    const ending = await site.change(
      entry,
      ...REBOOT,
      "--gate-timeout",
      "15",
      ...names.flatMap((name) => ["--accept", name]),
    );
    expectEnding(
      ending,
      5,
      "connectivity is not restored",
      "10.7.0.13:5432",
      "has lost what existed only at run time",
    );
    expect(ending.text).not.toContain(PREVIOUS);
    expectEnding(await site.follow("unlock"), 0);
  });
});
