import type { LostLink } from "#edit/pins/index.js";
import type { EditRefusal } from "#formats/editing/index.js";
import type { HostId, Source } from "#model/index.js";
import { fewQuoted, quoted } from "#model/text/index.js";

const PLAN_AGAIN = "Then run `pointsman init` and plan again.";

/** Why a change is refused for a host. */
export const harm = {
  rule: ({ link, to }: LostLink, source: Source | null): EditRefusal => ({
    message: `A firewall rule names \`${link}\`, and would not match traffic on \`${to}\`.`,
    hint: `Add the same rules for \`${to}\` and load them; they can name an interface that does not exist yet. ${PLAN_AGAIN} Remove the old rules after the change.`,
    source,
  }),
  holder: ({ link, to }: LostLink, program: string, source: Source): EditRefusal => ({
    message: `${program} uses \`${link}\`, so its virtual IP would not move to \`${to}\`.`,
    hint: `Stop ${program} on this host and set its interface to \`${to}\`. ${PLAN_AGAIN} Start it after the change, and do the same in reverse for a rollback. The IP stays up only if another holder keeps running.`,
    source,
  }),
  holders: ({ link, to }: LostLink, key: string, place: string): EditRefusal => ({
    message: `kube-vip may elect this host, but \`${key}\` in \`${place}\` names \`${link}\` and not \`${to}\`.`,
    hint: `Remove that setting, so that it uses the interface of each host's default route. ${PLAN_AGAIN}`,
    source: null,
  }),
  unlisted: ({ link, to }: LostLink, address: string): EditRefusal => ({
    message: `\`${address}\` on \`${link}\` is in no config file, so it would not move to \`${to}\`.`,
    hint: `If it is a virtual IP, stop its holder on this host and set that to \`${to}\`. Otherwise add it to the files. ${PLAN_AGAIN}`,
    source: null,
  }),
  nodePorts: ({ to }: LostLink): EditRefusal => ({
    message: `\`${to}\` would drop the requests to node ports and load balancers that go on to pods of other nodes, because iptables sees its frames.`,
    hint: `Set \`net.bridge.bridge-nf-call-iptables\` to 0 on this host, for good. A bridge of pods then needs \`ip link set BRIDGE type bridge nf_call_iptables 1\` whenever it is created. Or give the pod network a tunnel. ${PLAN_AGAIN}`,
    source: null,
  }),
  taggedGuests: (host: HostId, ports: readonly string[]) => ({
    message: `Without VLAN filtering, ${fewQuoted(ports)} on \`${host}\` would end up in the untagged network.`,
    hint: "Move or stop the guests that have a VLAN tag first.",
  }),
  nodeForwards: (key: string, source: Source): EditRefusal => ({
    message: `Cannot turn \`${key}\` off on a cluster node: its pods would be cut off.`,
    hint: "Leave the nodes out of this change.",
    source,
  }),
} as const;

/** What only the operator can check. Hosts with the same text share one line. */
export const risk = {
  helper: (name: string): string =>
    `Hosts with Debian's ifupdown need the package \`${name}\`, or the new interface is missing after a reboot.`,
  lease: (link: string): string => `DHCP moves to \`${link}\`. The server may give it a different address.`,
  unknownMac: (port: string, master: string): string =>
    `The MAC address of \`${port}\` is unknown, so \`${master}\` may get a new one at boot. To keep it, use a snapshot, or list \`macs\` in the fleet file.`,
  vip: (address: string, { link, to }: LostLink): string =>
    `If keepalived or kube-vip holds ${address} on \`${link}\`, set its interface to \`${to}\`.`,
  keepFree: (host: HostId, ip: string): string =>
    `\`${host}\` stops renewing ${ip}. While it uses that address, the DHCP server must reserve it or leave it out of its range.`,
  mayMove: (host: HostId, ip: string): string =>
    `\`${host}\` keeps ${ip} only if the DHCP server reserves it for this host.`,
  unknownDns: (host: HostId): string =>
    `\`${host}\` loses the DNS servers of its lease, and none are known. Set some (\`dns\` in a change file), or plan from a new snapshot.`,
  leftPrefix: (places: readonly string[]): string =>
    `An old IPv6 prefix remains in ${quoted(places, 12)}. Update these lines yourself.`,
} as const;
