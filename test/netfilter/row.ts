import { z } from "zod";

const lines = z.array(z.string());
const end = z.object({ host: z.string(), link: z.string(), mac: z.string() });

/** Hosts in a row with their rules, and flows between them, as `kernel.py` builds them and `cases/` keeps them. */
export const rowSchema = z.object({
  cables: z.array(z.tuple([end, end])),
  hosts: z.array(
    z.object({
      name: z.string(),
      /** A pod is a namespace like the others, of which the simulator is shown nothing. */
      pod: z.object({ node: z.string(), address: z.string() }).optional(),
      ip: lines,
      /** For `ip -6`; missing if IPv6 is off. */
      ip6: lines.optional(),
      fdb: lines,
      /** `ipv4/ip_forward=0`. */
      sysctls: lines,
      ipset: lines,
      /** In the order in which they are loaded. */
      tables: z.array(
        z.object({
          tool: z.enum(["iptables-legacy", "iptables-nft", "ip6tables-legacy", "ip6tables-nft", "nft"]),
          name: z.string(),
          lines,
        }),
      ),
    }),
  ),
  flows: z.array(
    z.object({
      from: z.string(),
      to: z.string(),
      protocol: z.enum(["icmp", "tcp", "udp"]),
      port: z.number(),
    }),
  ),
});

export type Row = z.infer<typeof rowSchema>;
export type RowHost = Row["hosts"][number];
export type RowFlow = Row["flows"][number];
export type Table = RowHost["tables"][number];

/** The ports on which every host listens; rules translate to no others. */
export const PORTS = [80, 81, 443, 6443];

/** What the rules of one host may name. */
export interface Names {
  readonly addresses: readonly string[];
  readonly own: readonly string[];
  readonly links: readonly string[];
  readonly ports: readonly string[];
  readonly macs: readonly string[];
  /** The rules will be translated to IPv6, so they may have fragments that only IPv6 knows. */
  readonly isIpv6?: true;
}
