import { ipv6SettingOf } from "#formats/reading/index.js";
import { type Ipv6Fact, linkName, readIpv6Address, readIpv6Route } from "#model/index.js";
import { type Cidr, type Ip, type Prefix, parseIPv4, prefix } from "#model/ip/index.js";
import type { BootPlan } from "./boot-plan.js";
import { child, type NixFact, readInteger, readText, wrongType } from "./fact.js";

/** `{ address = "10.0.0.1"; prefixLength = 16; }`; null where a part is missing, unknown or wrong, which is reported. */
export function readAddressPair(fact: NixFact): Cidr | null {
  const addressFact = child(fact, "address") ?? child(fact, "ipAddress");
  const lengthFact = child(fact, "prefixLength");
  if (addressFact === null || lengthFact === null) {
    const isKnownSet = fact.value.kind === "attributes";
    return isKnownSet && (addressFact ?? lengthFact) === null
      ? wrongType(fact, "`address` and `prefixLength`")
      : reportParts(fact, addressFact, lengthFact);
  }
  const text = readText(addressFact);
  const length = readInteger(lengthFact);
  if (text === null || length === null) return null;
  const address = parseIPv4(text);
  if (address === null) return wrongType(addressFact, "an IPv4 address");
  if (length < 0 || length > 32) return wrongType(lengthFact, "a prefix length from 0 to 32");
  return { address, length };
}

function reportParts(fact: NixFact, address: NixFact | null, length: NixFact | null): null {
  readText(address);
  readInteger(length);
  // A set of `config` may get the rest from a module that is not read.
  const rest =
    fact.value.kind === "attributes"
      ? fact.value.rest?.(address === null ? "address" : "prefixLength")
      : undefined;
  if (rest !== undefined || fact.value.kind === "unknown") readText({ ...fact, value: rest ?? fact.value });
  else wrongType(fact, "`address` and `prefixLength`");
  return null;
}

/** The network of an address pair. */
export function readNetworkPair(fact: NixFact): Prefix | null {
  const pair = readAddressPair(fact);
  return pair === null ? null : prefix(pair.address, pair.length);
}

/** Reads an IPv4 address from text; reports an invalid one. */
export function readIPv4(fact: NixFact | null): Ip | null {
  const text = readText(fact);
  if (fact === null || text === null || text === "") return null;
  return parseIPv4(text) ?? wrongType(fact, "an IPv4 address");
}

/** An IPv6 pair or text as it is written, with what the scripts of the module set in the kernel for it. */
export function addIpv6(
  plan: BootPlan,
  fact: NixFact,
  given: {
    readonly link: string | null;
    readonly kind: Ipv6Fact["kind"];
    /** Whether it has no other settings; if omitted, this is taken from the fact itself. */
    readonly isPlain?: boolean;
  },
): void {
  const { isPlain = child(fact, "options") === null && child(fact, "type") === null } = given;
  const text = fact.value.kind === "attributes" ? pairText(fact) : readText(fact);
  if (text === null || text === "") return;
  plan.ipv6.push({
    link: given.link === null ? null : linkName(given.link),
    kind: given.kind,
    text,
    source: fact.source,
    ...(isPlain ? settingOf(given.kind, text) : {}),
  });
}

function settingOf(kind: Ipv6Fact["kind"], text: string): Pick<Ipv6Fact, "settings"> {
  const [first = "", gateway = null] = text.split(" via ");
  const value =
    kind === "address"
      ? readIpv6Address(text)
      : readIpv6Route({
          ...(kind === "gateway" ? { destination: null, gateway: first } : { destination: first, gateway }),
          protocol: "static",
        });
  return ipv6SettingOf(value);
}

function pairText(fact: NixFact): string | null {
  const address = readText(child(fact, "address"));
  const length = child(fact, "prefixLength");
  const via = readText(child(fact, "via"));
  if (address === null) return null;
  const network = length === null ? address : `${address}/${readInteger(length) ?? "?"}`;
  return via === null ? network : `${network} via ${via}`;
}
