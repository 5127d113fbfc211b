import { APART } from "../paste/words.js";

/** The words in which a class of fault is met, where no rule can show it. Each pattern is one idea, and counts once. */
export interface Profile {
  readonly says: string;
  /** The program or protocol without which there is no such fault. */
  readonly needs?: RegExp;
  /** What speaks against it, or lets its rule judge better. */
  readonly unless?: RegExp;
  /** Words of its subject, apart by blanks. One of five letters or more may have an ending. The fewer classes have it, the more it counts. */
  readonly words: string;
  /** Ideas that few other classes have. */
  readonly marks: readonly RegExp[];
  /** Ideas that go with it, and with others too. */
  readonly hints: readonly RegExp[];
}

/** By class. */
export type Profiles = Readonly<Record<string, Profile>>;

/** Two ideas in one sentence, in either order. */
export function near(one: RegExp, other: RegExp): RegExp {
  const gap = "(?:[^.]|\\.\\S){0,70}?";
  return new RegExp(
    `(?:${one.source})${gap}(?:${other.source})|(?:${other.source})${gap}(?:${one.source})`,
    "i",
  );
}

/** Ideas that several classes share. */
export const IDEA = {
  apart: APART,
  arp: /\bARP\w*|who-has|is-at\b/i,
  both: /\b(?:both|two|2|all|each|every|several|multiple|duplicat\w+|more than one)\b/i,
  changed: /\b(?:chang\w+|moved?|new|old\w*|former|previous\w*|different|another|renumber\w*|migrat\w+)\b/i,
  clone: /\bclon\w+|template|golden|\bbox\b|same image|cop(?:y|ied)\b|\bVMs\b|snapshot/i,
  cluster:
    /kube|\bk[038]s|\brke|rancher|openshift|talos|cluster|\b(?:nodes?|pods?|workers?|masters?)\b|control.?plane|\bcni|flannel|calico|cilium|canal|weave|coredns|host-?gw|:(?:6443|10250)\b/i,
  dhcp: /DHCP\w*|dhclient|\bleases?\b/i,
  etcd: /\betcd\w*|:2380\b|\braft\w*/i,
  failover: /fail-?\s?over|switch-?over|take-?over|took (?:over|the)|\bleader\w*|\bmoved? to\b/i,
  firewall: /\bufw\b|firewall(?:d|-cmd)?\b|nixos-fw|\bnftables\b|host-prohibited|admin prohibited/i,
  gone: /\b(?:no|not|missing|miss(?:es)?|lacks?|gone|los[et]s?|delet\w+|remov\w+|disappear\w*|vanish\w*|flush\w*|wip\w+|without|only one)\b/i,
  ip: /\bIPs?\b|\bIPv4\b|\baddress(?:es)?\b|\bsubnet\b/i,
  ipv6: /IPv6|dual.?stack|\bip -6|ping6|SLAAC|[\da-f]::/i,
  links:
    /\b(?:two|2|both|second(?:ary)?|several|multiple|dual|three|other)[ -](?:\w+ )?(?:NICs?|interfaces?|cards?|adapters?|links?|uplinks?|ENIs?)\b|multi-?homed|\beth[1-9]\b|enp0s8/i,
  overlay: /vxlan|flannel[.\w]*|\bcanal\b|calico|cilium|overlay|\b(?:8472|4789)\b/i,
  pod: /\bpods?\b|containers?\b|coredns|kube-dns|\bcni\w*/i,
  restart: /\bre(?:boot|start|load|sum)\w*|\bboot\w*|upgrad\w+|suspend|shut ?down|power\w*|down and up/i,
  same: /\b(?:same|identical|equal|shared?|duplicat\w+)\b/i,
  sometimes: /intermittent\w*|sometimes|random\w*|sporadic\w*|occasional\w*|unpredictabl\w+|alternat\w+/i,
  timeout: /time[sd]?[ -]?out|deadline exceeded|100% packet loss|\bhangs?\b/i,
  vip: /\bVIPs?\b|virtual[ _](?:IP|address)\w*|floating|kube-vip|metallb|keepalived|load ?balancer|plndr/i,
  vpn: /\bVPN\b|wireguard|\bwg[\d-]\w*|tailscale\w*|\btun[\d-]\w*|zerotier|netbird/i,
  vrrp: /keepalived|vrrp\w*|\bcarp\b/i,
} as const;
