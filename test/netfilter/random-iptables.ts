import type { RandomSource } from "../lab/random-source.js";
import { fill, type Phrase, pickPhrase, some } from "./phrases.js";
import type { Names, Table } from "./row.js";

const IN = /prerouting|input|forward/;
const OUT = /forward|output|postrouting/;

/** A rule has one protocol at most. */
const PROTOCOLS = [
  "<!;> -p <tcp;udp;icmp;gre>",
  "-p <tcp;udp> <!;;> <--dport;--dport;--sport> <$port;$port;80:443;1024:65535;8472>",
  "-p <tcp;udp> -m multiport <!;;> <--dports;--sports;--ports> $port,<8472;400:500>",
  "-p tcp <!;> <--syn;--tcp-flags SYN,ACK SYN,ACK;--tcp-flags ALL ACK;--tcp-flags RST,FIN NONE>",
  "-p icmp <!;;> --icmp-type <8;0;3/4;echo-request>",
  "-p icmp --icmp-type any -m length <!;> --length <84;0:60;80:90>",
];

const OF_IPV6 = [
  "-p icmpv6 <!;;> --icmpv6-type <135;136;neighbor-solicitation;packet-too-big> <-m hl --hl-eq 255;-m hl --hl-lt 255;;>",
  "<-s fe80::/10;-d fe80::/10;-d ff02::/16;-d ff02::1:ff00:2;-m rt --rt-type 0;-m length --length 72;-m hl --hl-gt 254 -p icmpv6>",
];

const MATCHES: readonly Phrase[] = [
  ...some(3, () => "<!;;;> -s $network"),
  ...some(4, () => "<!;;;> -d $network"),
  [IN, "<!;;> -i <$link;$link;e+>"],
  [OUT, "<!;;> -o <$link;$link;e+>"],
  ...some(
    2,
    () => "-m conntrack <!;;> --ctstate <NEW;INVALID;UNTRACKED;RELATED,ESTABLISHED;DNAT;SNAT;NEW,DNAT>",
  ),
  "-m state <!;;> --state <NEW;INVALID;ESTABLISHED>",
  "-m conntrack <--ctstate NEW,INVALID;;> <!;;> <--ctorigdst $network;--ctorigsrc $network;--ctreplsrc $network;--ctrepldst $network;--ctorigdstport $port;--ctreplsrcport $port;--ctproto tcp;--ctstatus SEEN_REPLY;--ctstatus CONFIRMED;--ctstatus ASSURED>",
  "-m conntrack --ctdir <ORIGINAL;REPLY>",
  ...some(3, () => "-m mark <!;;> --mark $mark</$mask;>"),
  "-m connmark <!;;> --mark $mark</$mask;>",
  "-m addrtype <!;;> <--dst-type;--src-type> <LOCAL;LOCAL;UNICAST;BROADCAST,MULTICAST;BLACKHOLE>",
  [IN, "-m addrtype <!;> --dst-type LOCAL --limit-iface-in"],
  [OUT, "-m addrtype <!;> --src-type LOCAL --limit-iface-out"],
  ...some<Phrase>(4, () => [
    /(raw|mangle) prerouting/,
    "-m rpfilter <--invert;--invert;> <--loose;;> <--validmark;> <--accept-local;;>",
  ]),
  ...some(
    2,
    () =>
      "-m set <!;;> --match-set <ips;nets;services;netports;ports;triples;ifaces;both> <src;dst><,src;,dst;,dst,src;>",
  ),
  "-m iprange <!;;> <--src-range;--dst-range> 10.0.0.2-10.0.1.1",
  [IN, "-m physdev <!;;> <--physdev-in $leg;--physdev-is-in;--physdev-is-bridged;--physdev-in veth+>"],
  [/forward|postrouting/, "-m physdev <!;;> <--physdev-out $leg;--physdev-is-out> <--physdev-is-bridged;>"],
  [IN, "-m mac <!;;> --mac-source $mac"],
  [/output/, "-m owner <!;> --uid-owner <0;1000>"],
  '<-m comment --comment "a -j DROP";-m pkttype --pkt-type unicast;-m pkttype --pkt-type multicast;-f;! -f>',
  "<-m limit --limit 1000/s --limit-burst 10000;-m hashlimit --hashlimit-upto 1000/s --hashlimit-burst 10000 --hashlimit-name a;-m hashlimit --hashlimit-above 1000/s --hashlimit-burst 10000 --hashlimit-name b;-m recent --set --name a;-m recent --rcheck --hitcount 6 --name b>",
  "-d $address -m statistic <--mode random --probability 0.5;--mode nth --every 2 --packet 0>",
  '-d $address <-m string --algo bm --string x;-m u32 --u32 "6&0xFF=6";-m time --weekdays Mon;-m quota --quota 9999999;-m connlimit --connlimit-above 9;-m bpf --bytecode "1,6 0 0 1">',
  [/prerouting/, "-d $address -m socket"],
  [/output/, "-d $address -m cgroup --cgroup 1"],
];

