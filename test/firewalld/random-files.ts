import * as fc from "fast-check";
import type { Files } from "../rule-files/fleets.js";

const ZONES = ["public", "internal", "trusted", "own"] as const;

const MEMBERS = [
  '<interface name="eth0"/>',
  '<interface name="eth1"/>',
  '<source address="10.0.0.2"/>',
  '<source address="10.9.0.0/24"/>',
  '<source address="fd00::/64"/>',
  '<source ipset="some"/>',
];

const rich = (head: string, body: string): string => `<rule${head}>${body}</rule>`;
const [V4, V6] = [' family="ipv4"', ' family="ipv6"'];

/** What both zones and policies may contain. */
const ENTRIES = [
  '<service name="ssh"/>',
  '<service name="kube-control-plane"/>',
  '<service name="mine"/>',
  '<service name="ipsec"/><service name="mdns"/>',
  '<port port="8472" protocol="udp"/>',
  '<port port="6000-7000" protocol="tcp"/>',
  '<protocol value="udp"/>',
  '<protocol value="vrrp"/><protocol value="igmp"/>',
  '<source-port port="45678" protocol="tcp"/>',
  '<icmp-block name="echo-request"/>',
  rich(V4, '<source address="10.0.0.3"/><accept/>'),
  rich(V4, '<source address="10.0.0.0/24" invert="True"/><service name="ssh"/><reject/>'),
  rich(V4, '<destination address="10.9.0.0/24"/><drop/>'),
  rich(V6, '<source address="fd00::2"/><port port="80" protocol="tcp"/><log/><accept/>'),
  rich(' priority="-5"', '<port port="22" protocol="tcp"/><accept><limit value="9/s"/></accept>'),
  rich(' priority="7"', '<protocol value="tcp"/><drop/>'),
  rich("", '<source ipset="some"/><port port="6443" protocol="tcp"/><drop/>'),
  rich("", '<icmp-type name="echo-request"/><accept/>'),
  rich("", '<service name="http"/><log prefix="web"/>'),
];

const OF_ZONES = [
  "<forward/>",
  "<forward/><masquerade/>",
  "<icmp-block-inversion/>",
  '<forward-port port="80" protocol="tcp" to-port="22" to-addr="10.0.0.3"/>',
  '<forward-port port="81" protocol="tcp" to-port="22"/>',
  rich(V4, '<source address="10.0.0.2"/><masquerade/>'),
];

const few = (from: readonly string[], maxLength: number) =>
  fc.uniqueArray(fc.constantFrom(...from), { maxLength }).map((chosen) => chosen.join("\n"));

const zone = fc.record({
  target: fc.constantFrom("", "", ' target="ACCEPT"', ' target="DROP"', ' target="%%REJECT%%"'),
  entries: few(ENTRIES, 5),
  own: fc.subarray(OF_ZONES, { maxLength: 3 }).map((chosen) => chosen.join("\n")),
});

const policy = fc
  .record({
    ends: fc.constantFrom("ANY HOST", "own HOST", "HOST ANY", "internal own", "own ANY", "ANY internal"),
    target: fc.constantFrom("CONTINUE", "ACCEPT", "REJECT", "DROP"),
    entries: few(ENTRIES, 3),
    masquerades: fc.boolean(),
  })
  .map(({ ends, target, entries, masquerades }) => {
    const [from, to] = ends.split(" ");
    const nat = masquerades && ends === "own ANY" ? "<masquerade/>" : "";
    return `target="${target}"><ingress-zone name="${from}"/><egress-zone name="${to}"/>\n${entries}${nat}`;
  });

/** The files of /etc/firewalld, and the `zone` of a profile of NetworkManager. */
export const RANDOM_FIREWALLD: fc.Arbitrary<{ readonly files: Files; readonly zone: string }> = fc
  .record({
    fallback: fc.constantFrom("public", "trusted", "drop", "work", "external"),
    zones: fc.array(zone, { minLength: ZONES.length, maxLength: ZONES.length }),
    owners: fc.array(fc.nat(ZONES.length + 1), { minLength: MEMBERS.length, maxLength: MEMBERS.length }),
    policies: fc.array(policy, { maxLength: 2 }),
    zone: fc.constantFrom("", "own", "internal", "home"),
  })
  .map(({ fallback, zones, owners, policies, zone }) => ({
    zone,
    files: Object.fromEntries([
      ["firewalld.conf", `DefaultZone=${fallback}\n`],
      ["ipsets/some.xml", '<ipset type="hash:net"><entry>10.0.0.2/31</entry></ipset>'],
      [
        "services/mine.xml",
        '<service><include service="http"/><port port="8472" protocol="udp"/><destination ipv4="10.0.0.1"/></service>',
      ],
      ...zones.map(({ target, entries, own }, index) => {
        const members = MEMBERS.filter((_, at) => owners[at] === index).join("\n");
        return [`zones/${ZONES[index]}.xml`, `<zone${target}>\n${members}\n${entries}\n${own}\n</zone>\n`];
      }),
      ...policies.map((text, index) => [
        `policies/p${index}.xml`,
        `<policy priority="${index === 0 ? -9 : 9}" ${text}</policy>\n`,
      ]),
    ]),
  }));
