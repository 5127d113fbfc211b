import type { Files } from "./plan-files.js";

/** More lines for the files of the site; `|` separates them. */
export interface AdvertisedSite {
  /** For the router's `lan`. */
  readonly gw?: string;
  /** For the networkd unit of `a`. */
  readonly a?: string;
  /** For the interfaces file of `b`. */
  readonly b?: string;
  readonly sysctls?: string;
  /** For the `dhcp` section of the access point. */
  readonly ap?: string;
}

/** An OpenWrt router with its stock IPv6 settings, an access point and two hosts. All have static IPv4. */
export function advertisedSite(
  { gw = "", a = "", b = "", sysctls = "", ap = "" }: AdvertisedSite,
  folder = "",
): Files {
  const lan = "config interface lan|option device e0|option proto static|list ipaddr";
  const files = {
    "gw/network": `config globals globals|option ula_prefix fd77::/48|config interface wan|option device e1|option proto dhcp
config interface wan6|option device e1|option proto dhcpv6|${lan} 10.0.0.1/24|option ip6assign 60|${gw}`,
    "gw/dhcp": "config dhcp lan|option interface lan|option ra server",
    "ap/network": `${lan} 10.0.0.5/24`,
    "ap/dhcp": `config dhcp lan|option interface lan|option ignore 1|${ap}`,
    "a/0.network": `[Match]|Name=e0|[Network]|Address=10.0.0.2/24|${a}`,
    "b/etc/network/interfaces": `auto e0|iface e0 inet static|address 10.0.0.3/24|${b}`,
    "b/etc/sysctl.d/0.conf": sysctls,
  };
  return {
    ...Object.fromEntries(
      Object.entries(files).map(([path, text]) => [folder + path, `${text.replaceAll("|", "\n")}\n`]),
    ),
    "pointsman.yaml": `version: 1
name: site
hosts:
  gw: { role: router, os: openwrt, configuration: [{ uci: gw/network }, { uci: gw/dhcp }] }
  ap: { os: openwrt, configuration: [{ uci: ap/network }, { uci: ap/dhcp }] }
  a: { versions: { systemd: 257 }, configuration: [{ networkd: a }] }
  b: { os: debian, configuration: [{ ifupdown: b/etc/network/interfaces }] }
segments:
  lan: { ports: [{ host: gw, link: e0 }, { host: ap, link: e0 }, { host: a, link: e0 }, { host: b, link: e0 }] }
`,
  };
}
