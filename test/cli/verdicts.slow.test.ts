import { describe, expect, it } from "vitest";
import { edited, planSite, type SiteChange, type SiteFiles, verdictOf } from "./mixed-site.js";

const ROUTE = edited("np", "routes: [{ to: 10.9.0.0/16, via: 10.0.0.1 }]");

/** Each way to write a sysctl, with the guarded step that it may take. */
const SYSCTL_FORMS: readonly (readonly [string, (key: string, value: number) => SiteChange])[] = [
  ["np:sysctl", (key, value) => ({ next: { "np/etc/sysctl.d/a.conf": `${key}=${value}\n` } })],
  ["iu:ifupdown2", (key, value) => ({ next: edited("iu", `post-up sysctl -w ${key}=${value}`) })],
  ["nx:nixos", (key, value) => ({ next: edited("nx", `boot.kernel.sysctl."${key}" = ${value};`) })],
  ["nx:nixos", (key, value) => ({ entry: `hosts: nx, sysctls: { ${key}: ${value} }` })],
];

describe.each(["", "--snapshot state"])("plan --guarded %s", (start) => {
  const options = `--guarded ${start}`;

  it.each([
    ["ip_forward", 0, "refused"],
    ["conf.eth0.forwarding", 0, "refused"],
    ["conf.default.forwarding", 0, "refused"],
    ["conf.all.rp_filter", 2, "proved"],
    ["tcp_syncookies", 0, "guarded"],
    ["neigh.default.gc_thresh3", 1, "guarded"],
  ])("calls a node's %s=%d %s, however it is written", async (key, value, result) => {
    for (const [step, write] of SYSCTL_FORMS)
      expect(await verdictOf(write(`net.ipv4.${key}`, value), options)).toBe(
        result === "guarded" ? `guarded ${step}` : result,
      );
  });

  it.each<[string, SiteChange, string]>([
    [
      "a copied file that stops a node's forwarding",
      {
        next: { x: "net/ipv4/conf/all/forwarding = 0\n" },
        entry: "hosts: np, files: [{ from: next/x, to: /etc/sysctl.d/a.conf }]",
      },
      "refused",
    ],
    [
      "a route on a node whose files have always turned forwarding off",
      { now: { "np/etc/sysctl.conf": "net.ipv4.ip_forward=0\n" }, next: ROUTE },
      "proved",
    ],
    [
      "an OpenWrt gateway that stops forwarding",
      { entry: "hosts: rt, sysctl: net.ipv4.ip_forward=0" },
      "refused",
    ],
    [
      "a sysctl of a missing interface",
      { next: edited("nx", 'boot.kernel.sysctl."net.ipv4.conf.eth9.rp_filter" = 1;') },
      "guarded nx:nixos",
    ],
    [
      "a firewall rule next to a route",
      { next: { ...ROUTE, ...edited("iu", "post-up iptables -A INPUT -p udp --dport 99 -j DROP") } },
      "proved guarded iu:ifupdown2",
    ],
    ["DHCP for a NetworkManager node", { entry: "hosts: nm, dhcp: true" }, "guarded nm:networkmanager,k3s"],
    [
      "DNS servers in each format",
      { entry: "hosts: all, dns: { servers: [10.0.0.53], search: [lan] }" },
      "guarded nd:networkd nm:networkmanager iu:ifupdown2 nx:nixos np:netplan rt:uci",
    ],
  ])("judges %s", async (_, change, verdict) => {
    expect(await verdictOf(change, options)).toBe(verdict);
  });
});

describe("Next to a proved change, a file that no known tool activates", () => {
  const now = { "nd/etc/site.nft": "old\n" };

  it.each<[SiteFiles, string]>([
    [{ "nd/etc/site.nft": "new\n" }, "unknown"],
    [{ "nd/etc/site.nft": null }, "proved"],
    [{ "nd/usr/local/bin/fw": "\n" }, "proved"],
  ])("stops the plan if it is edited or should be guarded: %j", async (files, verdict) => {
    const change = { now, next: { ...ROUTE, ...files } };
    expect(await verdictOf(change)).toBe(verdict);
    expect(await verdictOf(change, "--guarded")).toBe("unknown");
    expect(
      JSON.parse((await planSite(change, `--accept unmodelled-file:${Object.keys(files)} --json`)).stdout),
    ).toMatchObject({
      result: "proved",
      unreadFiles: { paths: Object.keys(files) },
    });
  });

  it("is not read if it is new, however large it is", async () => {
    const next = { ...ROUTE, "nd/usr/local/bin/k3s": "x".repeat(17 * 2 ** 20) };
    expect(await verdictOf({ now, next })).toBe("proved");
    expect(await verdictOf({ now, next }, "--guarded")).toMatch(/^Error: The file is too large/);
  });
});

describe("An unknown result", () => {
  it.each([
    ["`--guarded`", edited("nd", "NTP=10.0.0.1")],
    [
      "`activate: COMMAND`",
      { "nd/etc/systemd/network/1.link": "[Match]\nOriginalName=eth0\n[Link]\nTCPSegmentationOffload=no\n" },
    ],
  ])("names its cause or the way forward: %s", async (words, next) => {
    expect(JSON.parse((await planSite({ next }, "--json")).stdout).why).toContain(words);
  });
});

describe("A DNS edit that may not take effect", () => {
  it.each([
    ["resolvconf", edited("iu", "dns-nameservers 10.0.0.53")],
    ["CRLF", { ...ROUTE, ...edited("nd", "DNS=10.0.0.53\r") }],
  ])("has a caveat that names %s", async (cause, next) => {
    const { caveats } = JSON.parse((await planSite({ next }, "--json")).stdout);
    expect(caveats).toContainEqual(expect.objectContaining({ message: expect.stringContaining(cause) }));
  });
});
