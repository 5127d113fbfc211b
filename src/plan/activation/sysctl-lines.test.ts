import { expect, it } from "vitest";
import { findBadLines } from "./sysctl.js";

function faultsOf(after: string, before = ""): readonly string[] {
  return findBadLines([{ at: "/etc/sysctl.d/90-own.conf", before, after }]);
}

it.each([
  ["net.core.rmem_max = 16M", "`16777216`"],
  ["net/ipv4/conf/all/rp-filter=2", "`net.ipv4.conf.all.rp_filter`"],
])("A new line `%s` in a sysctl file is named with its correction, and an old one is not", (line, hint) => {
  expect(faultsOf(`# tuning\n${line}\n`)).toEqual([expect.stringMatching(`^Line 2 .*${hint}`)]);
  expect(faultsOf(`${line}\n`, `${line}\n`)).toEqual([]);
});

it.each([
  "net.ipv4.tcp_rmem = 4096\t87380  6291456",
  "net.ipv4.ip_forward = 1 # for pods",
  "-net.core.rmem_max = 16M",
  "net.ipv4.ip_local_reserved_ports =",
])("The line `%s` passes", (line) => {
  expect(faultsOf(`${line}\n`)).toEqual([]);
});
