const UUID = "5d0c9a7e-21b4-4f63-9a58-7c1e0b6d2f90";

/** The file that NetworkManager writes for the profiles below. */
export const PROFILE_FILE = `90-NM-${UUID}.yaml`;

const NAMES = `networkmanager:
  uuid: "${UUID}"
  name: "lan"`;

const PASSED = `${NAMES}
  passthrough:
    ipv4.address1: "10.0.0.5/24,10.0.0.1"
    ipv4.dns-search: ""
    ipv4.method: "manual"
    proxy._: ""`;

function indented(text: string, levels: number): string {
  return text.replace(/^/gm, "  ".repeat(levels));
}

function profile(kind: string, name: string, rest: string): string {
  return `network:
  version: 2
  ${kind}:
    NM-${UUID}:
      renderer: NetworkManager
      match:
        name: "${name}"
      addresses:
      - "10.0.0.5/24"
${indented(rest, 3)}
`;
}

/** A wired profile with a static address and a gateway, laid out as libnetplan saves it. */
export const WIRED_PROFILE = profile("ethernets", "eth0", PASSED);

/** The same over Wi-Fi, where `passthrough` belongs to the access point. */
export const WIFI_PROFILE = profile(
  "wifis",
  "wlan0",
  `access-points:\n  "Upper floor":\n${indented(PASSED, 2)}\n${NAMES}`,
);

/** A profile as libnetplan saves it if its ID was the name of its NIC: it then fits any NIC of its type. */
export function withNicAsId(text: string, name: string): string {
  return text.replace(`NM-${UUID}`, name).replace(/match:\n.*/, "match: {}");
}
