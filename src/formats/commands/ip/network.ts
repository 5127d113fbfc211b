import {
  familyOfText,
  parseLength,
  parseScope,
  parseTableName,
  parseUnsigned,
} from "#formats/reading/index.js";
import { err, ok, type Result, type Scope } from "#model/index.js";
import {
  DEFAULT_PREFIX,
  hostPart,
  IPV6,
  type Ip,
  isIPv6,
  type Mac,
  type Prefix,
  parseIPv4,
  parseIp,
  parseMac,
  prefix,
} from "#model/ip/index.js";

/** Reads an address with or without length; a bare one has all its bits. iproute2 fills missing octets on the right: `10/8`. */
export function parseAddressWord(text: string): Result<Prefix, string> {
  const slash = text.indexOf("/");
  const family = familyOfText(text);
  const address = (family === IPV6 ? parseIp : parsePadded)(slash === -1 ? text : text.slice(0, slash));
  const length = slash === -1 ? family.bits : parseLength(text.slice(slash + 1), family);
  if (address === null) return err(notAnAddress(text));
  if (length === null) return err(`\`${text}\` needs a prefix length from 0 to ${family.bits}`);
  return ok({ address, length });
}

/** Reads a network as `ip route` and `ip rule` do; IPv4 host bits are refused, as the kernel does (net/ipv4/fib_trie.c, fib_valid_key_len). */
export function parseNetworkWord(text: string): Result<Prefix, CommandError> {
  if (text === "default" || text === "any" || text === "all") return ok(DEFAULT_PREFIX);
  const parsed = parseAddressWord(text);
  if (!parsed.ok) return parsed;
  const { address, length } = parsed.value;
  if (isIPv6(address)) return ok(prefix(address, length));
  const hasHostBits = hostPart(address, length) !== 0;
  return hasHostBits
    ? err({
        kind: "host-bits",
        why: `\`${text}\` has host bits set, so the kernel rejects it (\`Invalid prefix for given prefix length\`)`,
      })
    : parsed;
}

/** Reads a full address. */
export function parseGatewayWord(text: string): Result<Ip, string> {
  const address = parseIp(text);
  return address === null ? err(notAnAddress(text)) : ok(address);
}

/** Reads a table by number or by the three names that every system has; other names depend on the host's rt_tables. */
export function parseTableWord(text: string): Result<number, string> {
  const table = parseTableName(text) ?? parseUnsigned(text);
  if (table === null || table === 0)
    return err(`table \`${text}\` is not a number, \`main\`, \`local\` or \`default\``);
  return ok(table);
}

/** Reads a scope by name or by number; /etc/iproute2/rt_scopes. */
export function parseScopeWord(text: string): Result<Scope, string> {
  const scope = parseScope(text);
  return scope === null ? err(`scope \`${text}\` is unknown`) : ok(scope);
}

/** Reads a MAC address. */
export function parseMacWord(text: string): Result<Mac, string> {
  const mac = parseMac(text);
  return mac === null ? err(`\`${text}\` is not a MAC address`) : ok(mac);
}

/** Reads a number that may be missing; `name` is for the error. */
export function parseNumberWord(name: string, text: string | undefined): Result<number | null, string> {
  if (text === undefined) return ok(null);
  const number = parseUnsigned(text);
  return number === null ? err(`${name} \`${text}\` is not a number`) : ok(number);
}

function parsePadded(text: string): Ip | null {
  const parts = text.split(".", 5);
  if (parts.length > 4 || text === "") return null;
  while (parts.length < 4) parts.push("0");
  return parseIPv4(parts.join("."));
}

function notAnAddress(text: string): string {
  return `\`${text}\` is not an ${familyOfText(text).name} address`;
}

/** A sentence fragment saying why a command is not understood, or an error that the kernel is certain to reject. */
export type CommandError = string | { readonly kind: "host-bits"; readonly why: string };

/** The error as a sentence fragment. */
export function whyOfCommand(error: CommandError): string {
  return typeof error === "string" ? error : error.why;
}