const TARGETS: readonly Phrase[] = [
  "-j ACCEPT",
  "-j RETURN",
  [/^(?!nat)/, "-j DROP"],
  [/filter/, "-j <DROP;REJECT;REJECT --reject-with icmp-host-prohibited>"],
  "-j MARK <--set-mark $mark;--set-xmark $mark/$mask;--or-mark $mask;--xor-mark $mask;--and-mark $mask>",
  [/mangle/, "-j MARK --set-mark $mask"],
  "-j <CONNMARK --save-mark;CONNMARK --restore-mark;CONNMARK --restore-mark --nfmask 1 --ctmask 3;CONNMARK --set-mark $mask;LOG;NFLOG>",
  [
    /mangle/,
    "<-j TOS --set-tos 0x10;-j TTL --ttl-dec 1;-p tcp --syn -j TCPMSS --set-mss 1300;-p udp --dport 81 -j NFQUEUE --queue-bypass>",
  ],
  [/raw/, "-j <NOTRACK;CT --notrack;TRACE>"],
  ...some<Phrase>(4, () => [
    /nat (prerouting|output)/,
    "<-j DNAT --to $address;-d 10.9.0.1 -j DNAT --to $address;-p tcp -j DNAT --to $address:$port;-p udp -j DNAT --to $address:$port;-p tcp -j DNAT --to :80-81;-j REDIRECT;-p tcp -j REDIRECT --to-ports $port;-j DNAT --to 10.0.0.1-10.0.0.2>",
  ]),
  ...some<Phrase>(2, () => [
    /nat postrouting/,
    "<-j MASQUERADE;-j MASQUERADE;-p tcp -j MASQUERADE --random-fully --to-ports 50000-50100>",
  ]),
  ...some<Phrase>(2, () => [
    /nat (postrouting|input)/,
    "<-j SNAT --to $own;-j SNAT --to $own;-j SNAT --to $address;-p udp -j SNAT --to $own:50000-50100>",
  ]),
];

const HOOKS = {
  raw: ["prerouting", "output"],
  mangle: ["prerouting", "input", "forward", "output", "postrouting"],
  nat: ["prerouting", "input", "output", "postrouting"],
  filter: ["input", "forward", "output"],
  security: ["input"],
};

/** The tables of one backend: each base chain with a few rules, and user chains that it jumps or goes to. */
export function randomIptables(random: RandomSource, names: Names, tool: Table["tool"]): readonly Table[] {
  return Object.entries(HOOKS).flatMap(([name, hooks]) => {
    const used = hooks.filter(() => random.chance(name === "nat" || name === "filter" ? 0.6 : 0.3));
    const lines = used
      .flatMap((hook) => randomChains(random, names, name, hook))
      .map((line) => fill(random, names, line));
    return lines.length === 0 ? [] : [{ tool, name, lines }];
  });
}

function randomChains(
  random: RandomSource,
  { isIpv6 }: Names,
  table: string,
  hook: string,
): readonly string[] {
  const [base, place] = [hook.toUpperCase(), `${table} ${hook}`];
  const chains = [base, `${hook}-a`, `${hook}-b`].slice(0, random.pick([1, 1, 2, 3]));
  const rule = (chain: string, target: string): string => {
    const count = random.between(/DROP|REJECT/.test(target) ? 1 : 0, 2);
    const matches = [
      ...some(count, () => pickPhrase(random, MATCHES, place)),
      ...(random.chance(0.5) ? [random.pick(isIpv6 ? [...PROTOCOLS, ...OF_IPV6] : PROTOCOLS)] : []),
    ];
    const letters = (words: string): readonly string[] => words.match(/(?<![\w-])-[sdiopf]\b/g) ?? [];
    const words = matches.reduce(
      (text, match) =>
        letters(match).some((letter) => letters(text).includes(letter)) ? text : `${match} ${text}`,
      target,
    );
    return `-A ${chain} ${words}`;
  };
  const rules = chains.flatMap((chain, index) => {
    const targets = [
      ...some(random.between(1, 2), () => pickPhrase(random, TARGETS, place)),
      ...chains.slice(index + 1).map((next) => `<-j;-j;-g> ${next}`),
    ];
    return random.shuffled(targets).map((target) => rule(chain, target));
  });
  const closing =
    table === "filter" && random.chance(0.15)
      ? [
          `-P ${base} DROP`,
          `-A ${base} -m conntrack --ctstate ESTABLISHED -j ACCEPT`,
          rule(base, "-j ACCEPT"),
        ]
      : [];
  const discovery =
    isIpv6 && random.chance(0.5)
      ? [135, 136].map((type) => `-A ${base} -p icmpv6 --icmpv6-type ${type} -j ACCEPT`)
      : [];
  return [...chains.slice(1).map((chain) => `-N ${chain}`), ...discovery, ...rules, ...closing];
}

const SETS = {
  "ips hash:ip <netmask 24;;>": "$address",
  "nets hash:net": "$network <nomatch;;>",
  "services hash:ip,port": "$address,<tcp:$port;udp:$port;icmp:echo-request>",
  "netports hash:net,port": "$network,<tcp:$port;udp:$port;icmp:echo-reply>",
  "ports bitmap:port range 0-9000": "$port",
  "triples hash:ip,port,net": "$address,tcp:$port,$network",
  "ifaces hash:net,iface": "$network,$link",
  "both list:set": "<ips;services>",
};

/** One set of each type, as `ipset restore` takes them. */
export function randomIpsets(random: RandomSource, names: Names): readonly string[] {
  const lines = Object.entries(SETS).flatMap(([head, member]) => [
    `create ${head}`,
    ...some(3, () => `add -exist ${head.split(" ")[0]} ${member}`),
  ]);
  return lines.map((line) => fill(random, names, line));
}
