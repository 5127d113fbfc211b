import { describe, expect, it } from "vitest";
import { readSnapshot, renderSnapshot } from "#formats/iproute2/index.js";
import type { Snapshot } from "#model/index.js";
import { ask, type RulesSketch, withRules } from "../../../../test/builders/firewall-builder.js";

interface Tunnel {
  /** Endpoint and allowed addresses of each one's peer; null: not read. */
  readonly a?: string | null;
  readonly b?: string | null;
  /** The hosts that have no preshared key. */
  readonly bare?: string;
  readonly keepalive?: string;
  readonly rules?: RulesSketch;
  /** The kind of `wg0`. */
  readonly kind?: string;
}

function read(files: ReadonlyMap<string, string>): Snapshot {
  const reading = readSnapshot({ read: (path) => files.get(path) ?? null, list: () => [...files.keys()] });
  if (!reading.ok) throw new Error(JSON.stringify(reading.error));
  return reading.value.snapshot;
}

// The reference kernel has no WireGuard; the files are in the `dump` format of wg(8).
function tunnel({
  a = "10.0.0.2:51820\t10.8.0.0/24",
  b = "10.0.0.1:51820\t10.8.0.1/32,fd00::/64",
  rules = [],
  bare = "",
  keepalive = "off",
  kind = "wireguard",
}: Tunnel): Snapshot {
  const end = (own: number) => ({
    links: {
      e0: { on: "s", addresses: [`10.0.0.${own}/24`] },
      wg0: {
        type: { kind: "other", name: kind } as const,
        mac: null,
        addresses: [`10.8.0.${own}/24`],
      },
      tun0: { type: { kind: "other", name: "tun" } as const, mac: null, addresses: [`10.9.0.${own}/24`] },
    },
  });
  const files = new Map(renderSnapshot(withRules({ a: end(1), b: end(2) }, { b: rules })));
  for (const [own, other, peer] of [
    ["a", "b", a],
    ["b", "a", b],
  ]) {
    if (peer !== null)
      files.set(
        `hosts/${own}/wireguard.txt`,
        `wg0\tsecret\tkey-${own}\t51820\toff\nwg0\tkey-${other}\t${bare.includes(`${own}`) ? "(none)" : "secret"}\t${peer}\t0\t0\t0\t${keepalive}\n`,
      );
  }
  return read(files);
}

const ANSWERS = ["-A INPUT -i e0 -m conntrack --ctstate NEW -j DROP"];

describe("A WireGuard link", () => {
  it.each<[string, Tunnel, string]>([
    ["peers that allow each other", {}, "delivered"],
    ["no preshared key", { bare: "ab" }, "delivered"],
    ["a preshared key on one side", { bare: "b" }, "lost"],
    ["a program in user space behind it", { kind: "tun" }, "delivered"],
    ["a destination that no peer is allowed", { a: "10.0.0.2:51820\t10.8.0.3/32" }, "lost"],
    ["a source that its peer is not allowed", { b: "10.0.0.1:51820\t10.8.0.3/32" }, "lost"],
    ["another port", { a: "10.0.0.2:51821\t10.8.0.0/24" }, "lost"],
    ["no endpoint to send to", { a: "(none)\t10.8.0.0/24" }, "lost"],
    ["no endpoint to answer to but where the request came from", { b: "(none)\t10.8.0.1/32" }, "delivered"],
    ["a firewall that closes its port", { rules: ["-A INPUT -p udp --dport 51820 -j DROP"] }, "lost"],
    ["a firewall that admits only answers", { rules: ANSWERS }, "lost"],
    ["the same and a keepalive from behind it", { rules: ANSWERS, keepalive: "25" }, "delivered"],
    ["an endpoint behind somebody's NAT", { a: "203.0.113.9:4000\t10.8.0.0/24" }, "unknown"],
    ["an IPv6 endpoint", { a: "[fd00::2]:51820\t10.8.0.0/24" }, "unknown"],
    ["a keepalive that shows the endpoint", { a: "(none)\t10.8.0.0/24", keepalive: "25" }, "delivered"],
    ["a keepalive without an endpoint", { b: "(none)\t10.8.0.1/32", keepalive: "25" }, "delivered"],
    ["a keepalive to another host", { b: "10.0.0.2:51820\t10.8.0.1/32", keepalive: "25" }, "delivered"],
    ["peers that were not read here", { a: null }, "unknown"],
    ["peers that were not read there", { b: null }, "unknown"],
  ])("with %s", (_, given, verdict) => {
    expect(ask(tunnel(given), "a 10.8.0.2").verdicts).toEqual([verdict]);
  });

  it("does not make another tunnel on its host count as WireGuard", () => {
    expect(ask(tunnel({}), "a 10.9.0.2").reasons).toEqual(["a: interface `tun0` is not modelled"]);
  });

  it("is written and read again, without the secrets of a file that had them", () => {
    const snapshot = tunnel({});
    const files = renderSnapshot(snapshot);
    const peersOf = ({ hosts }: Snapshot) => [...hosts.values()].map(({ wireguard }) => wireguard);
    expect(peersOf(read(files))).toEqual(peersOf(snapshot));
    expect([...files.values()].join()).not.toContain("secret");
  });
});
