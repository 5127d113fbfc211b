import {
  type AddressEdit,
  type AddressFlag,
  type Edit,
  type EditedRoute,
  type FlagEdit,
  familyOfEdit,
  type LinkEdit,
  splitEdits,
} from "#formats/editing/index.js";
import { FLANNEL_BACKENDS, type FlannelBackend, type LinkName } from "#model/index.js";
import { IPV6, type Ip, parseIp } from "#model/ip/index.js";

/** An edit as the library and the output list it. */
export type ConfigurationEdit =
  /** The prefix length of an address that the file gives to a link. */
  | {
      readonly kind: "address-length";
      readonly link: LinkName;
      readonly ip: Ip;
      /** The current value in the file; an address may be listed with two lengths. */
      readonly from: number;
      readonly to: number;
    }
  | { readonly kind: "address-add"; readonly link: LinkName; readonly ip: Ip; readonly length: number }
  | { readonly kind: "address-remove"; readonly link: LinkName; readonly ip: Ip; readonly length: number }
  /** The default gateway; null takes the default route away. */
  | {
      readonly kind: "gateway";
      readonly gateway: Ip | null;
      readonly link: LinkName;
      readonly isOnlink: boolean;
      /** Missing for IPv4. */
      readonly isIpv6?: true;
    }
  | { readonly kind: "route-add"; readonly route: EditedRoute }
  | { readonly kind: "route-remove"; readonly route: EditedRoute }
  | { readonly kind: "mtu"; readonly link: LinkName; readonly mtu: number }
  | { readonly kind: "dhcp"; readonly link: LinkName; readonly isOn: boolean }
  /** null leaves a list as it is. */
  | {
      readonly kind: "dns";
      readonly servers: readonly string[] | null;
      readonly search: readonly string[] | null;
    }
  /** A DNS server that the host uses gets a new address. */
  | { readonly kind: "dns-renumber" }
  /** Its /etc/hosts or the files of its dnsmasq follow addresses that move. */
  | { readonly kind: "names-renumber" }
  /** Policy rules, routes of other tables than `main`, and preferred sources follow addresses that move. */
  | { readonly kind: "policy-renumber" }
  | { readonly kind: "sysctl"; readonly key: string; readonly value: string }
  | { readonly kind: "flannel-backend"; readonly backend: FlannelBackend }
  | { readonly kind: "flannel-iface"; readonly name: string }
  /** One step of a change to VLANs, bonds and bridges. */
  | { readonly kind: "link"; readonly step: LinkEdit }
  /** The address that k3s gives its node (`--node-ip`). */
  | { readonly kind: "node-ip"; readonly ip: Ip }
  /** The URL by which a node of k3s joins its cluster (`--server`). */
  | { readonly kind: "k3s-server"; readonly url: string }
  /** Another address in the place of one that a further flag of k3s names. */
  | { readonly kind: "k3s-address"; readonly flag: AddressFlag; readonly from: Ip; readonly to: Ip }
  /** One more name in the certificate of a server (`--tls-san`). */
  | { readonly kind: "tls-san"; readonly name: string };

/** Lists edits in their public form, in which a replaced address or route is a removal and an addition. */
export function listEdits(
  edits: readonly Edit[],
  steps: readonly LinkEdit[] = [],
): readonly ConfigurationEdit[] {
  return [
    ...steps.map((step) => ({ kind: "link", step }) as const),
    ...splitEdits(edits).flatMap((edit) => listEdit(edit) ?? []),
  ];
}

function listEdit(edit: Edit): ConfigurationEdit | null {
  switch (edit.subject) {
    case "address":
      return listAddress(edit);
    case "route":
      if (edit.to !== null) return { kind: "route-add", route: edit.to };
      return edit.from && { kind: "route-remove", route: edit.from };
    case "gateway": {
      const { link, from, to } = edit;
      return {
        kind: "gateway",
        gateway: to?.gateway ?? null,
        link,
        isOnlink: (to ?? from)?.isOnlink ?? false,
        ...(familyOfEdit(edit) === IPV6 && { isIpv6: true }),
      };
    }
    case "mtu":
      return { kind: "mtu", link: edit.link, mtu: edit.to };
    case "dhcp":
      return { kind: "dhcp", link: edit.link, isOn: edit.to };
    case "dns":
      return { kind: "dns", servers: edit.to.servers, search: edit.to.search };
    case "dns-renumber":
      return { kind: "dns-renumber" };
    case "sysctl":
      return { kind: "sysctl", key: edit.key, value: edit.to };
    default:
      return listFlag(edit);
  }
}

function listAddress({ link, from, to }: AddressEdit): ConfigurationEdit | null {
  if (to === null) return from && { kind: "address-remove", link, ip: from.address, length: from.length };
  if (from === null) return { kind: "address-add", link, ip: to.address, length: to.length };
  return { kind: "address-length", link, ip: to.address, from: from.length, to: to.length };
}

function listFlag({ subject, from, to }: FlagEdit): ConfigurationEdit | null {
  const [old, ip] = [parseIp(from ?? ""), parseIp(to)];
  const backend = FLANNEL_BACKENDS.find((each) => each === to);
  if (subject === "server") return { kind: "k3s-server", url: to };
  if (subject === "flannel-backend") return backend === undefined ? null : { kind: subject, backend };
  if (subject === "flannel-iface") return { kind: subject, name: to };
  if (subject === "node-ip") return ip === null ? null : { kind: subject, ip };
  return old === null || ip === null
    ? { kind: "tls-san", name: to }
    : { kind: "k3s-address", flag: subject, from: old, to: ip };
}
