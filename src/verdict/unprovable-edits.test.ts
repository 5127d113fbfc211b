import { expect, it } from "vitest";
import { planFiles } from "../../test/builders/plan-files.js";
import { lanStanzas, onBothSides, smallSite } from "../../test/builders/small-site.js";

it.each([
  ["stay", "tcp dport 2049 accept", "proved"],
  ["get a line that `nft` rejects", "tcp dport { 2049, 445 } acept", "unknown"],
])("A new route beside firewall rules that %s (%j) is %s", (_, line, kind) => {
  const rules = (last: string): string =>
    `table inet f {\nchain i {\ntype filter hook input priority 0; policy drop;\niif lo accept\nct state established,related accept\nmeta l4proto { icmp, ipv6-icmp } accept\ntcp dport 22 accept\n${last}\n}\n}\n`;
  const site = smallSite(
    "ifupdown",
    lanStanzas(5),
    lanStanzas(5, "up ip route add 10.50.0.0/16 via 10.0.0.2"),
  );
  const { outcome } = planFiles({
    ...site,
    "pointsman.yaml": (site["pointsman.yaml"] ?? "").replace(
      "interfaces }",
      "$&, { netfilter: h/etc/nftables.conf }",
    ),
    "before/h/etc/nftables.conf": rules("tcp dport 2049 accept"),
    "after/h/etc/nftables.conf": rules(line),
  });
  expect(outcome.kind).toBe(kind);
});

it.each([
  ["the same metric", "", "unknown"],
  ["a higher metric", ", metric: 200", "proved"],
])("A gateway in a second netplan file with %s (%j) is %s", (_, metric, kind) => {
  const netplan = (keys: string): string => `network: { version: 2, ethernets: { e0: { ${keys} } } }\n`;
  const first = netplan("addresses: [10.0.0.5/24], routes: [{ to: default, via: 10.0.0.1 }]");
  const { outcome } = planFiles({
    ...smallSite("netplan", first, first),
    "after/h/etc/netplan/90.yaml": netplan(`routes: [{ to: default, via: 10.0.0.2${metric} }]`),
  });
  expect(outcome.kind).toBe(kind);
});

it("A macvlan that moves to another NIC of its LAN is not refused, and can be guarded", () => {
  const UNITS = "h/etc/systemd/network";
  const [own, spare] = [
    "[Match]\nName=e0\n[Network]\nAddress=10.0.0.5/24\n",
    "[Match]\nName=e1\n[Network]\n",
  ];
  const result = planFiles({
    ...smallSite("networkd", own, `${own}MACVLAN=shim\n`),
    ...onBothSides({
      [`${UNITS}/shim.netdev`]: "[NetDev]\nName=shim\nKind=macvlan\n[MACVLAN]\nMode=bridge\n",
      [`${UNITS}/shim.network`]: "[Match]\nName=shim\n[Network]\nAddress=10.0.0.6/32\n",
    }),
    [`before/${UNITS}/e1.network`]: `${spare}MACVLAN=shim\n`,
    [`after/${UNITS}/e1.network`]: spare,
  });
  expect(result).toMatchObject({ outcome: { kind: "unknown" }, isGuardable: true });
});
