import type { EditRefusal } from "#formats/editing/index.js";
import { type HostId, issuesOf, type Source } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";

const BY_HAND = "Edit the file yourself, and run `pointsman plan --guarded`.";

/** What `dns`, `sysctls` and `dhcp` cannot do, and what the operator has to know about them. */
export const say = {
  nobodyInScope: issuesOf("change").error("no-address", () => ({
    message: "None of the selected hosts has an interface in that network or segment.",
    hint: "Correct `within` or `segment`.",
  })),
  noLogin: (source: Source): EditRefusal => ({
    message: "Cannot set DNS, sysctls or DHCP on a device without a login.",
    hint: "Configure it manually.",
    source,
  }),
  noFile: (what: string): EditRefusal => ({
    message: `None of its config files can set ${what}.`,
    hint: "Add its network files or NixOS modules to `configuration` in the fleet file.",
    source: null,
  }),
  resolverUnread: (): EditRefusal => ({
    message: "Cannot set DNS: /etc/resolv.conf has not been read, so its other lines would be lost.",
    hint: "Run `pointsman collect`, and plan from that snapshot.",
    source: null,
  }),
  noDnsLink: (source: Source): EditRefusal => ({
    message: "Cannot set DNS: no selected interface has an address in the config files.",
    hint: "Name one with `link`, or add the host's network files to the fleet file.",
    source,
  }),
  dhclient: (link: string, source: Source): EditRefusal => ({
    message: `Cannot set DNS with ifupdown: the DHCP client on \`${link}\` overwrites it at each renewal.`,
    hint: "Change it on the DHCP server, or add `dhcp: false`.",
    source,
  }),
  ownForwarder: (server: string, source: Source): EditRefusal => ({
    message: `Cannot use \`${server}\` for DNS: it is this router, which would forward queries to itself.`,
    hint: "Give it its upstream servers in a separate entry.",
    source,
  }),
  unknownLease: (link: string, source: Source): EditRefusal => ({
    message: `Cannot make the lease of \`${link}\` static: its address or gateway is unknown.`,
    hint: "Plan from live state (`pointsman collect`), or give `link`, `addresses`, `gateway` and `dns` in the same entry.",
    source,
  }),
  leaseInTable: (link: string, source: Source): EditRefusal => ({
    message: `Cannot make the lease of \`${link}\` static: its routes are not in the main table.`,
    hint: BY_HAND,
    source,
  }),
  setByUfw: (key: string, source: Source | null): EditRefusal => ({
    message: `Cannot set \`${key}\` automatically: ufw sets another value at each start, from /etc/ufw/sysctl.conf.`,
    hint: BY_HAND,
    source,
  }),
  leftOut: (hosts: readonly HostId[], { message, hint }: EditRefusal): string =>
    `Not changed on ${fewQuoted(hosts)}. ${message} ${hint}`,
} as const;
