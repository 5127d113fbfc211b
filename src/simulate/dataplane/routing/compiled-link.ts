import {
  type Address,
  addressesOfLink,
  cached,
  type Host,
  isSysctlOn,
  type Link,
  type LinkName,
  linkSysctl,
  linkSysctlKey,
  memoized,
  readSysctl,
  vrfOf,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";

/** A link with its addresses in order and its effective sysctls. */
export interface CompiledLink extends LinkSettings {
  readonly name: LinkName;
  readonly link: Link;
  /** The VRF that it is, or is a port of. */
  readonly vrf: Link | null;
  /** Without those that duplicate address detection holds back. */
  readonly addresses: readonly Address[];
}

/** Indexes a link of a host. */
export function compileLink(host: Host, link: Link): CompiledLink {
  return new LazyLink(host, link);
}

/** Whether the link answers ARP for others by its sysctls. */
export function isProxyLink(host: Host, link: LinkName): boolean {
  return isSysctlOn(host.sysctls, link, "proxy_arp") || isSysctlOn(host.sysctls, link, "proxy_arp_pvlan");
}

/** Sysctls are combined on first use. */
class LazyLink implements CompiledLink {
  readonly name: LinkName;
  readonly link: Link;
  readonly vrf: Link | null;
  readonly #host: Host;
  #addresses: readonly Address[] | null = null;
  #settings: LinkSettings | null = null;

  constructor(host: Host, link: Link) {
    this.name = link.name;
    this.link = link;
    this.vrf = vrfOf(host, link);
    this.#host = host;
  }

  get addresses(): readonly Address[] {
    this.#addresses ??= addressesOfLink(this.#host, this.name).filter(({ dad }) => dad === undefined);
    return this.#addresses;
  }

  get isArpProxy(): boolean {
    return this.#conf.isArpProxy;
  }

  get isPvlanProxy(): boolean {
    return this.#conf.isPvlanProxy;
  }

  get #conf(): LinkSettings {
    this.#settings ??= settingsOf(this.#host, this.link);
    return this.#settings;
  }

  get isDisabled(): boolean {
    return this.#conf.isDisabled;
  }

  get forwards(): boolean {
    return this.#conf.forwards;
  }

  get rpFilter(): number {
    return this.#conf.rpFilter;
  }

  get arpIgnore(): number {
    return this.#conf.arpIgnore;
  }

  get arpAnnounce(): number {
    return this.#conf.arpAnnounce;
  }

  get filtersArp(): boolean {
    return this.#conf.filtersArp;
  }

  get mediumId(): number {
    return this.#conf.mediumId;
  }

  get sendsRedirects(): boolean {
    return this.#conf.sendsRedirects;
  }

  get hasSharedMedia(): boolean {
    return this.#conf.hasSharedMedia;
  }

  get acceptsRedirects(): boolean {
    return this.#conf.acceptsRedirects;
  }

  get hasSecureRedirects(): boolean {
    return this.#conf.hasSecureRedirects;
  }

  get acceptsLocal(): boolean {
    return this.#conf.acceptsLocal;
  }

  get validatesByMark(): boolean {
    return this.#conf.validatesByMark;
  }

  get routesLocalnet(): boolean {
    return this.#conf.routesLocalnet;
  }
}

const knownSettings = memoized((_sysctls: Host["sysctls"]) => new Map<string, LinkSettings>());

/** Most stages of a host share their sysctls. */
function settingsOf(host: Host, link: Link): LinkSettings {
  const known = knownSettings(host.sysctls);
  return cached(known, `${link.name} ${host.isIpv6View && link.mtu}`, () => new LinkSettings(host, link));
}

/** How `conf.all` and `conf.LINK` combine: include/linux/inetdevice.h (IN_DEV_MAXCONF, IN_DEV_ORCONF, IN_DEV_CONF_GET). */
class LinkSettings {
  readonly isArpProxy: boolean;
  readonly isPvlanProxy: boolean;
  /** IPv6 is off, by `disable_ipv6` or an MTU below its minimum. */
  readonly isDisabled: boolean;
  readonly forwards: boolean;
  readonly rpFilter: number;
  readonly arpIgnore: number;
  readonly arpAnnounce: number;
  readonly filtersArp: boolean;
  readonly mediumId: number;
  readonly sendsRedirects: boolean;
  readonly hasSharedMedia: boolean;
  readonly acceptsRedirects: boolean;
  readonly hasSecureRedirects: boolean;
  readonly acceptsLocal: boolean;
  readonly routesLocalnet: boolean;
  readonly validatesByMark: boolean;

  constructor(host: Host, { name: link, mtu }: Link) {
    const own = (key: string): number => linkSysctl(host.sysctls, link, key);
    const all = (key: string): number => readSysctl(host.sysctls, `conf.all.${key}`);
    const either = (key: string): boolean => isSysctlOn(host.sysctls, link, key);
    const larger = (key: string): number => Math.max(all(key), own(key));
    this.isDisabled =
      host.isIpv6View === true && (own("disable_ipv6") !== 0 || (mtu > 0 && mtu < IPV6.minMtu));
    this.forwards = isForwarding(host, link);
    this.rpFilter = larger("rp_filter");
    this.arpIgnore = larger("arp_ignore");
    this.arpAnnounce = larger("arp_announce");
    this.filtersArp = either("arp_filter");
    this.isArpProxy = either("proxy_arp");
    this.isPvlanProxy = either("proxy_arp_pvlan");
    this.mediumId = own("medium_id");
    this.sendsRedirects = either("send_redirects");
    this.hasSharedMedia = either("shared_media");
    // net/ipv6/route.c, rt6_do_redirect.
    if (host.isIpv6View) this.acceptsRedirects = own("forwarding") === 0 && own("accept_redirects") !== 0;
    else if (this.forwards)
      this.acceptsRedirects = all("accept_redirects") !== 0 && own("accept_redirects") !== 0;
    else this.acceptsRedirects = either("accept_redirects");
    this.hasSecureRedirects = either("secure_redirects");
    this.acceptsLocal = either("accept_local");
    this.routesLocalnet = either("route_localnet");
    this.validatesByMark = either("src_valid_mark");
  }
}

/**
 * In IPv4 only the incoming link's setting counts; `ip_forward` applies if that was never set. In IPv6 only `all` counts, or since
 * Linux 6.17 the link's `force_forwarding`.
 */
function isForwarding(host: Host, link: LinkName): boolean {
  if (host.isIpv6View)
    return (
      readSysctl(host.sysctls, "conf.all.forwarding") !== 0 ||
      linkSysctl(host.sysctls, link, "force_forwarding") !== 0
    );
  const own = host.sysctls.get(linkSysctlKey(link, "forwarding"));
  const value = own ?? host.sysctls.get("conf.default.forwarding") ?? host.sysctls.get("ip_forward") ?? 0;
  return value !== 0;
}
