import type { Site } from "./site.js";

/** Consecutive pings of one flow that got no answer, however late. */
export interface Loss {
  readonly flow: string;
  readonly pings: number;
  /** When the last reply before them came, in milliseconds since 1970. */
  readonly from: number;
  /** The same for the first one after them; infinite if there was none. */
  readonly until: number;
}

/** Pings every 50 ms while the work lasts. A flow is a host and an address, such as `vm 10.9.0.1`. */
export async function lossesDuring(
  site: Site,
  flows: readonly string[],
  work: () => Promise<unknown>,
): Promise<readonly Loss[]> {
  const starts = flows.map((flow, index) => {
    const [host, to] = flow.split(" ");
    return `at $${host} ping -qc1 -w60 ${to}
nsenter --net=/run/netns/pml-lab-h$${host} ping -nDi 0.05 ${to} >/run/ping${index} 2>&1 & echo $! >>/run/pids`;
  });
  await site.inGuest(starts.join("\n"));
  await work();
  const logs = await site.inGuest(`kill -INT $(cat /run/pids); rm /run/pids
for log in /run/ping?; do until grep -q transmitted $log; do sleep 1; done; cat $log; rm $log; echo END; done`);
  return flows.flatMap((flow, index) => readLosses(flow, logs.split("END")[index] ?? ""));
}

function readLosses(flow: string, log: string): readonly Loss[] {
  const sent = Number(/(\d+) packets transmitted/.exec(log)?.[1]);
  if (!(sent > 0)) throw new Error(`${flow} sent nothing: ${log}`);
  const replies = [...log.matchAll(/\[([\d.]+)\] \d+ bytes from .* icmp_seq=(\d+)/g)]
    .map(([, time, number]) => ({ at: Number(time) * 1000, number: Number(number) }))
    .sort((a, b) => a.number - b.number);
  // The last ping may still be under way.
  return [...replies, { at: Number.POSITIVE_INFINITY, number: sent }].flatMap(({ at, number }, index) => {
    const last = replies[index - 1] ?? { at: 0, number: 0 };
    const pings = number - last.number - 1;
    return pings > 0 ? { flow, pings, from: last.at, until: at } : [];
  });
}

/** The settings in `ip -d link` that a boot must reproduce. */
const SETTINGS =
  /\b(?:(?:mtu|master|link\/ether|802.1Q id|bond mode|miimon|updelay|downdelay|xmit_hash_policy|lacp_rate|stp_state|vlan_filtering) \S+|UP(?=[,>]))/g;

/** The interfaces, addresses, routes, bridge VLANs and config files of both hosts, as sorted lines. */
export async function readHosts(site: Site): Promise<readonly string[]> {
  const script = `ip -d -o link; ip -br -4 addr; ip route; bridge -j -compressvlans vlan | sed "s/{.ifname/\\n/g" | tr -d "[]{},"
find /etc/netplan /etc/network/interfaces -type f -exec sha256sum {} + 2>/dev/null || :`;
  const lines: string[] = [];
  for (const host of ["pve", "ubu"]) {
    for (const line of (await site.inGuest(`on $${host} sh -c '${script}'`)).split("\n")) {
      const link = /^\d+: ([^:@]+)/.exec(line)?.[1];
      const text = link === undefined ? line : `${link} ${line.match(SETTINGS)?.join(" ")}`;
      lines.push(`${host} ${text.replace(/@\S+/, "").replace(/\s+/g, " ")}`.trim());
    }
  }
  return lines.sort();
}
