import type { Software } from "./software.js";

/** Names that the kernel gives, or that several programs use. */
export const CONVENTIONS = {
  name: null,
  links: [
    [/^veth[\da-f]{7,8}$/, "veth", "reserved"],
    [/^veth/, "veth", "usual"],
    [/^(?:vif|vm[_\d]|ct[-_\d]|guest)/, "guest", "guess"],
    [/^(?:tun|cscotun|gpd\d)/, "vpn", "usual"],
    [/^vpn/, "vpn", "guess"],
    [/^(?:ifb|(?:ip6)?(?:tnl|sit|gre|gretap|erspan|_?vti)0$)/, "fallback", "usual"],
  ],
  onHost: {
    untracked: ["veth*"],
    trackedIfNamed: [
      "tun[0-9]*",
      "sit0",
      "gre0",
      "gretap0",
      "erspan0",
      "ip6tnl0",
      "ip6gre0",
      "ip_vti0",
      "ip6_vti0",
    ],
    numerous: ["veth*"],
    guestPorts: ["veth*"],
  },
} as const satisfies Software;
