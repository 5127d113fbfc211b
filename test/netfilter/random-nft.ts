import type { RandomSource } from "../lab/random-source.js";
import { fill, type Phrase, pickPhrase, some } from "./phrases.js";
import type { Names, Table } from "./row.js";
import { toIpv6 } from "./to-ipv6.js";

const IP = /^(?:ip|inet)/;

const PROTOCOLS = [
  "<meta l4proto;ip protocol> <!=;;> <tcp;udp;icmp;{ tcp, udp }>",
  "<tcp;udp> <dport;dport;sport> <!=;;> <$port;80-443;{ 81, 8472 };@ports>",
  "<tcp;udp> dport <lt;ge;le;gt> <81;443>",
  "meta l4proto { tcp, udp } th dport <!=;> $port",
  "tcp flags <syn;ack;== syn;!= syn;& (syn|ack) == syn;& (syn|ack) != 0;syn,ack / syn,ack;! syn>",
  "icmp <type echo-request;type != echo-reply;type { echo-reply, redirect };code 0;type 8 ip length 84>",
  "ip daddr . meta l4proto . th dport <!=;;> @services",
  "ip saddr . tcp dport { $network . 80-443 }",
];

const OF_IPV6 = [
  "icmpv6 type <!=;;> <nd-neighbor-solicit;nd-neighbor-advert;packet-too-big> <ip6 hoplimit 255;ip6 hoplimit != 255;;>",
  "<ip6 saddr fe80::/10;ip6 daddr fe80::/10;ip6 daddr ff02::/16;ip6 daddr ff02::1:ff00:2;rt type 0;meta protocol ip6>",
];

const MATCHES: readonly Phrase[] = [
  ...some(
    5,
    () => "ip <saddr;daddr> <!=;;;> <$network;$network;@nets;{ $address, 10.9.0.1 };10.0.0.2-10.0.1.1>",
  ),
  "<ip frag-off & 0x1fff != 0;ip frag-off & 0x1fff == 0;meta iiftype loopback;meta iiftype != loopback;meta pkttype multicast>",
  "ip daddr & 0.0.0.255 == 0.0.0.<1;2>",
  [IP, "<iifname;oifname;iif;oif> <!=;;> $link"],
  '<iifname;oifname> <!=;;> <"e*";$leg;{ e0, vx }>',
  ...some<Phrase>(2, () => [
    IP,
    "ct state <new;invalid;untracked;established,related;!= new;{ new, invalid };! established>",
  ]),
  [
    IP,
    "ct <status dnat;status snat;status ! dnat;direction reply;mark $mark;mark != 0;original ip daddr $network;reply ip saddr != $network>",
  ],
  ...some(3, () => "meta mark <& $mask;> <==;!=> $mark"),
  [IP, "fib <daddr;saddr> type <!=;;> <local;unicast;{ broadcast, multicast }>"],
  [/^i.* (prerouting|input|forward)/, "fib daddr . iif type <!=;> local"],
  ...some<Phrase>(3, () => [
    /^i.* prerouting/,
    "fib saddr <. mark;> <. iif;. iif;> oif <missing;missing;exists;0;e0>",
  ]),
  [/^inet/, "<meta nfproto ipv4;meta nfproto != ipv4>"],
  [/prerouting|input/, "ether saddr <!=;;> $mac"],
  [
    IP,
    "<counter;log;limit rate 100000/second burst 10000 packets;limit rate over 100000/second burst 10000 packets;add @seen { ip saddr limit rate over 100000/second burst 10000 packets };meta pkttype host>",
  ],
  "ip daddr $address <numgen random mod 2;jhash ip saddr mod 2;symhash mod 2> == 0",
  "ip daddr $address <ip ttl 64;meta skuid 0;quota until 9 mbytes>",
];

const ACTIONS: readonly Phrase[] = [
  "<accept;return>",
  "drop",
  [/^i.* filter (input|forward|output)/, "<drop;reject>"],
  "meta mark set <$mark;meta mark or $mask;meta mark xor $mask;ip daddr map { $address : 1, 10.8.0.0 : 2 }> <accept;;>",
  [/route/, "meta mark set $mask"],
  [IP, "<ct mark set meta mark;meta mark set ct mark;ct mark set $mask>"],
  [/^i.* filter (prerouting|output)/, "notrack"],
  [
    IP,
    "<ip daddr vmap @verdicts;ct state vmap { invalid : drop, established : accept };ip saddr vmap { $address : return, 10.8.0.0 : drop }>",
  ],
  ...some<Phrase>(5, () => [
    /nat (prerouting|output)/,
    "<dnat ip to $address;ip daddr 10.9.0.1 dnat ip to $address;meta l4proto tcp dnat ip to $address:$port;redirect;meta l4proto udp redirect to :$port;dnat ip to ip daddr map { 10.9.0.1 : $address };meta l4proto tcp dnat ip addr . port to numgen random mod 2 map { 0 : $address . $port, 1 : $address . $port }>",
  ]),
  ...some<Phrase>(3, () => [/nat postrouting/, "masquerade"]),
  ...some<Phrase>(2, () => [/nat (postrouting|input)/, "snat ip to <$own;$own;$address>"]),
];

