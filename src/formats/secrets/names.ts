/** Every secret's name contains one of these, so most texts need no further inspection. */
export const NAME_HINT = /pass|pw|pin|puk|wep|cred|cook|r[01]kh|psk|secret|token|key|cak|auth|community/i;

const SECRET_WORD =
  /^(?:(?:db|root|admin|bind|(?:my)?sql|smtp|ldap|redis|ipmi|vpn|wifi)?(?:pass|pwd?)|pin|pincode|puk|wep|credentials?|creds|cookie|r[01]kh|pskraw|cak|authorization|community|[a-z]*(?:secrets?|passw[a-z]{1,4}|passgroup|passphrase|passcode|tokens?|psk))\d*$/;
const KEY_WORD = /(?<!mon|don|tur)keys?\d*$/;
/** Keys that everyone may know: public ones, and the key of a bond's aggregator. */
const OPEN_KEY_WORD = /^(?:public|pub|publickeys?|pubkeys?|authorized|known|port)$/;
/** The last word of a name that says where a secret is kept. */
const POINTER_WORD = /^(?:files?|path|dir|directory)$/;
/** The last word of a name that says how a secret is used. */
const MANNER_WORD =
  /^(?:management|mgmt|flags|authentication|encryption|provider|type|mode|names?|map|format|idx|keyidx)$/;
const MAX_NAME = 200;

/** What a name implies about its value: a secret, the location of one, or neither. */
export type NameEvaluation = "secret" | "pointer" | "plain";

/**
 * Classifies the name of a setting in any spelling: `K3S_TOKEN`, `--agent-token`, `privateKey`, `wpa-psk`.
 *
 * @example evaluateName("tokenFile") // "pointer"
 */
export function evaluateName(name: string): NameEvaluation {
  if (name.length > MAX_NAME || !NAME_HINT.test(name)) return "plain";
  const words = name
    // The interface in a sysctl may be called anything.
    .replace(/^net\.ipv[46]\.(?:conf|neigh)\..*\./, "")
    .replaceAll(/([a-z0-9])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== "");
  const isSecret =
    /(?:^--?|vpn-?|_)auth$/i.test(name) ||
    words.some((word) => SECRET_WORD.test(word)) ||
    (words.some((word) => KEY_WORD.test(word)) && !words.some((word) => OPEN_KEY_WORD.test(word)));
  const last = words.at(-1) ?? "";
  if (!isSecret || MANNER_WORD.test(last)) return "plain";
  return POINTER_WORD.test(last) ? "pointer" : "secret";
}

/** Routing, switches without a value, and settings about secrets. No config file has these, but other files do. */
const SOUNDS_SECRET = [
  /^(?:(?:proxy|fastcgi|uwsgi|scgi|grpc|memcached)_(?:pass(?:_\w+)?|cache_key)|bgp_\w*community.*|NOPASSWD|gpgkey)$/,
  /^--(?:no|ask)-|-stdin$|^kernel\.keys\./,
  /(?:pass|key|token).*(?:checking|algorithms|size|days|_age|_len|length|maps|timeout|ttl|lifetime)$/i,
];

/** Whether a name has a telling word, and yet its value is never a secret. */
export function onlySoundsSecret(name: string): boolean {
  return name.length <= MAX_NAME && SOUNDS_SECRET.some((form) => form.test(name));
}

/** Whether all values below a name are secrets, whatever their own names. */
export function holdsSecrets(name: string): boolean {
  return /^(?:vpn-)?(?:secrets|credentials|passwords|tokens)$/i.test(name);
}

/** Whether the keys below a key of netplan or NixOS are interfaces, which may be called `secrets`. */
export function listsInterfaces(name: string): boolean {
  return /^(?:ethernets|wifis|modems|vlans|bridges|bonds|tunnels|vrfs|(?:dummy|nm)-devices|virtual-ethernets|interfaces|macvlans|greTunnels|sits|networks|netdevs|links)$/.test(
    name,
  );
}

/** The key of a GRE tunnel is a number that every packet shows; ip-tunnel(8). */
const TUNNEL_KEY = /^(?:[io]|input|output|tunnel)?[-_]?key$/i;

/** Whether the value of a setting is a secret. A plain value never is, whatever its name. */
export function isSecretSetting(name: string, value: string, evaluation = evaluateName(name)): boolean {
  if (evaluation === "plain" || isPlain(value)) return false;
  if (evaluation === "pointer") return !/^[/~.$%]/.test(value);
  if (TUNNEL_KEY.test(name) && /^(?:\d{1,10}|0x[\da-f]{1,8})$/i.test(value)) return false;
  // k3s: `name=tailscale,joinKey=...`, of which the key is found by its own name.
  return !(/auth$/i.test(name) && /^name=\w+(?:,joinKey=|$)/.test(value));
}

const PLAIN_VALUE = [
  /^(?:|true|false|yes|no|on|off|none|null|~|eui64|prefixstable|\((?:hidden|none)\))$/i,
  /^\d{1,3}(?:\.\d{1,3}){3}(?:[/:]\d{1,5})?$/,
  /^(?:static:)?(?=.*::|(?:.*:){5})[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}(?:\/\d{1,3})?$/i,
  /^(?:lo|[lw]an|br-[lw]an|(?:eth|en[ospx]|wl[opx]|[vw]?lan|wwan|br|vmbr|bond|wg|tun|tap|ppp|bat|dummy|vxlan|gre)\d{1,4}(?:[sfd.:]\d{1,4}){0,3})$/,
  /^\/(?:etc|run|usr|var|proc|sys|dev|opt|tmp|root|home|srv|mnt|nix|lib|s?bin|boot)(?:\/[\w.@-]*)*$/,
  /^\$(?:[A-Z_][A-Z_\d]*|\d|\{[\w.]+\})$/,
];

/** Whether a value has a form that no secret has: a boolean, an address, a common interface name, a system path, a variable. */
export function isPlain(value: string): boolean {
  return value.length <= MAX_NAME && PLAIN_VALUE.some((form) => form.test(value));
}
