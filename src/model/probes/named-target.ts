/** The targets of cells that are looked up at each measurement, as their text around a subject. @verbatim */
const FORMS = {
  /** The subject is a node. */
  "to-pod": ["a pod on ", ""],
  /** The same by TCP: ufw and others forward pings even if they forward nothing else. */
  "to-pod-port": ["the ports of a pod on ", ""],
  /** The same with packets as large as the pods' MTU. */
  "to-pod-full": ["a pod on ", " with full-size packets"],
  /** The subjects are cluster IPs. */
  api: ["the API at ", ""],
  "cluster-dns": ["cluster DNS at ", ""],
  /** The subjects are `NAMESPACE/NAME`. */
  service: ["Service ", ""],
  "load-balancer": ["the load balancer of ", ""],
  /** The subject is `NAMESPACE/NAME on NODE`. */
  "node-port": ["the node port of ", ""],
  /** The subject is a virtual IP, for which exactly one host must answer. */
  holder: ["the holder of ", ""],
  /** The same for the address of the Service `NAMESPACE/NAME`. */
  announcer: ["the node that announces ", ""],
  /** The subject is such a Service. The sender has a route to its address from a routing daemon. */
  "learnt-route": ["the learnt route to ", ""],
  /** The subject is one of the targets above, or an address to ping. One of the host's pods sends. */
  "from-pod": ["", " from a pod"],
  /** The subject is an address. */
  "dns-server": ["DNS server ", ""],
  /** The subject is `any` or `all`. */
  "own-dns": ["", " of the DNS servers in use"],
  /** The subject is `IPv4` or `IPv6`. */
  gateway: ["the default gateway for ", ""],
  /** The subject is a domain. */
  names: ["names in ", ""],
  /** The subject is `ADDRESS%INTERFACE`, optionally with a size. */
  neighbour: ["the neighbour ", ""],
  /** The subject is a bond. */
  lacp: ["an LACP partner on each port of ", ""],
} as const;

/** Follows a node or a Service in a subject, for the second family of dual-stack pods or of that Service. @verbatim */
export const OVER = { ipv4: " over IPv4", ipv6: " over IPv6" } as const;

/** What a cell tests if that is more than a packet from a host to a fixed address. */
export interface NamedTarget {
  readonly kind: keyof typeof FORMS;
  readonly subject: string;
}

/** The targets that are pods or Services. */
export const OF_WORKLOADS = [
  "to-pod-full",
  "to-pod",
  "to-pod-port",
  "api",
  "cluster-dns",
  "service",
  "load-balancer",
  "node-port",
] as const;

const OF_HOLDERS = ["holder", "announcer", "learnt-route"] as const;

/** A form comes before those that it may contain. */
const KINDS: readonly NamedTarget["kind"][] = [
  "from-pod",
  ...OF_WORKLOADS,
  ...OF_HOLDERS,
  "dns-server",
  "own-dns",
  "gateway",
  "names",
  "neighbour",
  "lacp",
];

/** Stands for all names on the internet; RFC 2606 reserves it. */
export const PUBLIC_DOMAIN = "example.com";

/** The `to` of such a cell, as journals store it. */
export function nameTarget(kind: NamedTarget["kind"], subject: string): string {
  return FORMS[kind].join(subject);
}

/** Reads a cell's `to`; null for an address, with or without a port or size. */
export function readNamedTarget(to: string): NamedTarget | null {
  for (const kind of KINDS) {
    const [start, end] = FORMS[kind];
    if (to.startsWith(start) && to.endsWith(end))
      return { kind, subject: to.slice(start.length, to.length - end.length) };
  }
  return null;
}

/** Whether a cell's `to` tests how an address that moves is announced. */
export function isOfHolder(to: string): boolean {
  const named = readNamedTarget(to);
  return OF_HOLDERS.some((kind) => kind === named?.kind);
}
