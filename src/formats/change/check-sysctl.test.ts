import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { checkSysctl } from "./check-sysctl.js";

function hintsFor(key: string, value: string): readonly string[] {
  const source = { file: "change.yaml", line: 1, column: 1 };
  return checkSysctl({ kind: "sysctl", key, value, source }).map(({ hint }) => hint ?? "");
}

/** What this machine's kernel has below a directory of /proc/sys, with the values that it shows. */
function readKernel(path: string): readonly (readonly [key: string, value: string])[] {
  const status = statSync(path);
  if (status.isDirectory()) return readdirSync(path).flatMap((name) => readKernel(`${path}/${name}`));
  if ((status.mode & 0o644) !== 0o644 || /_secret$|fastopen_key$/.test(path)) return [];
  const key = path.slice("/proc/sys/".length).replace(/[./]/g, (sign) => (sign === "." ? "/" : "."));
  const value = readFileSync(path, "utf8").trim().replace(/\s+/g, " ");
  return value === "" ? [] : [[key, value]];
}

describe("A sysctl of a change file", () => {
  it.each([
    ["net.core.rmem_max", "16M", "`16777216` for `net.core.rmem_max`"],
    ["vm.max_map_count", "256k", "`262144` for `vm.max_map_count`"],
    ["net.ipv6.conf.all.forwarding", "enabled", "`1` for `net.ipv6.conf.all.forwarding`"],
    ["net.ipv4.tcp_rmem", "4096 87380 16M", "Correct the value"],
    ["net.netfilter.nf_conntrack_max", "1,000,000", "Correct the value"],
    ["net.ipv4.ip_local_port_range", "1024-65535", "Correct the value"],
    ["net.ipv4.conf.all.rp-filter", "2", "`net.ipv4.conf.all.rp_filter`"],
    ["net.ipv6.conf.br-lan.accept-ra", "2", "`net.ipv6.conf.br-lan.accept_ra`"],
    ["net.bridge.bridge_nf_call_iptables", "1", "`net.bridge.bridge-nf-call-iptables`"],
    ["net.ipv4.ip_foward", "1", "`net.ipv4.ip_forward`"],
    ["net.core.somaxcnon", "1024", "`net.core.somaxconn`"],
    ["net.ipv4.tcp-ecn", "1", "`net.ipv4.tcp_ecn`"],
  ])("is refused as %s: %s", (key, value, hint) => {
    expect(hintsFor(key, value)).toEqual([expect.stringContaining(hint)]);
  });

  it.each([
    ["net.ipv4.tcp_congestion_control", "bbr"],
    ["net.core.default_qdisc", "fq_codel"],
    ["net.ipv4.ip_local_reserved_ports", "30000-32767,8080"],
    ["net.ipv4.conf.*.rp_filter", "2"],
    ["net.ipv4.fib_multipath_hash_fields", "0x0037"],
    ["net.ipv4.of_a_newer_kernel", "1"],
  ])("passes as %s: %s", (key, value) => {
    expect(hintsFor(key, value)).toEqual([]);
  });

  // Only Linux has these files.
  it.runIf(existsSync("/proc/sys/net"))("passes with each key and value of the running kernel", () => {
    const settings = ["net/core", "net/ipv4", "net/ipv6", "net/netfilter", "net/bridge", "vm"]
      .map((name) => `/proc/sys/${name}`)
      .filter((path) => existsSync(path))
      .flatMap(readKernel);
    expect(settings.length).toBeGreaterThan(100);
    expect(settings.filter(([key, value]) => hintsFor(key, value).length > 0)).toEqual([]);
  });
});