const SETS = [
  "set TABLE nets { type ipv4_addr; flags interval; elements = { $network } }",
  "set TABLE ports { type inet_service; elements = { $port, 8472 } }",
  "set TABLE services { type ipv4_addr . inet_proto . inet_service; elements = { $address . tcp . $port, $address . udp . $port } }",
  "set TABLE seen { type ipv4_addr; flags dynamic; size 100; }",
  "map TABLE verdicts { type ipv4_addr : verdict; elements = { $address : <drop;accept> } }",
];

const HOOKS = ["prerouting", "input", "forward", "output", "postrouting"];

/** Native tables of all families, their base chains at priorities around and equal to those of iptables. */
export function randomNft(random: RandomSource, names: Names): readonly Table[] {
  const families = [
    random.pick(["ip", "inet"]),
    ...["inet", "bridge", "netdev"].filter((family) => random.chance(family === "netdev" ? 0.1 : 0.35)),
  ];
  return families.map((family, index) => {
    const name = `${family} ${names.isIpv6 ? "u" : "t"}${index}`;
    const chains = some(IP.test(family) ? random.between(2, 5) : 2, () => family).flatMap((_, number) =>
      randomChains(random, names, family, `c${number}`),
    );
    const lines = ["table TABLE", ...SETS, ...chains].map(
      (line) => `add ${fill(random, names, line.replace("TABLE", name))}`,
    );
    return {
      tool: "nft",
      name,
      lines: names.isIpv6 ? lines.flatMap((line) => translate(random, family, line)) : lines,
    };
  });
}

/** A table for both families keeps its IPv4 sets, and some IPv4 rules. */
function translate(random: RandomSource, family: string, line: string): readonly string[] {
  // nft 1.0.6 loads such a rule in full, but lists it without its `iiftype`, so no reader can know it.
  if (/iiftype loopback .*meta protocol ip6/.test(line))
    return [toIpv6(line.replace(/(.*)meta protocol ip6/, "$1"))];
  if (family !== "ip" && /^add (?:set|map)/.test(line)) return [line, toIpv6(line)];
  if (family === "ip" || /ip6|icmpv6|rt type/.test(line) || random.chance(0.8)) return [toIpv6(line)];
  return [line.replace(/ reject$/, " reject with icmp type host-prohibited")];
}

function randomChains(
  random: RandomSource,
  { isIpv6 }: Names,
  family: string,
  base: string,
): readonly string[] {
  const hook = family === "netdev" ? "ingress device $link" : random.pick(HOOKS);
  const type =
    IP.test(family) && hook !== "forward"
      ? random.pick(["filter", "nat", ...(hook === "output" ? ["route"] : [])])
      : "filter";
  const priority = IP.test(family)
    ? random.pick(type === "nat" ? [-190, -100, 0, 100] : [-300, -250, -150, -110, -50, 0, 0, 50, 200])
    : random.pick([-200, -200, 100]);
  const place = `${family} ${type} ${hook}`;
  const chains = [base, `${base}a`, `${base}b`].slice(0, random.pick([1, 1, 2, 3]));
  const rule = (chain: string, action: string): string => {
    const matches = some(random.between(/drop|reject/.test(action) ? 1 : 0, 2), () =>
      pickPhrase(random, MATCHES, place),
    );
    const protocol =
      random.chance(0.5) && !action.includes("l4proto")
        ? [random.pick(isIpv6 ? [...PROTOCOLS, ...OF_IPV6] : PROTOCOLS)]
        : [];
    // The simulator reports rules that block ARP, but does not evaluate them.
    return [
      "rule TABLE",
      chain,
      IP.test(family) ? "" : "meta protocol ip",
      ...matches,
      ...protocol,
      action,
    ].join(" ");
  };
  const rules = chains.flatMap((chain, index) => {
    const actions = [
      ...some(random.between(1, 2), () => pickPhrase(random, ACTIONS, place)),
      ...chains.slice(index + 1).map((next) => `<jump;jump;goto> ${next}`),
    ];
    return random.shuffled(actions).map((action) => rule(chain, action));
  });
  const isClosed = IP.test(family) && type === "filter" && random.chance(0.1);
  const closing = isClosed ? [`rule TABLE ${base} ct state established accept`, rule(base, "accept")] : [];
  const head = `chain TABLE ${base} { type ${type} hook ${hook} priority ${priority}; policy ${isClosed ? "drop" : "accept"}; }`;
  const discovery =
    isIpv6 && random.chance(0.5) ? [`rule TABLE ${base} icmpv6 type { 135, 136 } accept`] : [];
  return [
    head,
    ...chains.slice(1).map((chain) => `chain TABLE ${chain}`),
    ...discovery,
    ...rules,
    ...closing,
  ];
}
